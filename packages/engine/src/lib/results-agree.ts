/** The comparison of the checks of reducers, which is as loose as right reducers need. */

import { isDate, isReference } from "./values/plain-object.js";
import { rowsEqual } from "./values/rows-equal.js";
import { temporalTypeOf } from "./values/temporal.js";

/** A bound on the results alone would refuse addition: amounts that cancel give 0 in one grouping, and 7e-15 in the other. */
const TOLERANCE = 1e-4;
/** Merging into a zero rounds once, as when means are merged by their weights. A wrong zero may be tiny beside the result. */
const ZERO_TOLERANCE = 1e-9;
/** A result that is merged into a zero may have a cycle. Below this depth, its values must be equal exactly. */
const DEPTH_MAX = 8;

/**
 * Whether two results are equal, apart from rounding. Pass the `inputs` if they are two groupings of those. Then the order of
 * lists does not matter, and two numbers may differ by 1e-4 of the largest number that the inputs have in the same place, or of
 * their own size.
 */
export function resultsAgree(left: unknown, right: unknown, inputs: readonly unknown[] = []): boolean {
  const isRegrouped = inputs.length > 0;
  const numbersAgree = (a: number, b: number, here: readonly unknown[]): boolean => {
    // A derived field may be NaN by rounding, as the root of a variance of -1e-17 is.
    if (a === b || (isRegrouped && (Number.isNaN(a) || Number.isNaN(b)))) return true;
    // A place that is missing or zero in all inputs is computed from other places, with their rounding errors.
    const scale = largestIn(here) || (Number.isInteger(a) && Number.isInteger(b) ? 0 : largestIn(inputs));
    const tolerance = isRegrouped ? TOLERANCE : ZERO_TOLERANCE;
    return Math.abs(a - b) <= tolerance * Math.max(scale, Math.min(Math.abs(a), Math.abs(b)));
  };

  const listsAgree = (a: readonly unknown[], b: readonly unknown[], here: readonly unknown[], depth: number) => {
    if (a.length !== b.length) return false;
    if (a.every((item, at) => agree(item, b[at], membersAt(here, at), depth))) return true;
    if (!isRegrouped) return false;
    const unmatched = [...b];
    return a.every((item) => {
      const at = unmatched.findIndex((other) => agree(item, other, [], depth));
      return at >= 0 && unmatched.splice(at, 1).length > 0;
    });
  };

  const agree = (a: unknown, b: unknown, here: readonly unknown[], depth: number): boolean => {
    if (rowsEqual(a, b)) return true;
    if (typeof a !== typeof b || (typeof a === "string" && !isRegrouped)) return false;
    if (isNumeral(a) && isNumeral(b)) return numbersAgree(Number(a), Number(b), here);
    if (typeof a === "string") return withShortFractions(a) === withShortFractions(b as string);
    if (!isReference(a) || !isReference(b) || (depth === DEPTH_MAX && !isRegrouped)) return false;
    if (isDate(a) || temporalTypeOf(a) !== undefined) return false;
    if (isIterable(a) && isIterable(b)) return listsAgree([...a], [...b], here, depth + 1);
    const names = Object.keys({ ...a, ...b });
    if (names.length === 0) return isRegrouped;
    return names.every((name) => agree(Reflect.get(a, name), Reflect.get(b, name), membersAt(here, name), depth + 1));
  };

  return agree(left, right, inputs, 0);
}

function isIterable(value: object): value is Iterable<unknown> {
  return Symbol.iterator in value;
}

/** A reducer of CSV fields may keep its total as text. */
function isNumeral(value: unknown): boolean {
  return typeof value === "number" || (typeof value === "string" && value !== "" && Number.isFinite(Number(value)));
}

/** A label such as "$0.6000000000000001" has the rounding errors of its number. */
function withShortFractions(text: string): string {
  return text.replace(/-?\d+\.\d{10,}(e-\d+)?/g, (digits) => String(Number(Number(digits).toFixed(6))));
}

function membersAt(values: readonly unknown[], key: string | number): unknown[] {
  return values.map((value) => (isReference(value) ? Reflect.get(value, key) : undefined));
}

/** Returns the largest finite magnitude, or 0. */
function largestIn(value: unknown): number {
  if (isNumeral(value)) return Number.isFinite(Number(value)) ? Math.abs(Number(value)) : 0;
  if (!isReference(value)) return 0;
  const members = isIterable(value) ? [...value] : Object.values(value);
  return members.reduce((largest: number, member) => Math.max(largest, largestIn(member)), 0);
}
