/**
 * Tests that a row crosses every block boundary unchanged, or is rejected with an error that names the value. Seeded;
 * see kit/unusual-rows.ts.
 */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { RowCopier } from "@volley/engine/columnar/values/row-copier.js";
import { useHiddenClasses } from "@volley/engine/lib/values/hidden-class.js";
import { valueCopier } from "@volley/engine/runtime/rows/value-copier.js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Accumulator, HashPartitioner, type RDD, StorageLevel, VolleyContext } from "volley";
import { fingerprint, ROW_CLASSES, rejectedRows, unusualRows } from "../../kit/unusual-rows.ts";

const seeds = (count: number) => Array.from({ length: count }, (_, seed) => seed);
const print = (row: unknown) => fingerprint(row);
const rejection = (name: string) => ({ code: "ROW_NOT_TRANSFERABLE", message: expect.stringContaining(name) });

describe.each([false, true])("blocks, with hidden classes %s", (isOn) => {
  const classes: ClassRegistry = { idOf: (one) => ROW_CLASSES.indexOf(one), byId: (id) => ROW_CLASSES[id]! };
  beforeAll(() => useHiddenClasses(isOn));
  afterAll(() => useHiddenClasses(false));

  it("keep an unusual object in any row and at any depth", () => {
    for (const seed of seeds(2000)) {
      const rows = unusualRows(seed, seed % 50 === 0 ? 300 : 6);
      expect(decodeRows(encodeRows(rows, classes), classes).map(print), `seed ${seed}`).toEqual(rows.map(print));
    }
  });

  it("reject by name what they cannot keep", () => {
    for (const seed of seeds(1000)) {
      const { rows, name } = rejectedRows(seed, 6);
      expect(() => encodeRows(rows, classes), `seed ${seed}`).toThrow(expect.objectContaining(rejection(name)));
    }
  });

  it("keep an array that is a tuple in one column and a list in another as one object", () => {
    const both = [1, 2];
    const rows = [
      { a: [0, 0], b: [] },
      { a: both, b: both },
    ];
    expect(decodeRows(encodeRows(rows, classes), classes).map(print)).toEqual(rows.map(print));
  });

  it("keep names that look alike when joined", () => {
    const rows = [{ a: 1, b: 2 }, { "a\0b": 3 }, {}, { "": 4 }];
    expect(decodeRows(encodeRows(rows, classes), classes)).toStrictEqual(rows);
  });

  it("reject a non-enumerable getter without calling it", () => {
    const row = Object.defineProperty({}, "lazy", { get: () => expect.unreachable() });
    expect(() => encodeRows([{}, row], classes)).toThrow(/non-enumerable accessor lazy/);
  });

  it("reject instances of a subclass of a built-in that has no encoding", () => {
    class Cache extends WeakMap {}
    expect(() => encodeRows([new Cache()], classes)).toThrow(/Cache, a subclass of the built-in class WeakMap/);
  });

  it("copies of a row are faithful", () => {
    const copier = new RowCopier(classes);
    for (const seed of seeds(3000)) {
      const rows = unusualRows(seed, 3);
      expect(
        rows.map((row) => print(copier.copy(row))),
        `seed ${seed}`,
      ).toEqual(rows.map(print));
    }
  });

  it("copies of a zero value are faithful", () => {
    for (const seed of seeds(1000)) {
      const [zero] = unusualRows(seed, 1);
      expect(print(valueCopier(zero, classes)()), `seed ${seed}`).toBe(print(zero));
    }
  });
});

/** Keeps its rows in a non-enumerable field. */
class Rows extends Accumulator<unknown, unknown[]> {
  declare rows: unknown[];
  constructor(rows: unknown[] = []) {
    super();
    Object.defineProperty(this, "rows", { value: rows, writable: true });
  }
  get isZero() {
    return this.rows.length === 0;
  }
  get value() {
    return this.rows;
  }
  add(row: unknown) {
    this.rows.push(row);
  }
  merge(other: Rows) {
    this.rows.push(...other.rows);
  }
  reset() {
    this.rows = [];
  }
  copy() {
    return new Rows([...this.rows]);
  }
}

