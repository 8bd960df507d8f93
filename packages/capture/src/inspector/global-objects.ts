/** Each VM context has its own global object, and test runners create additional contexts. */

import { Script } from "node:vm";

/**
 * The global object in which V8's inspector evaluates. It differs from `globalThis` if a test runner loaded this code
 * into another context.
 */
let globalOfMain: object | undefined;

export function mainGlobal(): object {
  globalOfMain ??= new Script("globalThis").runInThisContext() as object;
  return globalOfMain;
}

/** The global object of a function's context. */
export function globalOf(fn: Function): object {
  const functionConstructor: unknown = (Object.getPrototypeOf(fn) as Function | null)?.constructor.constructor;
  if (typeof functionConstructor !== "function" || functionConstructor === Function) return globalThis;
  return (functionConstructor as (body: string) => () => object)("return globalThis")();
}
