import { valueDifference } from "@volley/testkit/engine/value-difference.js";
import { tableFromIPC } from "apache-arrow";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { countRows, decodeRows, readBatches } from "../block-reader.js";
import { BlockWriter } from "../block-writer.js";
import type { BatchView, ClassRegistry } from "../types.js";

const classes: ClassRegistry = { idOf: () => undefined, byId: () => Object };

function encode(rows: readonly unknown[], batchRows?: number, hasDictionaries = true): Uint8Array {
  const writer = new BlockWriter(classes, { batchRows, hasDictionaries });
  writer.pushAll(rows);
  return writer.finish();
}

const many = <T>(make: (i: number) => T, count = 1000): T[] => Array.from({ length: count }, (_, i) => make(i));
const typesOf = (block: Uint8Array) => tableFromIPC(block).schema.fields.map(({ type }) => `${type}`);
/** Reads the `text` column with apache-arrow. */
const readStringColumn = (block: Uint8Array) => [...(tableFromIPC(block).getChild("text") ?? [])];

function expectRows(block: Uint8Array, rows: readonly unknown[]): void {
  const back = decodeRows(block, classes);
  expect(back).toHaveLength(rows.length);
  expect(countRows(block)).toBe(rows.length);
  expect(rows.findIndex((row, index) => valueDifference(back[index], row) !== undefined)).toBe(-1);
}

/** String columns and their types according to apache-arrow. */
const columns: readonly (readonly [name: string, text: (i: number) => unknown, type: string])[] = [
  ["few distinct strings", (i) => ["CH", "DE", "Österreich", ""][i % 4], "Dictionary<Uint8, Utf8>"],
  ["few distinct strings or null", (i) => (i % 5 === 0 ? null : `${i % 7}`), "Dictionary<Uint8, Utf8>"],
  ["more than 256 distinct strings", (i) => `text ${i % 300}`, "Dictionary<Uint16, Utf8>"],
  ["a distinct string per row", (i) => `text ${i}`, "Utf8"],
  ["few distinct strings at first", (i) => (i < 5_000 ? "same" : `text ${i}`), "Utf8"],
  ["few distinct strings after the first rows", (i) => (i < 5_000 ? `text ${i}` : "same"), "Dictionary<Uint16, Utf8>"],
  ["few distinct strings except at the end", (i) => (i < 15_000 ? "same" : `text ${i}`), "Dictionary<Uint16, Utf8>"],
];

it.each(columns)("%s", (_, text, type) => {
  const rows = many((i) => ({ i, text: text(i) }), 20_000);
  const block = encode(rows, 1_000);
  expectRows(block, rows);
  expect(typesOf(block)).toEqual(["Int32", type]);
  expect(readStringColumn(block)).toEqual(rows.map((row) => row.text));
  const plain = encode(rows, 1_000, false);
  if (type === "Utf8") expect(Buffer.compare(block, plain)).toBe(0);
  else expect(block.length).toBeLessThan(plain.length);
});

const STRINGS = ["", "a", "\0", "abcd", "é", "東京", "😀", "a rather long text", "a rather lang text"];
const text = fc.oneof(
  { weight: 99, arbitrary: fc.constantFrom(...STRINGS) },
  { weight: 1, arbitrary: fc.string({ unit: "binary" }) },
);
const row = fc.oneof(
  {
    weight: 99,
    arbitrary: fc.record({ a: text, b: fc.tuple(text, fc.integer()), c: fc.array(text, { maxLength: 3 }) }),
  },
  { weight: 1, arbitrary: fc.constantFrom<unknown>("text", null, { a: null, b: ["a", 1], c: [] }, { a: "\ud800" }) },
);

/** Checks that every way of reading the column returns the strings in `rows`. */
function expectColumn(batch: BatchView, path: readonly (number | string)[], rows: readonly unknown[]): void {
  const strings = batch.strings?.(path);
  const coded = batch.dictionaryStrings?.(path);
  if (strings === undefined) return expect(coded).toBeUndefined();
  const { bytes, offsets } = strings;
  expect(rows.map((_, i) => Buffer.from(bytes.subarray(offsets[i], offsets[i + 1])).toString())).toEqual(rows);
  if (coded === undefined) return;
  expect(coded.strings.stringsOf(coded.codes)).toEqual(rows);
}

it("rows of every kind round-trip, by row and by column, and apache-arrow can read them", async () => {
  await fc.assert(
    fc.property(fc.array(row, { minLength: 60, maxLength: 900 }), fc.integer({ min: 60, max: 300 }), (rows, size) => {
      const block = encode(rows, size);
      expectRows(block, rows);
      expect([...tableFromIPC(block)]).toHaveLength(rows.length);
      let at = 0;
      for (const batch of readBatches(block, classes)) {
        const own = rows.slice(at, (at += batch.rowCount)) as { a: unknown; b: unknown[] }[];
        const read = batch.rowReader();
        expect(own.findIndex((one, index) => valueDifference(read(index), one) !== undefined)).toBe(-1);
        if (batch.shape.kind !== "object") continue;
        expectColumn(
          batch,
          ["a"],
          own.map(({ a }) => a),
        );
        if (batch.shapeOf(["b"]).kind === "tuple")
          expectColumn(
            batch,
            ["b", 0],
            own.map(({ b }) => b[0]),
          );
      }
    }),
    { seed: 5, numRuns: 100 },
  );
});

it("strings added as raw file bytes are dictionary-encoded too", async () => {
  const bytes = Buffer.from(`${STRINGS.join("")}    `);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const ends = STRINGS.map((_, i) => Buffer.byteLength(STRINGS.slice(0, i + 1).join("")));
  const index = fc.oneof(
    { weight: 500, arbitrary: fc.nat(STRINGS.length - 1) },
    { weight: 1, arbitrary: fc.constant(-1) },
  );
  await fc.assert(
    fc.property(fc.array(index, { minLength: 60, maxLength: 2_000 }), (indices) => {
      const writer = new BlockWriter(classes, { batchRows: 300, hasDictionaries: true });
      const records = writer.records({ a: "text", b: "value" });
      for (const [row, one] of indices.entries()) {
        const strings = records.strings[0];
        if (one < 0) strings?.addValue("\ud800");
        else strings?.add(view, ends[one - 1] ?? 0, ends[one]!);
        records.values[1]![records.count] = row;
        records.added();
      }
      expectRows(
        writer.finish(),
        indices.map((one, row) => ({ a: STRINGS[one] ?? "\ud800", b: row })),
      );
    }),
    { seed: 6, numRuns: 60 },
  );
});
