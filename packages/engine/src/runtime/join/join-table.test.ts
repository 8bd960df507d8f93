import { LocalStore, localTaskIo } from "@volley/testkit/engine/local-task-io.js";
import { expect, it } from "vitest";
import { readBatches } from "../../columnar/block-reader.js";
import { encodeRows } from "../../columnar/block-writer.js";
import { PairsBatch } from "../../columnar/pairs-batch.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { KeyMap } from "../../lib/keys/key-map.js";
import { Prng } from "../../lib/math/prng.js";
import type { SpillFile, TaskIo } from "../task/task-io.js";
import { JoinTable } from "./join-table.js";

const classes: ClassRegistry = { idOf: () => undefined, classOf: () => undefined } as never;
const KEYS = 700;
/** A table this long is worth spilling. */
const PADDING = "x".repeat(1000);

/** A task whose memory reservations all succeed or all fail. Counts its open files. */
function task(hasMemory: boolean): { io: TaskIo; reserved: () => number; files: () => number } {
  let reserved = 0;
  let files = 0;
  const store = new LocalStore();
  const io: TaskIo = {
    ...localTaskIo(store, { jobId: 0, stageId: 0, partition: 0, attempt: 0 } as never, () => []),
    memory: {
      reserve(bytes) {
        if (hasMemory) reserved += bytes;
        return hasMemory;
      },
      release: (bytes) => {
        reserved -= hasMemory ? bytes : 0;
      },
    },
    createSpill(): SpillFile {
      const chunks: Uint8Array[] = [];
      files++;
      return {
        write(bytes) {
          chunks.push(bytes.slice());
          io.metrics.spilledBytes += bytes.byteLength;
        },
        read: (wanted) => (wanted === undefined ? chunks : wanted.map((index) => chunks[index]!)),
        remove: () => void files--,
      };
    },
  };
  return { io, reserved: () => reserved, files: () => files };
}

/** Batches of pairs as JavaScript values and as block columns. */
const forms: Readonly<Record<string, (pairs: readonly (readonly [unknown, unknown])[]) => Iterable<BatchView>>> = {
  values: (pairs) => [
    new PairsBatch(
      pairs.map(([key]) => key),
      pairs.map(([, value]) => value),
    ),
  ],
  columns: (pairs) => readBatches(encodeRows(pairs, classes), classes),
};

function filled(io: TaskIo): JoinTable {
  const table = new JoinTable(io, classes, 0, true);
  for (let round = 0; round < 10; round++) {
    const keys = Array.from({ length: KEYS }, (_, key) => key);
    table.add(
      new PairsBatch(
        keys,
        keys.map((key) => `${round * KEYS + key} ${PADDING}`),
      ),
    );
  }
  return table;
}

/** Half of the keys are in the table. */
const batches = Array.from({ length: 40 }, (_, batch) => {
  const keys = Array.from({ length: 128 }, (_, index) => ((batch * 128 + index) % KEYS) * 2);
  return new PairsBatch(
    keys,
    keys.map((key, index) => `${batch} ${index} ${key}`),
  );
});

function matchesOf(table: JoinTable, batch: BatchView, into: string[]): void {
  const keys = batch.column(0);
  const values = batch.column(1);
  for (let index = 0; index < batch.rowCount; index++) {
    for (let row = table.from[index]!; row < table.until[index]!; row++) {
      into.push(`${keys[index]}: ${values[index]}, ${String(table.values[row]).split(" ")[0]}`);
    }
  }
}

const expected = batches.flatMap((batch) =>
  (batch.column(0) as number[]).flatMap((key, index) =>
    key < KEYS
      ? Array.from({ length: 10 }, (_, round) => `${key}: ${batch.column(1)[index]}, ${round * KEYS + key}`)
      : [],
  ),
);

it("streams the probe side and preserves its order", () => {
  const { io, reserved, files } = task(true);
  const table = filled(io);
  const found: string[] = [];
  for (const batch of table.probe(batches)) matchesOf(table, batch, found);
  expect(found).toEqual(expected);
  expect([reserved(), files(), io.metrics.spilledBytes]).toEqual([0, 0, 0]);
});

