import { describe, expect, test } from "vitest";
import { type AggregateStates, createAggregateStates, roomFor } from "./aggregate-states.js";

/** Appends values one at a time, as a stage does. */
function filled(values: readonly unknown[]): AggregateStates {
  let entries = createAggregateStates();
  values.forEach((value, size) => {
    if (size === entries.length || typeof value !== "number") entries = roomFor(entries, size, value);
    entries[size] = value as number;
  });
  return entries;
}

describe("aggregate states of a key table", () => {
  test("are stored in a typed array while all are numbers", () => {
    const numbers = Array.from({ length: 1000 }, (_, i) => [i / 3, -0, Number.NaN, -1 / 0][i % 4]!);
    const entries = filled(numbers);
    expect(entries).toBeInstanceOf(Float64Array);
    expect(Array.from(entries.slice(0, 1000))).toEqual(numbers);
  });

  test("move to a plain array at the first non-number, at any position", () => {
    for (const at of [0, 1, 63, 64, 65, 300]) {
      const values: unknown[] = Array.from({ length: 301 }, (_, i) => i);
      values[at] = null;
      expect(filled(values)).toEqual(values);
    }
  });

  test("allow a number to be replaced by another type of value", () => {
    const entries = roomFor(filled([1, 2, 3]), 3, "x");
    entries[1] = "x" as never;
    expect(entries).toEqual([1, "x", 3]);
  });
});
