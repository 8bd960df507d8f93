/** A function may modify the row that it is given. The fuzzer combines the operators; these are whole tasks and the libraries. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { tableFromArrays } from "apache-arrow";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Accumulator, HashPartitioner, type RDD, VolleyContext } from "volley";
import { Graph } from "volley/graph";
import { mapReduce } from "volley/mapreduce";
import { nearestNeighborsJoin } from "volley/ml";
import { SqlSession } from "volley/sql";
import { asPrinted, expectRefusal } from "../../kit/warnings.ts";

let vc: VolleyContext;
const warnings: string[] = [];
const checkpoints = mkdtempSync(join(tmpdir(), "checkpoints-"));

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
  vc.setCheckpointDir(checkpoints);
  vc.addListener({
    onEvent: (event) => void (event.kind === "log" && event.level === "warn" && warnings.push(asPrinted(event))),
  });
});
afterAll(async () => {
  await vc.stop();
  rmSync(checkpoints, { recursive: true });
});

const LAYOUTS = [1, 3].flatMap((partitions) => [false, true].map((isCached) => ({ partitions, isCached })));

describe.each(LAYOUTS)("with $partitions partitions and cache: $isCached", ({ partitions, isCached }) => {
  const stored = <T>(rdd: RDD<T>) => (isCached ? rdd.cache() : rdd);

  it("counts each flight for both of its airports", async () => {
    const codes = ["AMS", "BER", "CDG", "DUB"];
    const flights = Array.from({ length: 400 }, (_, id) => ({
      id,
      from: codes[id % 4] as string,
      to: codes[(id * id + 1) % 3] as string,
      minutes: id % 10 === 0 ? -1 : id,
    }));
    const expected = codes.map((code) => {
      const own = flights.flatMap((f) => [f.from, f.to].filter((at) => at === code && f.minutes >= 0).map(() => f));
      return [code, { flights: own.length, minutes: own.reduce((sum, f) => sum + f.minutes, 0) }] as const;
    });

    const dropped = vc.longAccumulator();
    const airports = vc.parallelize(codes, partitions).map((code): [string, { code: string }] => [code, { code }]);
    const joined = vc
      .parallelize(flights, partitions)
      .filter((flight) => {
        if (flight.minutes < 0) dropped.add(1);
        return flight.minutes >= 0;
      })
      .sortBy((flight) => flight.id)
      .keyBy((flight) => flight.from)
      .join(airports);
    const labelled = stored(joined).map(([, [flight, airport]]) => Object.assign(airport, flight));
    const shares = labelled.flatMap(({ code, to, minutes }) => {
      const share = { flights: 1, minutes };
      return [code, to].map((at): [string, typeof share] => [at, share]);
    });
    const totals = stored(shares).reduceByKey((a, b) => {
      a.flights += b.flights;
      a.minutes += b.minutes;
      return a;
    });
    expect(await totals.sortByKey().collect()).toEqual(expected);
    expect(dropped.value).toBe(40);
  });

  it("copies instances of a class with private fields", async () => {
    class Stock {
      #left = 10;
      take(): number {
        return --this.#left;
      }
    }
    const stock = vc.range(0, 1).map((): [number, Stock] => [0, new Stock()]);
    const joined = vc
      .range(0, 6, 1, partitions)
      .keyBy(() => 0)
      .join(stock);
    expect(
      await stored(joined)
        .map(([, [, own]]) => own.take())
        .collect(),
    ).toEqual(Array(6).fill(9));
  });

  it("starts each reducer from its own copy of a captured value", async () => {
    const one = { n: 1 };
    const pairs = stored(vc.range(0, 12, 1, partitions).map((i): [number, typeof one] => [i % 2, one]));
    const add = (a: typeof one, b: typeof one) => Object.assign(a, { n: a.n + b.n });
    expect(await pairs.reduceByKey(add).values().collect()).toEqual([{ n: 6 }, { n: 6 }]);
    expect([...(await pairs.reduceByKeyLocally(add)).values()]).toEqual([{ n: 6 }, { n: 6 }]);
    expect(await pairs.values().reduce(add)).toEqual({ n: 12 });
    expect(await pairs.values().treeReduce(add)).toEqual({ n: 12 });
  });

  it.each<[string, (rdd: RDD<number>) => Promise<unknown>]>([
    ["sortBy", (rdd) => rdd.sortBy((n) => -n).collect()],
    ["zipWithIndex", (rdd) => rdd.zipWithIndex().collect()],
    ["sliding", (rdd) => rdd.sliding(3).collect()],
    [
      "a union of two filters",
      (rdd) =>
        rdd
          .filter((n) => n < 7)
          .union(rdd.filter((n) => n >= 7))
          .count(),
    ],
    [
      "a sorted union",
      (rdd) =>
        rdd
          .union(rdd)
          .sortBy((n) => n)
          .collect(),
    ],
    [
      "a join with itself",
      (rdd) =>
        rdd
          .keyBy((n) => n)
          .join(rdd.keyBy((n) => n + 1))
          .count(),
    ],
    ["zip", (rdd) => rdd.zip(rdd).count()],
    ["cartesian", (rdd) => rdd.cartesian(vc.range(0, 4, 1, 4)).count()],
    [
      "a checkpoint",
      (rdd) => {
        const twice = rdd.union(rdd);
        twice.checkpoint();
        return twice.map(String).count();
      },
    ],
    ["histogram", (rdd) => rdd.histogram(4)],
    ["takeSample", (rdd) => rdd.takeSample(false, 5, 1)],
    [
      "a sort after a shuffle",
      (rdd) =>
        rdd
          .repartition(2)
          .sortBy((n) => n)
          .zipWithIndex()
          .count(),
    ],
  ])("an accumulator counts each row once in %s", async (_, action) => {
    const seen = vc.longAccumulator();
    await action(stored(vc.range(0, 100, 1, partitions).filter(() => seen.add(1) === undefined)));
    expect(seen.value).toBe(100);
  });

  it("counts the uses of a repeated RDD apart from the RDD, and again in the next action", async () => {
    const seen = vc.collectionAccumulator<string>();
    const note = (rdd: RDD<number>, name: string) => rdd.filter((n) => seen.add(`${name}${n}`) === undefined);
    const first = note(stored(vc.range(0, 3, 1, partitions)), "a");
    const both = note(first, "b").union(note(first, "c"));
    const all = note(both, "d").union(both);
    const expected = [..."abcdd"].flatMap((name) => [0, 1, 2].map((n) => `${name}${n}`)).sort();
    for (const action of [() => all.count(), () => all.coalesce(1).count()]) {
      seen.reset();
      expect(await action()).toBe(12);
      expect(seen.value.toSorted()).toEqual(expected);
    }
  });

  it("gives each vertex, message and triplet its own objects", async () => {
    const edges = vc.parallelize(
      [1, 2, 3].map((dstId) => ({ srcId: 0, dstId, attr: 1 })),
      partitions,
    );
    const graph = Graph.fromEdges(edges, { n: 0 });
    if (isCached) graph.cache();
    const raised = graph.mapVertices((_, attr) => ++attr.n);
    expect(await raised.vertices.values().collect()).toEqual([1, 1, 1, 1]);
    expect(await graph.triplets.map((t) => ++t.srcAttr.n).collect()).toEqual([1, 1, 1]);
    expect(
      await graph
        .mapTriplets((t) => ++t.srcAttr.n)
        .edges.map((e) => e.attr)
        .collect(),
    ).toEqual([1, 1, 1]);
    const counts = graph.aggregateMessages<number>((edge) => edge.sendToDst(++edge.srcAttr.n), Math.max);
    expect(await counts.values().collect()).toEqual([1, 1, 1]);
    const result = await graph.pregel({
      initialMsg: { n: 0 },
      vprog: (_id, _attr, message) => Object.assign(message, { n: message.n + 1 }),
      sendMsg(edge) {
        edge.sendToSrc(edge.srcAttr);
        edge.sendToDst(edge.srcAttr);
      },
      mergeMsg: (a, b) => Object.assign(a, { n: a.n + b.n }),
      maxIterations: 1,
    });
    expect(
      await result.vertices
        .sortByKey()
        .map(([, { n }]) => n)
        .collect(),
    ).toEqual([4, 2, 2, 2]);
  });
});

it("shares an object that flatMap emits twice until the next cache or shuffle", async () => {
  const twice = () => vc.parallelize([{ uses: 0 }], 1).flatMap((row) => [row, row]);
  const usesIn = (rows: RDD<{ uses: number }>) => rows.map((row) => ++row.uses).collect();
  expect(await usesIn(twice())).toEqual([1, 2]);
  expect(await usesIn(twice().cache())).toEqual([1, 1]);
  expect(await usesIn(twice().repartition(1))).toEqual([1, 1]);
});

it("gives each pair of a nearest-neighbor join its own rows", async () => {
  const points = vc.range(0, 3, 1, 1).map((x) => ({ at: [x, 1], uses: 0 }));
  const pairs = nearestNeighborsJoin(points, points, { inputCol: "at", k: 2 });
  expect(await pairs.map(({ datasetA }) => ++datasetA.uses).collect()).toEqual(Array(6).fill(1));
});

it("merges an accumulator for each partition of a repeated RDD, and not for each row", async () => {
  class Counter extends Accumulator<number> {
    total = 0;
    merges = 0;
    get value() {
      return this.total;
    }
    get isZero() {
      return this.total === 0;
    }
    add(n: number) {
      this.total += n;
    }
    increment() {
      this.total++;
      return this.value;
    }
    merge(other: Counter) {
      this.total += other.value;
      this.merges += other.merges + 1;
    }
    reset() {
      Object.assign(this, new Counter());
    }
    copy() {
      return Object.assign(new Counter(), this);
    }
  }
  const seen = vc.register(new Counter());
  const rows = vc.range(0, 1000, 1, 2).map(() => seen.increment() + seen.total++);
  await rows.union(rows).foreach(() => seen.add(10));
  expect([seen.value, seen.merges]).toEqual([22_000, 6]);
});

it("gives its own rows to each of the many uses of an input", async () => {
  let rdd = vc.parallelize<[string, { n: number }]>([["a", { n: 0 }]], 1).partitionBy(new HashPartitioner(1));
  for (let round = 0; round < 9; round++)
    rdd = rdd
      .cogroup(rdd)
      .mapValues(([[a], [b]]) => Object.assign(a as { n: number }, { n: ++(b as { n: number }).n }));
  expect(await rdd.values().collect()).toEqual([{ n: 9 }]);
});

it("counts an RDD that an action uses twice once, also for an accumulator inside a broadcast", async () => {
  const calls = vc.longAccumulator();
  const shared = vc.broadcast({ calls });
  const rows = vc.range(0, 5).map(() => shared.value.calls.add(1));
  expect([await rows.union(rows).count(), calls.value]).toEqual([10, 5]);
});

it("counts a cache again after unpersist, and what follows a cache in every action", async () => {
  const [before, after] = [vc.longAccumulator(), vc.longAccumulator()];
  const cached = vc.range(0, 10, 1, 2).filter(() => before.add(1) === undefined);
  const rows = cached.cache().filter(() => after.add(1) === undefined);
  await rows.count();
  await rows.count();
  expect([before.value, after.value]).toEqual([10, 20]);
  await cached.unpersist();
  await cached.cache().count();
  expect(before.value).toBe(20);
});

it("keeps values as they were at the call of fromArrow and add", async () => {
  const ids = Int32Array.of(1, 2);
  const rdd = vc.fromArrow<{ ids: number }>(tableFromArrays({ ids }), 1);
  ids.fill(0);
  const seen = vc.collectionAccumulator<{ ids: number }>();
  await rdd.foreach((row) => {
    seen.add(row);
    row.ids = -1;
  });
  expect(seen.value).toEqual([{ ids: 1 }, { ids: 2 }]);
});

it("lets the combiner and the reducer of MapReduce modify values", async () => {
  type Count = { n: number };
  const sum = (key: string, values: Iterable<Count>): [string, Count][] => [
    [key, [...values].reduce((a, b) => Object.assign(a, { n: a.n + b.n }))],
  ];
  const mapper = (_: number, one: Count) => ["a", "b", "a", "b"].map((key): [string, Count] => [key, one]);
  const input: [number, Count][] = [[0, { n: 1 }]];
  for (const job of [mapReduce({ mapper, reducer: sum }), mapReduce({ mapper, combiner: sum, reducer: sum })]) {
    expect(Object.fromEntries(job.dryRun(input).rows)).toEqual({ a: { n: 2 }, b: { n: 2 } });
    expect(Object.fromEntries((await job.collect(vc.parallelize(input))).rows)).toEqual({ a: { n: 2 }, b: { n: 2 } });
  }
  expect(input).toEqual([[0, { n: 1 }]]);
});

it("orders numbers and bigints by value", async () => {
  const sorted = [-Infinity, -(2n ** 60n), -1, 0, 0n, 1.5, 2n, 2 ** 53, 2n ** 53n + 1n, Infinity, Number.NaN];
  const rdd = vc.parallelize(sorted.toReversed(), 3);
  expect(await rdd.sortBy((n) => n).collect()).toEqual(sorted);
  expect(await rdd.sortBy((n) => ["a", { n }]).collect()).toEqual(sorted);
  expect(await rdd.takeOrdered(2)).toEqual(sorted.slice(0, 2));
});

describe("habits from arrays", () => {
  const warningsOf = async (action: () => Promise<unknown>) => {
    warnings.length = 0;
    await action();
    return warnings.join("\n");
  };

  it.each([null, undefined])("min and max refuse %s", async (missing) => {
    const rdd = vc.parallelize([1, missing, 2], 3);
    await expect(rdd.min()).rejects.toMatchObject({ code: "NOT_A_NUMBER" });
    await expect(rdd.max()).rejects.toMatchObject({ code: "NOT_A_NUMBER" });
  });

  it("refuses a function that cannot merge two results, and no other", async () => {
    const numbers = vc.range(0, 6, 1, 2);
    const pairs = numbers.keyBy((n) => n % 2);
    const code = "MERGE_DEPENDS_ON_PARTITIONS";
    await expectRefusal(
      code,
      numbers.fold(0, (sum, n) => sum + n * n),
      "Use aggregate(",
    );
    await expectRefusal(code, (async () => pairs.reduceByKey((n) => n + 1).count())(), "aggregateByKey(");
    await expectRefusal(code, (async () => pairs.foldByKey(0, (n, _) => n + 1).count())(), "aggregateByKey(");
    expect(await warningsOf(() => pairs.foldByKey(0, (sum, n) => sum + n).count())).toBe("");
    const totals = pairs.mapValues((n) => ({ n }));
    const addSquare = (total: { n: number }, value: { n: number }) => {
      total.n += value.n ** 2;
      return total;
    };
    await expectRefusal(code, totals.foldByKey({ n: 0 }, addSquare).count(), "aggregateByKey(zero");
    expect(await warningsOf(() => numbers.fold(-Infinity, Math.max))).toBe("");
    expect(await warningsOf(() => pairs.reduceByKey((first) => first).count())).toBe("");
    expect(await warningsOf(() => pairs.reduceByKey((a, b) => a + b + 1).count())).toBe("");
  });

  it.each<[string, (values: Iterable<number>) => number]>([
    ["has no length", (values) => (values as number[]).length],
    ["can be read only once", (values) => Math.max(...values) - Math.min(...values)],
  ])("the iterator of a reducer %s", (problem, summarize) => {
    const job = mapReduce({
      mapper: (key: number, value: number) => [[key, value]],
      reducer: (key, values) => [[key, summarize(values)]],
    });
    expect(() => job.dryRun([[0, 1]])).toThrow(problem);
  });

  it("refuses a sendMsg that returns its messages", async () => {
    const graph = Graph.fromEdges(vc.parallelize([{ srcId: 0, dstId: 1, attr: 1 }]), 0);
    const messages = graph.aggregateMessages<number>((edge) => [[edge.dstId, 1]], Math.max);
    await expect(messages.collect()).rejects.toThrow("sendToDst");
  });
});

describe("what is not part of a row", () => {
  it("keeps the identity of captured constants and of the entries of a broadcast", async () => {
    const plans = { gold: { name: "gold" } };
    const shops = vc.broadcast(new Map([["a", { name: "a" }]]));
    const rows = vc.range(0, 4, 1, 2).map((id) => ({ id, plan: plans.gold, shop: shops.value.get("a") }));
    const marked = rows
      .cartesian(vc.range(0, 1, 1, 1))
      .map(([row]) => Object.assign(row, { isSame: row.plan === plans.gold && row.shop === shops.value.get("a") }));
    expect(await marked.map(({ isSame }) => isSame).collect()).toEqual([true, true, true, true]);
  });

  it("copies the rows that a sliding window takes from the next partition", async () => {
    const rows = vc.range(0, 4, 1, 2).map(() => ({ uses: 0 }));
    expect(
      await rows
        .sliding(3)
        .flatMap((window) => window.map((row) => ++row.uses))
        .collect(),
    ).toEqual([1, 1, 1, 1, 1, 1]);
  });

  it("keeps an object together with its closures", async () => {
    const carts = vc.range(0, 1).flatMap(() => {
      const items: string[] = [];
      return [{ items, add: (item: string) => items.push(item) }];
    });
    expect(await carts.map((cart) => cart.add("tea") && cart.items).collect()).toEqual([["tea"]]);
  });
});

it("does not count the rows from which createDataFrame infers its columns", async () => {
  const counted = vc.longAccumulator();
  const rows = vc.range(0, 100, 1, 4).map((id) => {
    counted.add(1);
    return { id };
  });
  await (await SqlSession.create(vc)).createDataFrame(rows).collect();
  expect(counted.value).toBe(100);
});