it("spills to disk if the table does not fit in memory", () => {
  const { io, files } = task(false);
  const table = filled(io);
  const found: string[] = [];
  for (const batch of table.probe(batches)) matchesOf(table, batch, found);
  expect(found.toSorted()).toEqual(expected.toSorted());
  expect(io.metrics.spilledBytes).toBeGreaterThan(KEYS * 10 * PADDING.length);
  expect(files()).toBe(0);
});

it.each([true, false])("accepts asynchronous batches (with memory: %s)", async (hasMemory) => {
  const { io, files } = task(hasMemory);
  const table = filled(io);
  const found: string[] = [];
  const later = (async function* () {
    yield* batches;
  })();
  for await (const batch of table.probeAsync(later)) matchesOf(table, batch, found);
  expect(found.toSorted()).toEqual(expected.toSorted());
  expect(files()).toBe(0);
});

it.each([true, false])("stores keys without values and returns each key once (with memory: %s)", (hasMemory) => {
  const { io, files } = task(hasMemory);
  const table = new JoinTable(io, classes, 0, false);
  // Long keys: the table is worth spilling for them alone.
  for (let batch = 0; batch < 20; batch++) {
    const held = Array.from({ length: KEYS }, (_, row) => `${(batch * KEYS + row) % (10 * KEYS)} ${PADDING}`);
    table.add(new PairsBatch(held, held));
  }
  const keys = Array.from({ length: 15 * KEYS }, (_, index) => `${(index % (5 * KEYS)) * 4} ${PADDING}`);
  const taken: string[] = [];
  const absent: string[] = [];
  for (const batch of table.probe([new PairsBatch(keys, keys)])) {
    for (let index = 0; index < batch.rowCount; index++) {
      const key = batch.column(0)[index] as string;
      if (table.takeKey(index)) taken.push(key);
      else if (table.from[index] === table.until[index]) absent.push(key);
    }
  }
  const isHeld = (key: string) => Number.parseInt(key, 10) < 10 * KEYS;
  expect(taken.toSorted()).toEqual([...new Set(keys)].filter(isHeld).toSorted());
  expect(absent.toSorted()).toEqual(keys.filter((key) => !isHeld(key)).toSorted());
  expect(io.metrics.spilledBytes > 0).toBe(!hasMemory);
  expect(files()).toBe(0);
});

const random = new Prng(5);
const many = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const kinds: Readonly<Record<string, readonly unknown[]>> = {
  "unique int32": many(1000, (i) => i * 7 - 300),
  "repeated int32": many(3000, () => random.nextInt(700)),
  doubles: [0.5, Number.NaN, 0, -0, 2 ** 40, Number.NaN, ...many(500, () => random.nextDouble())],
  "short strings": many(3000, () => `k${random.nextInt(900)}`),
  "long strings and other alphabets": many(3000, (i) => `the key of number ${random.nextInt(900)}${i % 2 ? " ж" : ""}`),
  composites: many(2000, () => [random.nextInt(30), { id: random.nextInt(10) }]),
  "mixed kinds": many(2000, (i) => [random.nextInt(50), `k${random.nextInt(50)}`, null, undefined, true, 1.5][i % 6]),
  none: [],
};

/** Probe keys of every type, so that each table is also probed with other key types. */
const probeKeys = [
  ...Object.values(kinds).flatMap((keys) => keys.slice(0, 300)),
  "absent",
  -1e6,
  0.123456,
  5n,
  new Date(0),
];

it.each(Object.keys(kinds).flatMap((kind) => Object.keys(forms).map((form) => [kind, form] as const)))(
  "finds keys by value: %s, as %s",
  (kind, form) => {
    const keys = kinds[kind]!;
    const batchesOf = forms[form]!;
    const oracle = new KeyMap<unknown, number[]>();
    keys.forEach((key, value) => {
      const known = oracle.get(key);
      if (known === undefined) oracle.set(key, [value]);
      else known.push(value);
    });
    for (const probes of [probeKeys, ...Object.values(kinds)]) {
      const table = new JoinTable(task(true).io, classes, 0, true);
      const pairs = keys.map((key, value) => [key, value] as const);
      const half = keys.length >> 1;
      for (const part of [pairs.slice(0, half), pairs.slice(half)]) {
        for (const batch of batchesOf(part)) table.add(batch);
      }
      const found: string[] = [];
      for (const batch of table.probe(batchesOf(probes.map((key) => [key, 0])))) {
        const values = Array.from(table.values);
        for (let index = 0; index < batch.rowCount; index++)
          found.push(values.slice(table.from[index], table.until[index]).join());
      }
      expect(found).toEqual(probes.map((key) => (oracle.get(key) ?? []).join()));
    }
  },
);

