import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { PADDING_BYTES, StringViews } from "../../columnar/strings/string-views.js";
import { encodeStrings } from "../../columnar/strings/utf8-encode.js";
import type { StringColumn } from "../../columnar/types.js";
import { StringTable } from "./string-table.js";

function columnOf(strings: readonly string[]): StringColumn {
  const encoded = encodeStrings(strings, strings.length);
  if (encoded === undefined) throw new Error("a string column cannot hold a lone surrogate");
  return { ...encoded, count: strings.length };
}

function groupIdsOfColumn(table: StringTable, strings: readonly string[]): number[] {
  const slots = new Int32Array(strings.length);
  table.groupIdsOfColumn(columnOf(strings), slots, true);
  return [...slots];
}

function viewsOf(strings: readonly string[]): StringViews {
  const { bytes, offsets, count } = columnOf(strings);
  const views = new StringViews();
  views.bytes = new Uint8Array(bytes.length + PADDING_BYTES).fill(0x61);
  views.bytes.set(bytes);
  views.view = new DataView(views.bytes.buffer);
  views.starts.set(offsets.subarray(0, count));
  views.ends.set(offsets.subarray(1, count + 1));
  views.count = count;
  return views;
}

const keysOf = (table: StringTable): string[] => Array.from({ length: table.size }, (_, slot) => table.keyAt(slot));

const UNITS = ["a", "b", "\0", "\x7f", "\x80", "é", "ÿ", "Ā", "漢", "\ud83d\ude00"];

describe("StringTable", () => {
  it("assigns the same group ids as a Map to strings of any length", async () => {
    const unit = fc.constantFrom(...UNITS, "\ud800", "\udc00");
    await fc.assert(
      fc.property(fc.array(fc.string({ unit, maxLength: 16 }), { maxLength: 300 }), (keys) => {
        const table = new StringTable();
        const slots = new Map<string, number>();
        for (const key of keys) {
          expect(table.find(key)).toBe(slots.get(key) ?? -1);
          if (!slots.has(key)) slots.set(key, slots.size);
          expect(table.groupIdOf(key)).toBe(slots.get(key));
        }
        expect(keysOf(table)).toEqual([...slots.keys()]);
        expect([...slots.keys()].map((key) => table.find(key))).toEqual([...slots.values()]);
      }),
      { seed: 5, numRuns: 150 },
    );
  });

  const text = fc.oneof(
    fc.string({ unit: fc.constantFrom(...UNITS), maxLength: 16 }),
    fc.string({ unit: fc.constantFrom("x", "y"), minLength: 11, maxLength: 14 }),
    fc.string({ unit: fc.constantFrom("z", "é"), minLength: 47, maxLength: 51 }),
  );

  it("assigns the same group ids to a string column as to individual strings", async () => {
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 100 }), fc.array(text, { maxLength: 100 }), (first, second) => {
        const atOnce = new StringTable();
        const oneByOne = new StringTable();
        for (const part of [first, second, first])
          expect(groupIdsOfColumn(atOnce, part)).toEqual(part.map((key) => oneByOne.groupIdOf(key)));
        expect(keysOf(atOnce)).toEqual(keysOf(oneByOne));
        expect(first.map((key) => atOnce.find(key))).toEqual(first.map((key) => oneByOne.find(key)));
      }),
      { seed: 6, numRuns: 150 },
    );
  });

  it("assigns the same group ids to UTF-8 views of a file as to individual strings", async () => {
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 100 }), fc.array(text, { maxLength: 100 }), (first, second) => {
        const table = new StringTable();
        const oneByOne = new StringTable();
        for (const part of [first, second, first]) {
          const views = viewsOf(part);
          table.locate(views);
          expect(part.map((_, i) => table.groupIdOfView(views, i))).toEqual(part.map((key) => oneByOne.groupIdOf(key)));
        }
        expect(keysOf(table)).toEqual(keysOf(oneByOne));
      }),
      { seed: 7, numRuns: 150 },
    );
  });

  it("preserves group ids as it grows, for short and long keys", () => {
    const table = new StringTable();
    const key = (i: number) => (i % 2 === 0 ? `k${i}` : `a rather long key ${i}${"é".repeat(i % 3)}`);
    for (let round = 0; round < 2; round++) {
      for (let i = 0; i < 20_000; i++) {
        if (table.groupIdOf(key(i)) !== i) throw new Error(`key ${i}`);
      }
    }
    expect([table.size, table.keyAt(19_999), table.keyAt(0)]).toEqual([20_000, key(19_999), "k0"]);
    const all = Array.from({ length: 20_000 }, (_, i) => key(i));
    expect(groupIdsOfColumn(table, all)).toEqual(all.map((_, i) => i));
    expect(keysOf(table)).toEqual(all);
  });

  it("holds very long keys", () => {
    const table = new StringTable();
    const keys = [
      "x".repeat(3_000_000),
      "ж".repeat(1_000_000),
      `${"y".repeat(2_000_000)}\ud800`,
      "x".repeat(2_999_999),
    ];
    expect(keys.map((key) => table.groupIdOf(key))).toEqual([0, 1, 2, 3]);
    expect(keys.map((key) => table.find(key))).toEqual([0, 1, 2, 3]);
    expect(keysOf(table).every((key, slot) => key === keys[slot])).toBe(true);
    expect(table.bytes.hasLoneSurrogates).toBe(true);
  });
});
