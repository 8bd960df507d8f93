import { expect, it } from "vitest";
import { describeRecord } from "./show-value.js";

it.each([
  [{}, "{}"],
  [[], "[]"],
  [
    { name: "a", at: new Date(0), sizes: [1, 2n], deep: { a: { b: { c: {} } } } },
    '{ name: "a", at: 1970-01-01T00:00:00.000Z, sizes: [1, 2n], deep: { a: { b: { c: {…} } } } }',
  ],
  [new Map([[1, 2]]), "Map(1)"],
])("formats %o", (record, text) => expect(describeRecord(record)).toBe(text));
