/** Narrow operators, sets and files. */

import { LocalContext } from "@volley/testkit/engine/local-context.js";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";

const lists = fc.array(fc.integer({ min: 0, max: 6 }), { maxLength: 20 });
const parts = fc.integer({ min: 1, max: 5 });
const up = (a: number, b: number) => a - b;

describe("against arrays", () => {
  test("sets", () =>
    fc.assert(
      fc.property(lists, lists, parts, async (left, right, n) => {
        const vc = new LocalContext();
        const a = vc.parallelize(left, n);
        const b = vc.parallelize(right, 2);
        const inBoth = [...new Set(left)].filter((x) => right.includes(x));
        expect((await a.distinct().collect()).sort(up)).toEqual([...new Set(left)].sort(up));
        expect((await a.intersection(b).collect()).sort(up)).toEqual(inBoth.sort(up));
        expect((await a.subtract(b).collect()).sort(up)).toEqual(left.filter((x) => !right.includes(x)).sort(up));
        expect(await a.union(b).collect()).toEqual([...left, ...right]);
        expect((await a.cartesian(b).collect()).length).toBe(left.length * right.length);
      }),
      { seed: 7, numRuns: 30 },
    ));

  test("windows", () =>
    fc.assert(
      fc.property(
        lists,
        parts,
        fc.integer({ min: 1, max: 5 }),
        fc.integer({ min: 1, max: 5 }),
        async (rows, n, size, step) => {
          const wanted: number[][] = [];
          for (let from = 0; from + size <= rows.length; from += step) wanted.push(rows.slice(from, from + size));
          expect(await new LocalContext().parallelize(rows, n).sliding(size, step).collect()).toEqual(wanted);
        },
      ),
      { seed: 8, numRuns: 60 },
    ));

  test("numbering and zipping", () =>
    fc.assert(
      fc.property(lists, parts, async (rows, n) => {
        const rdd = new LocalContext().parallelize(rows, n);
        expect(await rdd.zipWithIndex().collect()).toEqual(rows.map((row, index) => [row, index]));
        expect(await rdd.zip(rdd.map((x) => x * 2)).collect()).toEqual(rows.map((row) => [row, row * 2]));
        const ids = await rdd.zipWithUniqueId().values().collect();
        expect(new Set(ids).size).toBe(rows.length);
        expect((await rdd.glom().collect()).flat()).toEqual(rows);
        expect((await rdd.repartition(3).collect()).sort(up)).toEqual([...rows].sort(up));
        expect(await rdd.coalesce(2).collect()).toEqual(rows);
      }),
      { seed: 9, numRuns: 30 },
    ));
});

describe("partitioners of unions", () => {
  test("co-partitioned RDDs are merged partition by partition; RDDs without partitions are ignored", async () => {
    const vc = new LocalContext();
    const pairs = vc
      .parallelize(
        [
          ["a", 1],
          ["b", 2],
        ],
        2,
      )
      .reduceByKey((a, b) => a + b, 3);
    const both = pairs.union(pairs.mapValues((v) => v * 10));
    expect([await both.getNumPartitions(), both.partitioner?.numPartitions]).toEqual([3, 3]);
    expect((await both.groupByKey().collect()).sort()).toEqual([
      ["a", [1, 10]],
      ["b", [2, 20]],
    ]);
    const empty = vc.parallelize<[string, number]>([], 0);
    expect(vc.union([empty, pairs]).partitioner?.numPartitions).toBe(3);
    expect(await vc.union([empty, pairs]).getNumPartitions()).toBe(3);
    expect(await pairs.distinct().getNumPartitions()).toBe(3);
    expect(pairs.distinct().partitioner?.numPartitions).toBe(3);
    expect(pairs.distinct(2).partitioner).toBeUndefined();
  });
});

