/** Tests JSON lines against inferred types with the SIMD kernel, several times faster than parsing. A line that fails is only suspect. */

import { type JsonPlan, JsonTape } from "volley/internal";
import { childType, type SqlType } from "../types/sql-type.js";

/** Whether the value of a slot, which is not null, fits a type. */
type SlotTest = (tape: JsonTape, slot: number) => boolean;
/** The tests of scalar types, by their ids. Any scalar fits another type. */
type ScalarTests = Readonly<Record<string, SlotTest>>;

const matches = (tape: JsonTape, slot: number, pattern: RegExp) =>
  pattern.test(tape.text.toString("latin1", tape.startOf(slot), tape.endOf(slot)));

/** The JSON values that DuckDB's reader converts exactly. */
export const PLAIN_VALUES: ScalarTests = {
  BIGINT(tape, slot) {
    const form = tape.formOf(slot);
    return form === "integer" || (form === "longNumber" && matches(tape, slot, /^-?\d{1,18}$/));
  },
  DOUBLE(tape, slot) {
    const form = tape.formOf(slot);
    if (form === "longNumber") return matches(tape, slot, /^-?\d{1,15}(?:\.\d+)?(?:[eE][+-]?\d\d?)?$/);
    return form === "integer" || form === "fraction";
  },
  BOOLEAN: (tape, slot) => tape.formOf(slot) === "boolean",
};

const isScalar: SlotTest = (tape, slot) => tape.formOf(slot) !== "container";
const isUnquoted: SlotTest = (tape, slot) => isScalar(tape, slot) && tape.formOf(slot) !== "string";

/** The inferred types that DuckDB's reader would also convert a string to, with the values that are not strings. */
export const UNQUOTED_VALUES: ScalarTests = Object.fromEntries(
  ["BIGINT", "DOUBLE", "HUGEINT", "DECIMAL", "BOOLEAN"].map((id) => [id, isUnquoted]),
);

/** Returns the plan that finds all fields of a type, and no object that has another. */
export function planOfType(type: SqlType): JsonPlan {
  if (type.id === "LIST") return { item: planOfType(childType(type)) };
  if (type.id !== "STRUCT") return {};
  return { keys: "only", fields: type.children.map((field) => [field.name, planOfType(field.type)]) };
}

/** Returns a test that only values without unknown fields pass. The tape must have the plan of a type with the same fields. */
export function knownFieldsTest(type: SqlType, scalars: ScalarTests): SlotTest {
  if (type.id === "SQLNULL") return () => false;
  if (type.id === "LIST") {
    const fits = knownFieldsTest(childType(type), scalars);
    return (tape, slot) => {
      const count = tape.itemCount(slot);
      for (let at = 0, item = tape.firstItem(slot); at < count; at++, item = tape.nextItem(item)) {
        if (!tape.isNullOrMissing(item) && !fits(tape, item)) return false;
      }
      return count >= 0;
    };
  }
  if (type.id !== "STRUCT") return scalars[type.id] ?? isScalar;
  const tests = type.children.map((field) => knownFieldsTest(field.type, scalars));
  const step = JsonTape.slotsAfter(1);
  return (tape, slot) => {
    const first = tape.firstField(slot);
    for (let at = 0, field = first; first >= 0 && at < tests.length; at++, field += step) {
      if (!tape.isNullOrMissing(field) && !tests[at]!(tape, field)) return false;
    }
    return first >= 0;
  };
}
