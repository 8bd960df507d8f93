import { describe, expect, it } from "vitest";
import { decodeRows, readBatches } from "../block-reader.js";
import { BlockWriter, encodeRows } from "../block-writer.js";
import type { BatchView, ClassRegistry } from "../types.js";

class Point {
  readonly x: number;
  constructor(x: number) {
    this.x = x;
  }
}

const CLASSES: ClassRegistry = { idOf: (made) => (made === Point ? 1 : undefined), byId: () => Point };

const ROWS: Record<string, (i: number) => unknown> = {
  integers: (i) => i,
  "numbers with nulls": (i) => (i % 3 === 0 ? null : i / 2),
  strings: (i) => `text ${i}`,
  "strings that are not ASCII": (i) => (i % 4 === 0 ? null : `${"é\u{1f600}".repeat(i % 3)}${i}`),
  dates: (i) => new Date(i % 5 === 0 ? Number.NaN : (i - 20) * 1e10),
  tuples: (i) => [i, `t${i}`, i % 2 === 0],
  objects: (i) => ({ id: i, name: `n${i}`, at: new Date(i), place: { city: `c${i % 3}`, zip: [i, i] }, __proto: 1 }),
  "objects in objects, some of them undefined": (i) => ({ id: i, place: i % 3 === 0 ? undefined : { city: `c${i}` } }),
  "objects that lack fields": (i) => (i % 3 === 0 ? { id: i } : { id: i, note: `n${i}` }),
  "a field called __proto__": (i) => JSON.parse(`{ "__proto__": ${i}, "b": "x" }`),
  lists: (i) => Array.from({ length: i % 4 }, (_, at) => at * i),
  "lists of strings and objects": (i) => ({
    tags: Array.from({ length: i % 3 }, (_, at) => `t${at}`),
    all: i % 5 ? [{ i }] : [],
  }),
  "lists with holes": (i) => (i % 2 === 0 ? [, `t${i}`] : [`t${i}`, undefined]),
  "optional fields named like prototype members": (i) => (i % 3 === 0 ? { id: i } : { id: i, toString: `n${i}` }),
  "typed arrays": (i) => ({ v: Float64Array.of(i, i / 2), b: BigInt(i) }),
  instances: (i) => ({ at: new Point(i) }),
  "empty objects": () => ({}),
  "values of all kinds": (i) => [i, `t${i}`, new Map([[i, 1]]), null][i % 4],
};

describe("rows read individually", () => {
  it.each(Object.entries(ROWS))("round-trip: %s", (_, rowOf) => {
    const rows = Array.from({ length: 130 }, (_, i) => rowOf(i));
    const read: unknown[] = [];
    for (const batch of readBatches(encodeRows(rows, CLASSES, { batchRows: 70 }), CLASSES)) {
      const readRow = batch.rowReader();
      for (let i = 0; i < batch.rowCount; i++) read.push(readRow(i));
    }
    expect(read).toStrictEqual(rows);
  });

  it("reuse the objects already returned by column()", () => {
    const rows = Array.from({ length: 5 }, (_, id) => ({ id, place: { tags: [id], when: new Date(id) } }));
    const [batch] = readBatches(encodeRows(rows, CLASSES, { batchRows: 1 }), CLASSES);
    const tags = batch?.column(["place", "tags"])[0];
    const row = batch?.rowReader()(0) as (typeof rows)[number];
    expect(row).toEqual(rows[0]);
    expect(row.place.tags).toBe(tags);
  });
});

it("instances inherit missing fields from their prototype", () => {
  class Note {
    declare text?: string;
  }
  (Note.prototype as { text: string }).text = "none";
  const classes = { ...CLASSES, idOf: () => 1, byId: () => Note };
  const notes = Array.from({ length: 9 }, (_, i) => Object.assign(new Note(), i % 4 === 0 ? { text: `n${i}` } : {}));
  const read = decodeRows(encodeRows(notes, classes), classes) as Note[];
  expect(read.map((note) => [note.text, Object.keys(note)])).toEqual(
    notes.map((note) => [note.text, Object.keys(note)]),
  );
});

/** Take every n-th row of each batch. Of 600 rows, that is either enough to copy columns or too few. */
const STEPS = [1, 3, 50];

describe("rows copied between blocks", () => {
  it.each(Object.entries(ROWS))("round-trip: %s", (_, rowOf) => {
    const rows = Array.from({ length: 1800 }, (_, i) => rowOf(i));
    for (const step of STEPS) {
      const writer: BlockWriter = new BlockWriter(CLASSES);
      const expected: unknown[] = [];
      const take = (row: unknown) => {
        expected.push(row);
        writer.push(row);
      };
      take("a text");
      let start = 0;
      for (const batch of readBatches(encodeRows(rows, CLASSES, { batchRows: 600 }), CLASSES)) {
        for (let i = 0; i < batch.rowCount; i += step) {
          expected.push(rows[start + i]);
          writer.pushRow(batch, i);
          expect(writer.rowCount).toBe(expected.length);
          if (i === 200) take(rowOf(i));
        }
        start += batch.rowCount;
      }
      writer.pushPair("a", "pair");
      expect(decodeRows(writer.finish(), CLASSES)).toStrictEqual([...expected, ["a", "pair"]]);
    }
  });

  it("keep mutations made through column()", () => {
    const rows = Array.from({ length: 600 }, (_, id) => ({ id, place: { tags: [id], when: new Date(id) } }));
    for (const change of [
      (batch: BatchView) => (batch.column(["place", "tags"])[200] as number[]).push(7),
      (batch: BatchView) => (batch.column(["place", "when"])[200] as Date).setTime(7),
      (batch: BatchView) => ((batch.column("place")[200] as { tags: number[] }).tags = []),
    ]) {
      const writer = new BlockWriter(CLASSES);
      const expected: unknown[] = [];
      for (const batch of readBatches(encodeRows(rows, CLASSES, { batchRows: 600 }), CLASSES)) {
        if (batch.rowCount > 200) change(batch);
        for (let i = 0; i < batch.rowCount; i++) {
          expected.push(batch.rowReader()(i));
          writer.pushRow(batch, i);
        }
      }
      expect(expected).not.toEqual(rows);
      expect(decodeRows(writer.finish(), CLASSES)).toEqual(expected);
    }
  });
});
