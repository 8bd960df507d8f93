/** Compiles the functions that readers and writers generate for the fields of a file. */

import { compileFunction } from "node:vm";
import { BoundedMap } from "volley/internal";

const FUNCTIONS_MAX = 64;
const sourceToFunction = new BoundedMap<string, unknown>(FUNCTIONS_MAX);

/** Tasks share the function, and so the machine code that V8 has made for it. */
export function compileCached<F>(body: string, parameters: string): F {
  return sourceToFunction.getOrCreate(body, () => compileFunction(body, parameters.split(", "))) as F;
}

/** Returns the key of a property in an object literal. A literal key named __proto__ would set the prototype. */
export function keyCode(name: string): string {
  return name === "__proto__" ? '["__proto__"]' : JSON.stringify(name);
}
