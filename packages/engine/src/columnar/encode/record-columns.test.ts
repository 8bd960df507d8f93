import * as fc from "fast-check";
import { expect, it } from "vitest";
import { decodeRows } from "../block-reader.js";
import { BlockWriter, encodeRows } from "../block-writer.js";
import type { ClassRegistry } from "../types.js";

const classes: ClassRegistry = { idOf: () => undefined, byId: () => Object };
const shared = { of: "two" };
const value = fc.oneof(
  { weight: 4, arbitrary: fc.integer({ min: -3, max: 3 }) },
  { weight: 2, arbitrary: fc.constantFrom<unknown>("é", "", "text", "\ud800", -0, 0.5, Number.NaN) },
  { weight: 1, arbitrary: fc.constantFrom<unknown>(null, undefined, true, [1, 2], shared, { a: 1 }) },
);
const text = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom("a", "", "Zürich", "東京", "x".repeat(70)) },
  { weight: 1, arbitrary: fc.constantFrom(undefined, "\ud800") },
);
/** A row and how it is written: whole, as a pair, or field by field into a record. */
const row = fc.oneof(fc.tuple(fc.constant("whole"), value, value), fc.tuple(fc.constant("pair"), value, value), {
  weight: 9,
  arbitrary: fc.tuple(fc.constantFrom("object", "object", "object", "text", "tuple", "nested"), value, text),
});

/** For rows written field by field: the shape, the position of the string field, and a function that builds the row. */
const SHAPES = {
  object: { shape: { n: "value", text: "text" }, place: 1, rowOf: (n: unknown, text: unknown) => ({ n, text }) },
  text: { shape: "text", place: 0, rowOf: (_: unknown, text: unknown) => text },
  tuple: { shape: ["value", "text"], place: 1, rowOf: (n: unknown, text: unknown) => [n, text] },
  nested: {
    shape: ["value", { text: "text", at: ["value", "value"] }],
    place: 1,
    rowOf: (n: unknown, text: unknown) => [n, { text, at: [n, 1] }],
  },
} as const;

it("rows written field by field decode like materialized rows, in order among other rows", async () => {
  const runs = fc.array(fc.tuple(row, fc.integer({ min: 1, max: 6 })), { maxLength: 12 });
  await fc.assert(
    fc.property(runs, fc.constantFrom(undefined, 1, 3, 7), (list, batchRows) => {
      const rows = list.flatMap(([each, times]) => Array.from({ length: times }, () => each));
      const writer = new BlockWriter(classes, { batchRows });
      const records = Object.fromEntries(
        Object.entries(SHAPES).map(([kind, { shape }]) => [kind, writer.records(shape)]),
      );
      const expected = rows.map(([kind, first, second], index) => {
        expect(writer.rowCount).toBe(index);
        if (kind === "whole") return push(writer, [first, second, index]);
        if (kind === "pair") {
          writer.pushPair(first, second);
          return [first, second];
        }
        const { place, rowOf } = SHAPES[kind as keyof typeof SHAPES];
        const record = records[kind]!;
        for (const [at, values] of record.values.entries()) {
          if (at !== place) values[record.count] = at === 3 ? 1 : first;
        }
        const bytes = new DataView(new TextEncoder().encode(`,${second}    `).buffer);
        if (second === undefined || second === "\ud800") record.strings[place]?.addValue(second);
        else record.strings[place]?.add(bytes, 1, bytes.byteLength - 4);
        record.added();
        return rowOf(first, second);
      });
      expect(decodeRows(writer.finish(), classes)).toEqual(decodeRows(encodeRows(expected, classes), classes));
    }),
    { seed: 5, numRuns: 300 },
  );
});

it("an object in two fields of a row keeps its identity", () => {
  const writer = new BlockWriter(classes);
  const records = writer.records(["value", { at: "value" }]);
  for (const values of records.values) values[0] = shared;
  records.added();
  const [[first, second]] = decodeRows(writer.finish(), classes) as [[object, { at: object }]];
  expect(second).toEqual({ at: shared });
  expect(second.at).toBe(first);
});

it("large strings flush a batch before it reaches its row count", () => {
  const sizes: number[] = [];
  const text = new DataView(new ArrayBuffer((4 << 20) + 4));
  const writer = new BlockWriter(classes, { onBatch: (bytes) => sizes.push(bytes) });
  const records = writer.records("text");
  const add = (length: number) => {
    records.strings[0]?.add(text, 0, length);
    records.added();
  };
  for (let i = 0; i < 1000; i++) add(1);
  for (let i = 0; i < 20; i++) add(4 << 20);
  expect(decodeRows(writer.finish(), classes)).toHaveLength(1020);
  expect(Math.max(...sizes)).toBeLessThan(40 << 20);
});

function push<T>(writer: BlockWriter, row: T): T {
  writer.push(row);
  return row;
}
