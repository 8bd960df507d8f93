import { describe, expect, it } from "vitest";
import { decodeRows, readBatches } from "../../columnar/block-reader.js";
import { BlockWriter, encodeRows } from "../../columnar/block-writer.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { BufferedPairs, type ValuePath } from "./buffered-pairs.js";

const classes: ClassRegistry = {
  idOf: () => undefined,
  byId: () => {
    throw new Error("should not be reached");
  },
};

interface Row {
  readonly id: number;
  readonly value: unknown;
}

const VALUES: Readonly<Record<string, (i: number) => unknown>> = {
  numbers: (i) => (i % 5 === 0 ? -0 : i / 3),
  strings: (i) => (i % 7 === 0 ? "x".repeat(i % 200) : `é${i}`),
  "strings or null": (i) => (i % 3 === 0 ? null : `v${i}`),
  dates: (i) => (i % 9 === 0 ? new Date(Number.NaN) : new Date(i * 1e9)),
  objects: (i) => ({ name: `n${i}`, at: { x: i / 2, ok: i % 2 === 0 } }),
  lists: (i) => Array.from({ length: i % 11 }, (_, k) => `${k + i}`),
  vectors: (i) => new Float32Array(i % 4).fill(i),
  "of all kinds": (i) => [i, `s${i}`, null, [1, [2]], new Map([[i, 1]]), -0][i % 6],
};

function rowsOf(count: number, value: (i: number) => unknown): Row[] {
  return Array.from({ length: count }, (_, id) => ({ id, value: value(id) }));
}

function batchesOf(rows: readonly unknown[], batchRows = 100): BatchView[] {
  return [...readBatches(encodeRows(rows, classes, { batchRows }), classes)];
}

interface Exchange {
  readonly partitions?: number;
  readonly separateKeys?: boolean;
  readonly path?: ValuePath;
  readonly keyOf?: (batch: BatchView, index: number) => unknown;
}

/** Returns the contents of each partition when rows are routed by index and every seventh row is dropped. */
function exchanged(batches: readonly BatchView[], { partitions = 3, separateKeys = true, path = [], keyOf }: Exchange) {
  const writers = Array.from({ length: partitions }, () => new BlockWriter(classes, { separateKeys }));
  const writerOf = (partition: number) => writers[partition]!;
  const held = new BufferedPairs({ numPartitions: partitions, batchBytes: 1 << 14, separateKeys, writerOf }, classes);
  let id = 0;
  for (const batch of batches) {
    for (let index = 0; index < batch.rowCount; index++, id++) {
      if (id % 7 !== 6) held.hold(id % partitions, keyOf?.(batch, index) ?? `k${id}`, index);
    }
    held.take(batch, path);
  }
  held.send();
  expect(held.isEmpty).toBe(true);
  return writers.map((writer) => decodeRows(writer.finish(), classes));
}

function expected<T>(rows: readonly T[], partitions = 3, key = (_: T, id: number): unknown => `k${id}`): unknown[][] {
  const parts: unknown[][] = Array.from({ length: partitions }, () => []);
  for (const [id, row] of rows.entries()) {
    if (id % 7 !== 6) parts[id % partitions]?.push([key(row, id), row]);
  }
  return parts;
}

describe("pairs whose values are stored in columns", () => {
  for (const [name, value] of Object.entries(VALUES)) {
    it(`round-trip unchanged with ${name}`, () => {
      const rows = rowsOf(450, value);
      expect(exchanged(batchesOf(rows), {})).toStrictEqual(expected(rows));
      expect(exchanged(batchesOf(rows), { partitions: 200 })).toStrictEqual(expected(rows, 200));
      const pairs = rows.map((row) => [row.id, row.value]);
      const values = rows.map((row) => row.value);
      expect(exchanged(batchesOf(pairs), { path: [1] })).toStrictEqual(expected(values));
      expect(exchanged(batchesOf(rows), { path: ["value"] })).toStrictEqual(expected(values));
    });
  }

  it("are widened or materialized when batch types differ", () => {
    const rows = [
      ...rowsOf(200, (i) => i),
      ...rowsOf(200, (i) => i / 3),
      ...rowsOf(100, String),
      ...rowsOf(99, () => null),
    ];
    expect(exchanged([...batchesOf(rows)], {})).toStrictEqual(expected(rows));
    expect(exchanged([...batchesOf(rows.toReversed())], {})).toStrictEqual(expected(rows.toReversed()));
  });

  it("include mutations made to values that were already materialized", () => {
    const rows = rowsOf(300, (i) => ({ at: new Date(i), tags: [`${i}`] }));
    const changed = (change: (value: { at: Date; tags: string[] }, id: number) => void) => {
      const copy = structuredClone(rows);
      for (const [id, { value }] of copy.entries()) {
        if (id % 7 !== 6) change(value as never, id);
      }
      return copy;
    };
    const moved = exchanged(batchesOf(rows), {
      keyOf: (batch, index) => (batch.column(["value", "at"])[index] as Date).setUTCFullYear(2000),
    });
    const dates = changed(({ at }) => at.setUTCFullYear(2000));
    expect(moved).toStrictEqual(expected(dates, 3, ({ value }) => (value as { at: Date }).at.getTime()));
    const longer = exchanged(batchesOf(rows), {
      keyOf: (batch, index) => (batch.column(["value", "tags"])[index] as string[]).push("x"),
    });
    expect(longer).toStrictEqual(
      expected(
        changed(({ tags }) => tags.push("x")),
        3,
        () => 2,
      ),
    );
  });

  it("preserve references shared with their keys, unless separateKeys is set", () => {
    const rows = rowsOf(200, (i) => ({ i }));
    const keyOf = (batch: BatchView, index: number) => batch.column("value")[index];
    for (const separateKeys of [true, false]) {
      const parts = exchanged(batchesOf(rows), { separateKeys, keyOf }) as [unknown, Row][][];
      expect(parts).toStrictEqual(expected(rows, 3, ({ value }) => value));
      if (!separateKeys) expect(parts.flat().every(([key, row]) => key === row.value)).toBe(true);
    }
  });
});
