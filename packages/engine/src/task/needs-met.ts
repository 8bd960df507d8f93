/** What the stage compiler left open until a task knows it: what captured names stand for (`codegen/vector-needs.ts`). */

import { readerParamsOf } from "../closure/captured-values.js";
import { steadyValue } from "../closure/tuned-copies.js";
import { TYPED_ARRAYS } from "../lib/typed-arrays.js";
import { isOwnVector } from "./own-vectors.js";

/** A kind of need and a captured name; of a reader also which parameter it must only read, and which arguments are vectors. */
export type NeedText = readonly [
  kind: string,
  name?: string,
  param?: number,
  vectors?: readonly (readonly NeedText[] | null)[],
];

/** Whether the caller gives a vector for a parameter. */
type IsGivenVector = (param: number) => boolean;

export function needsMet(f: Function, needs: readonly NeedText[]): boolean {
  return areMet(f, needs, 0, () => false);
}

/** Functions that call functions are followed so deep. */
const DEPTH_MAX = 5;

function areMet(f: Function, needs: readonly NeedText[], depth: number, isGiven: IsGivenVector): boolean {
  return needs.every(([kind, name = "", param = 0, vectors = []]) => {
    // Of vectors, not of names: a scratch asks for itself.
    if (kind === "plain") return depth === 0;
    if (kind === "argument") return isGiven(param);
    const value = steadyValue(f, name);
    switch (kind) {
      case "number":
        return typeof value === "number";
      case "vector":
        return isOwnVector(value);
      case "reader": {
        const gives = (at: number) => Array.isArray(vectors[at]) && areMet(f, vectors[at], depth, isGiven);
        return depth < DEPTH_MAX && onlyReads(value, param, depth + 1, gives);
      }
      case "global":
        return value === GLOBALS[name];
      default:
        return false;
    }
  });
}

function onlyReads(value: unknown, param: number, depth: number, isGiven: IsGivenVector): boolean {
  if (typeof value !== "function") return false;
  const text = readerParamsOf(value);
  if (text === "") return false;
  const needs = (JSON.parse(text) as readonly (readonly NeedText[] | null)[])[param];
  return needs !== undefined && needs !== null && areMet(value, needs, depth, isGiven);
}

/** As they were before any user's code ran. */
const GLOBALS: Readonly<Record<string, unknown>> = {
  Array,
  Boolean,
  JSON,
  Math,
  Number,
  String,
  ...Object.fromEntries(TYPED_ARRAYS.map((made) => [made.name, made])),
};