describe("functions over partitions", () => {
  test("mapPartitions, with index, in a barrier, and several RDDs at once", async () => {
    const rdd = new LocalContext().range(0, 5, 1, 2);
    const total = (rows: Iterable<number>) => [...rows].reduce((a, b) => a + b, 0);
    expect(await rdd.mapPartitions((rows) => [total(rows)]).collect()).toEqual([1, 9]);
    expect(await rdd.mapPartitionsWithIndex((index, rows) => [[index, total(rows)]]).collect()).toEqual([
      [0, 1],
      [1, 9],
    ]);
    expect(
      await rdd
        .barrier()
        .mapPartitions((rows) => [total(rows)])
        .collect(),
    ).toEqual([1, 9]);
    expect(
      await rdd
        .barrier()
        .mapPartitionsWithIndex((index) => [index])
        .collect(),
    ).toEqual([0, 1]);
    expect(await rdd.zipPartitions(rdd, rdd, (a, b, c) => [total(a) + total(b) + total(c)]).collect()).toEqual([3, 27]);
  });

  test("a function can keep reading after it breaks out of a loop; unread input is closed", async () => {
    const ended: number[] = [];
    const numbers = new LocalContext().range(0, 8, 1, 2);
    const rdd = numbers.mapPartitionsWithIndex(function* (index, rows) {
      try {
        yield* rows;
      } finally {
        ended.push(index);
      }
    });
    const withoutHead = rdd.mapPartitions((rows) => {
      for (const _head of rows) break;
      return rows;
    });
    expect(await withoutHead.collect()).toEqual([1, 2, 3, 5, 6, 7]);
    expect(await rdd.mapPartitions((rows) => [rows.next().value as number]).collect()).toEqual([0, 4]);
    expect(await rdd.zip(numbers).take(1)).toEqual([[0, 0]]);
    expect(ended).toEqual([0, 1, 0, 1, 0]);
  });

  test("a barrier stage runs with all its tasks or is rejected", async () => {
    const trained = new LocalContext()
      .range(0, 5, 1, 2)
      .barrier()
      .mapPartitions((rows) => rows);
    const refused = { code: "INVALID_ARGUMENT", message: expect.stringMatching(/a barrier of 2 partitions.*1 task;/) };
    await expect(trained.first()).rejects.toMatchObject(refused);
    await expect(trained.coalesce(1).collect()).rejects.toMatchObject(refused);
    await expect(trained.union(trained).collect()).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    expect(await trained.zip(trained).count()).toBe(5);
    expect(await trained.repartition(1).first()).toBe(0);
  });

  test("pipe writes rows as lines", async () => {
    const rdd = new LocalContext().parallelize(["é", 1, { a: 1n }, [1, 2]], 2);
    expect(await rdd.pipe("cat").collect()).toEqual(["é", "1", '{"a":1}', "[1,2]"]);
    expect(await rdd.pipe("'cat'").count()).toBe(4);
    expect(() => rdd.pipe("grep it's")).toThrow("not closed");
    await expect(rdd.pipe(["false"]).collect()).rejects.toMatchObject({ code: "PROCESS_FAILED" });
  });
});

describe("iterators that are abandoned early", () => {
  type Rows = Iterable<number>;
  // Iterables for `flatMap`: a generator and a hand-written iterator.
  const factories: Record<string, (note: (text: string) => void) => (x: number) => Rows> = {
    generator: (note) => (x) =>
      (function* () {
        try {
          for (let n = 0; n < 3; n++) yield 10 * x + n;
        } finally {
          note(`closed ${x}`);
        }
      })(),
    iterator: (note) => (x) => {
      let n = 0;
      const next = () => (n < 3 ? { done: false, value: 10 * x + n++ } : { done: true, value: undefined });
      const close = () => {
        note(`closed ${x}`);
        return { done: true, value: undefined };
      };
      return { [Symbol.iterator]: () => ({ next, return: close }) as Iterator<number> };
    },
  };

  test.each(Object.entries(factories))("a %s is closed where for...of closes it", async (_name, make) => {
    const events: string[] = [];
    const each = make((text) => events.push(text));
    const notes = () => events.splice(0);
    const rows = () => new LocalContext().parallelize([1, 2, 3], 1).flatMap(each);
    for (const count of [1, 2, 3, 4, 9]) {
      const wanted: number[] = [];
      for (const x of [1, 2, 3]) {
        if (wanted.length === count) break;
        for (const y of each(x)) {
          wanted.push(y);
          if (wanted.length === count) break;
        }
      }
      const closed = notes();
      expect(await rows().take(count)).toEqual(wanted);
      expect(notes()).toEqual(closed);
    }
    const late = (y: number) => {
      if (y === 21) throw new Error("late");
      return y;
    };
    expect(() =>
      [1, 2, 3].forEach((x) => {
        for (const y of each(x)) late(y);
      }),
    ).toThrow("late");
    const closed = notes();
    await expect(rows().map(late).collect()).rejects.toMatchObject({ message: "late" });
    expect(notes()).toEqual(closed);
  });

  test("a downstream error takes precedence over an error while closing", async () => {
    const each = function* (x: number) {
      try {
        yield x;
      } finally {
        // biome-ignore lint/correctness/noUnsafeFinally: this is the behavior under test.
        throw new Error("closing");
      }
    };
    const rows = new LocalContext().parallelize([1], 1).flatMap((x) => each(x));
    const late = rows.map((): number => {
      throw new Error("late");
    });
    await expect(late.collect()).rejects.toMatchObject({ message: "late" });
    await expect(rows.take(1)).rejects.toMatchObject({ message: "closing" });
  });
});