describe("programs", () => {
  const [BATCHES, ROWS] = [40, 6];
  let vc: VolleyContext;
  let directory: string;
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "row-values-"));
    vc = await VolleyContext.create({ master: "local[2]", executorMemoryMiB: 8 });
    vc.setCheckpointDir(directory);
  });
  afterAll(async () => {
    await vc.stop();
    await rm(directory, { recursive: true });
  });

  type Keyed = [number, unknown];
  const keyed = (rdd: RDD<unknown>) => rdd.map((row): Keyed => [0, row]);
  const printed = (rdd: RDD<unknown>) => rdd.map(print).collect();
  /** Each returns the fingerprints of the rows after they have crossed one kind of boundary. */
  const boundaries: Record<string, (rdd: RDD<unknown>) => Promise<string[]>> = {
    collect: async (rdd) => (await rdd.collect()).map(print),
    cache: async (rdd) => {
      await rdd.cache().count();
      return printed(rdd);
    },
    "a cache on disk": async (rdd) => {
      await rdd.persist(StorageLevel.DISK_ONLY).count();
      return printed(rdd.filter(() => true).repartition(1));
    },
    repartition: (rdd) => printed(rdd.repartition(2)),
    partitionBy: (rdd) => printed(keyed(rdd).partitionBy(new HashPartitioner(2)).values()),
    groupByKey: (rdd) =>
      printed(
        keyed(rdd)
          .groupByKey(2)
          .flatMap(([, rows]) => rows),
      ),
    reduceByKey: (rdd) =>
      printed(
        rdd
          .zipWithUniqueId()
          .map(([row, id]): Keyed => [id, row])
          .reduceByKey((first) => first, 2)
          .values(),
      ),
    join: (rdd) =>
      printed(
        keyed(rdd)
          .fullOuterJoin(vc.parallelize<Keyed>([[0, 0]], 1), 2)
          .map(([, [row]]) => row),
      ),
    sortBy: (rdd) => printed(rdd.sortBy((row) => print(row).length)),
    checkpoint: async (rdd) => {
      rdd.checkpoint();
      await rdd.count();
      return printed(rdd);
    },
    "an accumulator": async (rdd) => {
      const rows = vc.register(new Rows());
      await rdd.foreach((row) => rows.add(row));
      return rows.value.map(print);
    },
  };

  it.each(Object.entries(boundaries).map(([name, cross], index) => [name, cross, index * BATCHES] as const))(
    "rows survive %s, or are rejected by name",
    async (_, cross, start) => {
      // One batch per partition, so that each batch is stored in its own columns.
      const rdd = vc.range(start, start + BATCHES, 1, BATCHES).flatMap((seed) => unusualRows(seed, ROWS));
      const expected = seeds(BATCHES).flatMap((seed) => unusualRows(start + seed, ROWS));
      expect((await cross(rdd)).sort()).toEqual(expected.map(print).sort());
      const rejected = vc.range(0, 1, 1, 1).flatMap(() => rejectedRows(start, ROWS).rows);
      await expect(cross(rejected)).rejects.toMatchObject(rejection(rejectedRows(start, ROWS).name));
    },
  );

  it("rows survive parallelize", async () => {
    const rows = seeds(BATCHES).flatMap((seed) => unusualRows(seed, ROWS));
    expect(await printed(vc.parallelize(rows, BATCHES))).toEqual(rows.map(print));
  });

  it("rows survive object files, which hold no instances of classes", async () => {
    const batches = seeds(2 * BATCHES).filter((seed) => !/Point|Path/.test(print(unusualRows(seed, ROWS))));
    const rows = vc.parallelize(batches, batches.length).flatMap((seed) => unusualRows(seed, ROWS));
    await rows.saveAsObjectFile(join(directory, "objects"));
    const expected = batches.flatMap((seed) => unusualRows(seed, ROWS));
    expect(await printed(vc.objectFile(join(directory, "objects")))).toEqual(expected.map(print));
  });

  it("rows survive a spill", async () => {
    const before = vc.summary().spilledBytes;
    const batches = 120;
    const changed = vc
      .range(0, batches, 1, 1)
      .flatMap((seed) => unusualRows(seed, 100).map((row, i) => [`${seed} ${i}`, [row, print(row).padEnd(1000)]]))
      .map((pair) => pair as [string, [unknown, string]])
      .groupByKey(1)
      .flatMap(([, rows]) => rows)
      .map(([row, original]) => print(row) !== original.trimEnd());
    expect(await changed.countByValue()).toEqual(new Map([[false, batches * 100]]));
    expect(vc.summary().spilledBytes).toBeGreaterThan(before);
  });

  it("zero values survive", async () => {
    for (const seed of seeds(25)) {
      const [zero] = unusualRows(seed, 1);
      const first = (kept: unknown) => kept;
      const pairs = vc.parallelize<Keyed>([[0, 0]], 1);
      expect(await printed(pairs.aggregateByKey(zero, first, first).values()), `seed ${seed}`).toEqual([print(zero)]);
      expect(print(await pairs.aggregate(zero, first, (_, part) => part)), `seed ${seed}`).toBe(print(zero));
    }
  });

  it("captured and broadcast values survive", async () => {
    const batches = seeds(150).map((seed) => unusualRows(seed, 70));
    const broadcast = vc.broadcast(batches);
    const copies = vc.range(0, 1, 1, 1).flatMap(() => [batches, broadcast.value].map((all) => all.flat().map(print)));
    for (const copy of await copies.collect()) expect(copy).toEqual(batches.flat().map(print));
  });

  it("captured arrays of any length keep their properties, symbols included", async () => {
    const arrays = [3, 600, 5000].flatMap((length) =>
      [() => seeds(length), () => seeds(length).map(String), () => new Float64Array(length)].flatMap((make) => [
        Object.assign(make(), { unit: "kg" }),
        Object.defineProperty(make(), "cents", { value: 5 }),
        Object.assign(make(), { [Symbol.for("tag")]: 1 }),
      ]),
    );
    const copies = vc.range(0, 1, 1, 1).flatMap(() => arrays.map(print));
    expect(await copies.collect()).toEqual(arrays.map(print));
  });

  it.each<[string, (n: number) => object]>([
    ["tuples", (n) => [n, "a"]],
    ["objects", (n) => ({ n })],
    ["Dates", (n) => new Date(n)],
    ["nested tuples", (n) => [[n], n]],
  ])("keys that are %s keep their properties", async (_, make) => {
    const keys = () =>
      seeds(20).map((n) => {
        const key = make(n);
        const target = Array.isArray(key) && Array.isArray(key[0]) ? key[0] : key;
        if (n === 13) Object.defineProperty(target, "cents", { value: 5 });
        return key;
      });
    const pairs = vc.range(0, 1, 1, 1).flatMap(() => keys().map((key): [object, number] => [key, 1]));
    const sums = pairs.reduceByKey((a, b) => a + b, 2);
    for (const rdd of [sums.keys(), pairs.groupByKey(2).keys(), pairs.keys().distinct(), pairs.join(pairs).keys()])
      expect((await printed(rdd)).sort()).toEqual(keys().map(print).sort());
  });
});
