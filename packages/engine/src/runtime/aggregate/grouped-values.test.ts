import { LocalStore, localTaskIo } from "@volley/testkit/engine/local-task-io.js";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { readBatches } from "../../columnar/block-reader.js";
import { encodeRows } from "../../columnar/block-writer.js";
import type { ClassRegistry } from "../../columnar/types.js";
import { GroupedValues } from "./grouped-values.js";
import { PairTable } from "./pair-table.js";

/** Batches of [group id, value], as typed columns or arrays. */
const batches = fc.array(
  fc.record({
    rows: fc.array(fc.tuple(fc.nat(9), fc.integer({ min: -5, max: 5 })), { maxLength: 20 }),
    kind: fc.constantFrom("ints", "doubles", "values"),
  }),
  { maxLength: 6 },
);

function columnOf(kind: string, values: readonly number[]): ArrayLike<unknown> {
  if (kind === "ints") return Int32Array.from(values);
  return kind === "doubles" ? Float64Array.from(values, (value) => value / 2) : values.map((value) => ({ value }));
}

it("groups values by group id, in order, for any column type", async () => {
  await fc.assert(
    fc.property(batches, (all) => {
      const grouped = new GroupedValues();
      const expected: unknown[][] = Array.from({ length: 10 }, () => []);
      const scratch = new Int32Array(32);
      for (const { rows, kind } of all) {
        const values = columnOf(
          kind,
          rows.map(([, value]) => value),
        );
        rows.forEach(([slot], i) => {
          scratch[i] = slot;
          expected[slot]?.push(values[i]);
        });
        grouped.add(scratch, values, 10);
      }
      expect(grouped.rows).toBe(expected.flat().length);
      grouped.close(10);
      expect(expected.map((_, slot) => grouped.at(slot))).toEqual(expected);
    }),
    { seed: 5, numRuns: 200 },
  );
});

it("grows beyond its initial number of groups", () => {
  const grouped = new GroupedValues();
  const slots = Int32Array.from({ length: 1000 }, (_, i) => i);
  for (let round = 0; round < 2; round++)
    grouped.add(
      slots,
      slots.map((slot) => slot * 2 + round),
      1000,
    );
  grouped.close(1000);
  expect(grouped.at(0)).toEqual([0, 1]);
  expect(grouped.at(999)).toEqual([1998, 1999]);
});

/** Batches of pairs whose values are of one kind, or of several. */
const kinds: readonly ((i: number) => unknown)[] = [
  (i) => ({ id: i, name: `n${i % 7}`, at: i % 3 === 0 ? null : i / 2 }),
  (i) => `text ${i}`,
  (i) => [i, `${i}`, [i, i + 1]],
  (i) => (i % 2 === 0 ? { id: i } : { id: i, extra: { deep: i } }),
  (i) => (i % 2 === 0 ? i : `mixed ${i}`),
];

it("materializes the values from their input columns one group at a time", () => {
  const classes: ClassRegistry = { idOf: () => undefined, classOf: () => undefined } as never;
  const io = localTaskIo(new LocalStore(), { jobId: 0, stageId: 0, partition: 0, attempt: 0 } as never, () => []);
  for (const chosen of [[0], [1], [2], [3], [4], [0, 0, 0], [0, 1], [2, 3], [0, 4, 0]]) {
    const table = new PairTable(io, 1, true, true);
    const expected = new Map<number, unknown[]>();
    for (const [batch, kind] of chosen.entries()) {
      const pairs = Array.from({ length: 1500 }, (_, i) => [(i * 7 + batch) % 111, kinds[kind]?.(i + batch)] as const);
      for (const [key, value] of pairs) {
        if (!expected.has(key)) expected.set(key, []);
        expected.get(key)?.push(value);
      }
      for (const each of readBatches(encodeRows(pairs, classes), classes)) table.add(each);
    }
    const next = table.valuesInOrder(classes);
    expect([...expected.keys()].map((key, slot) => [key, table.keys.keyAt(slot), next()])).toEqual(
      [...expected].map(([key, values]) => [key, key, values]),
    );
  }
});

it("decodes a large table for a spill in several parts, which keep the order of each key's values", () => {
  const classes: ClassRegistry = { idOf: () => undefined, classOf: () => undefined } as never;
  const io = localTaskIo(new LocalStore(), { jobId: 0, stageId: 0, partition: 0, attempt: 0 } as never, () => []);
  const table = new PairTable(io, 1, true, true);
  const rows = 24_000;
  const keys = 5000;
  const pairs = Array.from({ length: rows }, (_, i) => [i % keys, String(i).padStart(1000)] as const);
  for (let from = 0; from < rows; from += 1000) {
    for (const batch of readBatches(encodeRows(pairs.slice(from, from + 1000), classes), classes)) table.add(batch);
    table.mustSpill();
  }
  const groups = Array.from({ length: keys }, (): number[] => []);
  table.drain((part) => {
    expect(part.rows).toBeLessThan(rows / 2);
    for (const [groupId, group] of groups.entries()) group.push(...part.at(groupId).map(Number));
  });
  const valuesOfKey = (key: number) => Array.from({ length: Math.ceil((rows - key) / keys) }, (_, i) => key + i * keys);
  expect(groups).toEqual(groups.map((_, key) => valuesOfKey(key)));
});
