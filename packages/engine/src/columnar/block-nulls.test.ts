/** Tests that null, undefined and missing values round-trip in blocks whose columns change between batches. */

import { valueDifference } from "@volley/testkit/engine/value-difference.js";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { decodeRows } from "./block-reader.js";
import { encodeRows } from "./block-writer.js";
import type { ClassRegistry } from "./types.js";

const classes: ClassRegistry = {
  idOf: () => undefined,
  byId: () => expect.fail("no row is an instance of a class"),
};

function expectRoundTrip(rows: readonly unknown[], batchRows: number): void {
  const back = decodeRows(encodeRows(rows, classes, { batchRows }), classes);
  expect(back).toHaveLength(rows.length);
  for (const [index, row] of rows.entries()) expect(valueDifference(back[index], row)).toBe(undefined);
}

it("left-only rows followed by right-only rows, as in an outer join", () => {
  const left = Array.from({ length: 8 }, (_, i) => ["key", [i, undefined]]);
  const right = Array.from({ length: 8 }, (_, i) => [`other${i}`, [undefined, { name: `right ${i}` }]]);
  expectRoundTrip([...left, ...right], 8);
  expectRoundTrip([...right, ...left], 8);
  expectRoundTrip([...left, ...right], 5);
});

it("fields that are missing, null or undefined, of any type, in any batch (property)", async () => {
  const value = fc.constantFrom(1, -0, 0.5, "text", true, 1n, [1, 2], ["x"], { at: 1 }, { at: undefined }, new Date(0));
  const absent = fc.constantFrom<unknown>(undefined, null, "missing");
  /** Within a batch, each field has one type and one kind of null, so that it is stored as a column. */
  const batch = fc.array(fc.tuple(value, absent, fc.array(fc.boolean(), { minLength: 4, maxLength: 4 })), {
    minLength: 3,
    maxLength: 3,
  });
  const tupleOf = (fields: readonly unknown[]) => fields.map((field) => (field === "missing" ? undefined : field));
  const objectOf = (fields: readonly unknown[]) =>
    Object.fromEntries(fields.flatMap((field, at) => (field === "missing" ? [] : [[`f${at}`, field]])));
  await fc.assert(
    fc.property(fc.array(batch, { maxLength: 4 }), fc.constantFrom(tupleOf, objectOf), (batches, shape) => {
      const rows = batches.flatMap((fields) =>
        [0, 1, 2, 3].map((row) => shape(fields.map(([one, none, isThere]) => (isThere[row] === true ? one : none)))),
      );
      expectRoundTrip(rows, 4);
      expectRoundTrip(
        rows.map((row) => ["in", [row]]),
        4,
      );
    }),
    { seed: 20261124, numRuns: 250 },
  );
});