describe("asynchronous functions", () => {
  test("keep the order and stay within the concurrency", async () => {
    let running = 0;
    let most = 0;
    const work = async (x: number) => {
      most = Math.max(most, ++running);
      // Takes longer than requesting a row.
      for (let tick = 0; tick < 50; tick++) await Promise.resolve();
      running--;
      return x;
    };
    const rdd = new LocalContext().range(0, 20, 1, 2);
    expect(
      await rdd
        .mapAsync(work, { concurrency: 3 })
        .map((x) => x + 1)
        .collect(),
    ).toEqual(Array.from({ length: 20 }, (_, x) => x + 1));
    expect(most).toBe(3);
    expect(await rdd.filterAsync(async (x) => x % 7 === 0).collect()).toEqual([0, 7, 14]);
    expect(await rdd.flatMapAsync(async (x) => (x < 2 ? [x, x] : [])).collect()).toEqual([0, 0, 1, 1]);
    const seen: number[] = [];
    await rdd.foreachAsync(async (x) => void seen.push(x), { concurrency: 1 });
    expect(seen.length).toBe(20);
    expect(
      await rdd
        .mapAsync(async (x) => [x % 2, x])
        .reduceByKey((a, b) => a + b)
        .collect(),
    ).toHaveLength(2);
  });

  test("async generators yield their rows in order", async () => {
    const pages = async function* (x: number) {
      for (let page = 0; page < x; page++) yield `${x}/${page}`;
    };
    const rows = new LocalContext().range(0, 4, 1, 2);
    const wanted = ["1/0", "2/0", "2/1", "3/0", "3/1", "3/2"];
    expect(await rows.flatMapAsync(pages).collect()).toEqual(wanted);
    expect(await rows.flatMapAsync(async (x) => pages(x)).collect()).toEqual(wanted);
  });

  test("a rejection names the row", async () => {
    const rdd = new LocalContext().range(0, 4, 1, 1).mapAsync(async (x) => {
      if (x === 2) throw new Error("late");
      return x;
    });
    await expect(rdd.collect()).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", message: "late" });
  });
});

describe("files", () => {
  test("saveAsTextFile writes one line per row", async () => {
    const vc = new LocalContext();
    await vc.parallelize(["a", 1, true, 2n, new Date(0), [1, "x"], { b: null }], 3).saveAsTextFile("out");
    expect(vc.store.text("out/part-00000")).toBe("a\n1\n");
    expect(vc.store.text("out/part-00001")).toBe("true\n2\n");
    expect(vc.store.text("out/part-00002")).toBe('1970-01-01T00:00:00.000Z\n[1,"x"]\n{"b":null}\n');
    await expect(vc.range(0, 1).saveAsTextFile("out")).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  });

  test("object files round-trip every value", async () => {
    const vc = new LocalContext();
    const rows = [
      undefined,
      null,
      Number.NaN,
      -0,
      1n,
      "é",
      new Date(5),
      [1, [2]],
      { a: new Map([[1, new Set([2])]]) },
      new Uint8Array([1, 2]),
    ];
    await vc.parallelize(rows, 3).saveAsObjectFile("objects");
    expect(await vc.objectFile("objects").collect()).toEqual(rows);
    const damaged = vc.store.files.get("objects/part-00001") as Uint8Array;
    damaged[damaged.byteLength - 9] = damaged[damaged.byteLength - 9]! ^ 1;
    await expect(vc.objectFile("objects").count()).rejects.toMatchObject({ code: "FILE_DAMAGED" });
    vc.store.putText("objects/part-00001", "no such thing");
    await expect(vc.objectFile("objects").count()).rejects.toMatchObject({ code: "FILE_DAMAGED" });
  });

  test("files are closed, however few of their rows are read", async () => {
    const vc = new LocalContext();
    vc.store.putText("in/a", "line\n".repeat(50));
    const lines = vc.textFile("in");
    await lines.saveAsObjectFile("objects");
    const head = (rows: Iterator<unknown>) => [rows.next().value as string];
    const readers: (() => Promise<unknown>)[] = [
      () => lines.take(1),
      () => lines.mapPartitions(head).collect(),
      () => lines.sliding(2).take(1),
      () => lines.pipe("cat").take(1),
      () => lines.zip(lines).take(1),
      () => vc.objectFile("objects").take(1),
    ];
    for (const read of readers) {
      await read();
      expect(vc.store.openReads, String(read)).toBe(0);
    }
  });

  test("whole files and records", async () => {
    const vc = new LocalContext();
    vc.store.putText("in/a", "\ufeffone\ntwo");
    vc.store.putText("in/b", "");
    expect(await vc.wholeTextFiles("in").collect()).toEqual([
      ["in/a", "one\ntwo"],
      ["in/b", ""],
    ]);
    expect((await vc.binaryFiles("in").collect()).map(([path, bytes]) => [path, bytes.byteLength])).toEqual([
      ["in/a", 10],
      ["in/b", 0],
    ]);
    vc.store.files.set(
      "records",
      Uint8Array.from({ length: 30 }, (_, index) => index),
    );
    for (const minPartitions of [1, 2, 4, 7]) {
      const records = await vc.binaryRecords("records", 5, minPartitions).collect();
      expect(records.map((bytes) => bytes[0])).toEqual([0, 5, 10, 15, 20, 25]);
    }
    await expect(vc.binaryRecords("records", 4, 2).collect()).rejects.toMatchObject({ code: "FILE_DAMAGED" });
    await expect(vc.wholeTextFiles("nowhere").collect()).rejects.toMatchObject({ code: "FILE_NOT_FOUND" });
  });
});
