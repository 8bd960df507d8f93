/** The one comparison of rows. Node's `isDeepStrictEqual` takes any two Temporal values of one class for equal, and sees only the milliseconds of Dates. */

// biome-ignore lint/correctness/noNodejsModules: it is a pure comparison that knows all other built-in values
import { isDeepStrictEqual } from "node:util";
import { exactIsoText, nanosecondsOf } from "./exact-dates.js";
import { isObject } from "./plain-object.js";
import { type TemporalType, temporalText } from "./temporal.js";

/** The properties of an error that are not enumerable and hold other values. */
const ERROR_PARTS = ["cause", "errors", "error", "suppressed"];

/**
 * Whether two values have the same classes and contents, at any depth. The order of properties, and that of the members
 * of a Map or a Set, does not count. Temporal values are equal if they are the same key.
 */
export function rowsEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (!isDeepStrictEqual(a, b)) return false;
  return isDeepStrictEqual(withHiddenParts(a), withHiddenParts(b));
}

/** Returns a copy in which Node sees the parts that it otherwise overlooks, or undefined if the value has none. */
function withHiddenParts(root: unknown): unknown {
  const objectToCopy = new Map<object, Record<PropertyKey, unknown>>();
  let hasHiddenParts = false;
  const copyOf = (value: unknown): unknown => {
    if (!isObject(value) || ArrayBuffer.isView(value)) return value;
    return objectToCopy.getOrInsertComputed(value, () => ({}));
  };
  const result = copyOf(root);
  // The loop also visits the objects that `copyOf` adds meanwhile.
  for (const [object, copy] of objectToCopy) {
    const tag = Object.prototype.toString.call(object).slice("[object ".length, -1);
    const keys = Reflect.ownKeys(object).filter((key) => Object.prototype.propertyIsEnumerable.call(object, key));
    if (object instanceof Error) keys.push(...ERROR_PARTS);
    copy["fields"] = new Map(keys.map((key) => [key, copyOf(Reflect.get(object, key))]));
    if (object instanceof Map) copy["members"] = new Set(Array.from(object, (entry) => entry.map(copyOf)));
    else if (object instanceof Set) copy["members"] = new Set(Array.from(object, copyOf));
    else if (tag.startsWith("Temporal.")) copy["text"] = temporalText(object, tag.split(".")[1] as TemporalType);
    else if (object instanceof Date && nanosecondsOf(object) !== 0) copy["text"] = exactIsoText(object);
    else if (tag !== "Object" && tag !== "Array") copy["builtin"] = object;
    hasHiddenParts ||= "text" in copy || object instanceof SuppressedError;
  }
  return hasHiddenParts ? result : undefined;
}
