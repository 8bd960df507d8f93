/** What the methods of the language's own vectors do with these. */

import type { FunctionNode } from "../closure/syntax.js";
import { nodesOf } from "./param-pattern.js";
import { isNamed } from "./vector-places.js";

/** Methods of vectors that give numbers, or new vectors, and call what they are given before they end. Value: places of the vector among a callback's parameters. */
export const CALLBACK_METHODS = new Map([
  ["map", 2],
  ["filter", 2],
  ["forEach", 2],
  ["some", 2],
  ["every", 2],
  ["find", 2],
  ["findIndex", 2],
  ["findLast", 2],
  ["findLastIndex", 2],
  ["reduce", 3],
  ["reduceRight", 3],
]);
export const PLAIN_METHODS = new Set([
  "slice",
  "at",
  "includes",
  "indexOf",
  "lastIndexOf",
  "join",
  "toSorted",
  "toReversed",
]);
/** Of these a vector comes out again. */
export const VECTOR_METHODS = new Set(["map", "filter", "slice", "toSorted", "toReversed"]);
/** Functions that a callback's place may take: they look at numbers only. */
export const NUMBER_FUNCTIONS = new Set(["Number", "String", "Boolean"]);

/** May a callback reach the parameter at this place, which no pattern before it takes? */
export function sees(callback: FunctionNode, place: number): boolean {
  if (callback.params.length > place || callback.params.some((param) => param.type === "RestElement")) return true;
  return callback.type !== "ArrowFunctionExpression" && [...nodesOf(callback)].some(isNamed("arguments"));
}

/** `Math.max`, `seen.has`, `pattern.test`: what these are given is no helper's vector, and mostly none at all. */
export function isLanguageMember(name: string): boolean {
  return /^(?:Math|Number|String|Object|JSON|Date|\w*Array)\.|\.(?:has|get|set|push|test|includes|indexOf|from)$/.test(
    name,
  );
}