it("rejects unsupported keys", () => {
  const table = new JoinTable(task(true).io, classes, 0, true);
  const refused = expect.objectContaining({ code: "UNSUPPORTED_KEY" });
  expect(() => table.add(new PairsBatch([new WeakMap()], [1]))).toThrow(refused);
  table.add(new PairsBatch(["a"], [1]));
  expect(() => [...table.probe([new PairsBatch([() => 1], [1])])]).toThrow(refused);
});

it.each(Object.keys(forms))("reads the values of a frequent key from disk, in input order: %s", (form) => {
  const { io, files } = task(false);
  const table = new JoinTable(io, classes, 0, true);
  // The key null is rare in the first spill, frequent in the following ones, and rare again at the end.
  const keyOf = (row: number) => (row % 1000 === 0 || (row > 6000 && row < 18_000 && row % 4 > 0) ? null : row);
  const build = Array.from({ length: 24_000 }, (_, row) => [keyOf(row), `${row} ${PADDING}`] as const);
  for (let from = 0; from < build.length; from += 500) {
    for (const batch of forms[form]!(build.slice(from, from + 500))) table.add(batch);
  }
  const probe = [...Array.from({ length: 600 }, (_, row) => (row % 200 === 50 ? null : 4 * row + 1)), -1];
  const rowToMatches = probe.map((): number[] => []);
  let valuesMax = 0;
  for (const batch of table.probe(forms[form]!(probe.map((key, row) => [key, row])))) {
    valuesMax = Math.max(valuesMax, table.values.length);
    for (const [index, row] of Array.from(batch.column(1) as ArrayLike<number>).entries()) {
      // An outer join takes an empty range to mean that the row has no match.
      if (table.from[index] === table.until[index]) rowToMatches[row]!.push(-1);
      for (let at = table.from[index]!; at < table.until[index]!; at++)
        rowToMatches[row]!.push(Number.parseInt(table.values[at] as string, 10));
    }
  }
  const matches = (key: unknown) => build.flatMap(([own], row) => (own === key ? [row] : []));
  expect(rowToMatches).toEqual(probe.map((key) => (key === -1 ? [-1] : matches(key))));
  expect(valuesMax).toBeLessThan(2000);
  expect(files()).toBe(0);
});

it.each([
  [true, [null, 5, -1]],
  [false, [null, 5, -1]],
  [false, ["frequent", 5]],
  [false, []],
])("adds the unmatched keys of a full outer join once (memory: %s, probe: %j)", (hasMemory, probe) => {
  const { io, files } = task(hasMemory);
  const table = new JoinTable(io, classes, 0, true, true);
  // The key null is rare in the first spill. The key "frequent" is never stored with the other keys.
  const keyOf = (row: number) => (row === 0 || (row > 6000 && row % 3 === 0) ? null : row % 3 === 1 ? "frequent" : row);
  const build = Array.from({ length: 15_000 }, (_, row) => [keyOf(row), `${row} ${PADDING}`] as const);
  for (let from = 0; from < build.length; from += 500) {
    for (const batch of forms["values"]!(build.slice(from, from + 500))) table.add(batch);
  }
  const found: string[] = [];
  for (const batch of table.probe(forms["values"]!(probe.map((key) => [key, "left"])))) {
    for (const [index, left] of Array.from(batch.column(1)).entries()) {
      for (let at = table.from[index]!; at < table.until[index]!; at++)
        found.push(`${Number.parseInt(table.values[at] as string, 10)} ${left}`);
    }
  }
  const expected = build.map(([key], row) => `${row} ${(probe as unknown[]).includes(key) ? "left" : undefined}`);
  expect(found.sort()).toEqual(expected.sort());
  expect(files()).toBe(0);
});
