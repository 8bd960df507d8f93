/** Boundary arguments and degenerate RDDs: which calls are rejected, and what the others return. */

import { HashPartitioner, type RDD, StorageLevel, type VolleyContext } from "volley";
import { area } from "../kit/area.ts";
import type { Toolbox } from "../kit/toolbox.ts";

export const { programs, program } = area("limits");

type Pair = [number, number];
const plus = (a: number, b: number) => a + b;

/**
 * Calls on numbers or number pairs in 3 partitions, to check which are rejected. `r` and `p` are the same on both
 * sides.
 */
const CALLS: readonly (readonly [
  scala: string,
  volley: (r: RDD<number>, p: RDD<Pair>, vc: VolleyContext, t: Toolbox) => unknown,
])[] = [
  [`sc.parallelize(Seq(1), 0).count()`, (_r, _p, vc) => vc.parallelize([1], 0).count()],
  [`sc.parallelize(Seq(1), -1).count()`, (_r, _p, vc) => vc.parallelize([1], -1).count()],
  [`sc.range(0, 5, 0).count()`, (_r, _p, vc) => vc.range(0, 5, 0).count()],
  [`sc.range(0, 5, 1, 0).count()`, (_r, _p, vc) => vc.range(0, 5, 1, 0).count()],
  [`r.sample(false, -0.5).count()`, (r) => r.sample(false, -0.5).count()],
  [`r.sample(true, -0.5).count()`, (r) => r.sample(true, -0.5).count()],
  [`r.sample(false, 0).count()`, (r) => r.sample(false, 0).count()],
  [`r.takeSample(false, 0)`, (r) => r.takeSample(false, 0)],
  [`r.randomSplit(Array(0.5, -0.1))`, (r) => r.randomSplit([0.5, -0.1])],
  [`r.randomSplit(Array(1.0)).head.count()`, (r) => r.randomSplit([1])[0]?.count()],
  [`r.coalesce(0).count()`, (r) => r.coalesce(0).count()],
  [`r.coalesce(-1).count()`, (r) => r.coalesce(-1).count()],
  [`r.repartition(0).count()`, (r) => r.repartition(0).count()],
  [`r.sliding(0).count()`, (r) => r.sliding(0).count()],
  [`r.sliding(1, 0).count()`, (r) => r.sliding(1, 0).count()],
  [`r.sliding(1).count()`, (r) => r.sliding(1).count()],
  [`r.treeReduce(_ + _, 0)`, (r) => r.treeReduce(plus, 0)],
  [`r.treeAggregate(0)(_ + _, _ + _, 0)`, (r) => r.treeAggregate(0, plus, plus, 0)],
  [`r.map(_.toDouble).histogram(0)`, (r) => r.histogram(0)],
  [`r.map(_.toDouble).histogram(Array(1.0))`, (r) => r.histogram([1])],
  [`r.map(_.toDouble).histogram(Array.empty[Double])`, (r) => r.histogram([])],
  [`r.take(0)`, (r) => r.take(0)],
  [`r.top(0)`, (r) => r.top(0)],
  [
    `r.persist(StorageLevel.NONE).count()`,
    (r) =>
      r
        .map((x) => x)
        .persist(StorageLevel.NONE)
        .count(),
  ],
  [`r.map(x => x).unpersist()`, (r) => r.map((x) => x).unpersist()],
  [`r.pipe("no-such-command-here").count()`, (r) => r.pipe("no-such-command-here").count()],
  [`p.cogroup(p, -1).count()`, (_r, p) => p.cogroup(p, -1).count()],
  [`p.sampleByKey(false, Map.empty[Int, Double]).count()`, (_r, p) => p.sampleByKey(false, new Map()).count()],
  [`p.lookup(99)`, (_r, p) => p.lookup(99)],
  [`p.filterByRange(5, 1).count()`, (_r, p) => p.filterByRange(5, 1).count()],
  [`sc.textFile(t.path("none")).count()`, (_r, _p, vc, t) => vc.textFile(t.path("none")).count()],
  [`sc.textFile(t.path("none*")).count()`, (_r, _p, vc, t) => vc.textFile(t.path("none*")).count()],
  [`sc.wholeTextFiles(t.path("none")).count()`, (_r, _p, vc, t) => vc.wholeTextFiles(t.path("none")).count()],
  [`sc.objectFile[Int](t.path("none")).count()`, (_r, _p, vc, t) => vc.objectFile(t.path("none")).count()],
  [
    `sc.binaryRecords(t.file("b", "abcd"), 0).count()`,
    (_r, _p, vc, t) => vc.binaryRecords(t.file("b", "abcd"), 0).count(),
  ],
  [
    `sc.binaryRecords(t.file("b", "abcd"), 2).count()`,
    (_r, _p, vc, t) => vc.binaryRecords(t.file("b", "abcd"), 2).count(),
  ],
];

for (const [scala, volley] of CALLS) {
  program(
    `refused or not: ${scala}`,
    `val r = sc.parallelize(0 until 7, 3); val p = r.map(x => (x % 3, x)); t.fails(${scala})`,
    (vc, t) => {
      const r = vc.range(0, 7, 1, 3);
      return t.fails(() =>
        volley(
          r,
          r.map((x): Pair => [x % 3, x]),
          vc,
          t,
        ),
      );
    },
  );
}

program(
  "tree aggregations with a zero that counts, of every depth",
  `for (n <- Seq(1, 2, 5, 9, 16, 30); d <- 1 to 4) yield { val r = sc.parallelize(0 until 40, n); (r.treeAggregate(1)(_ + _, _ + _, d), r.treeReduce(_ + _, d)) }`,
  async (vc) => {
    const found: Pair[] = [];
    for (const n of [1, 2, 5, 9, 16, 30]) {
      for (const d of [1, 2, 3, 4]) {
        const r = vc.range(0, 40, 1, n);
        found.push([await r.treeAggregate(1, plus, plus, d), await r.treeReduce(plus, d)]);
      }
    }
    return found;
  },
);

program(
  "a hundred partitions to fewer",
  `Seq(1, 7, 10, 33, 51, 99, 100, 101).map(n => sc.parallelize(0 until 100, 100).coalesce(n).glom().map(_.toSeq.size).collect().toSeq)`,
  (vc) =>
    Promise.all(
      [1, 7, 10, 33, 51, 99, 100, 101].map((n) =>
        vc
          .range(0, 100, 1, 100)
          .coalesce(n)
          .glom()
          .map((rows) => rows.length)
          .collect(),
      ),
    ),
);

/** Applies every transformation to the empty RDD and to an RDD without rows. */
for (const [what, scalaEmpty, empty] of [
  ["without partitions", `sc.emptyRDD[Int]`, (vc: VolleyContext) => vc.emptyRDD<number>()],
  ["without rows", `sc.parallelize(Seq.empty[Int], 3)`, (vc: VolleyContext) => vc.parallelize<number>([], 3)],
] as const) {
  program(
    `partitions and rows of what comes of an RDD ${what}`,
    `val e = ${scalaEmpty}; val p = e.map(x => (x, x)); val r = sc.parallelize(0 until 4, 2); val q = r.map(x => (x, x))
     Seq[RDD[_]](e, e.map(x => x), e.distinct(), e.distinct(2), e.union(e), e.union(r), r.union(e), e.coalesce(2), e.repartition(2), e.sortBy(x => x), e.sortBy(x => x, true, 2), e.zipWithIndex(), e.glom(), e.sample(false, 0.5), e.cartesian(e), e.zip(e), e.groupBy(x => x), e.subtract(r), r.subtract(e), e.intersection(r), r.intersection(e), e.sliding(2), e.pipe("cat"), e.mapPartitions(_ => Iterator(1)),
       p.reduceByKey(_ + _), p.groupByKey(), p.sortByKey(), p.join(q), q.join(p), q.leftOuterJoin(p), p.rightOuterJoin(q), p.fullOuterJoin(q), p.cogroup(p), q.subtractByKey(p), p.partitionBy(new HashPartitioner(2)), p.foldByKey(0)(_ + _)).map(x => (x.getNumPartitions, x.count(), t.partitionerOf(x)))`,
    async (vc, t) => {
      const e = empty(vc);
      const p = e.map((x): Pair => [x, x]);
      const r = vc.range(0, 4, 1, 2);
      const q = r.map((x): Pair => [x, x]);
      const all: RDD<unknown>[] = [
        e,
        e.map((x) => x),
        e.distinct(),
        e.distinct(2),
        e.union(e),
        e.union(r),
        r.union(e),
        e.coalesce(2),
        e.repartition(2),
        e.sortBy((x) => x),
        e.sortBy((x) => x, { numPartitions: 2 }),
        e.zipWithIndex(),
        e.glom(),
        e.sample(false, 0.5),
        e.cartesian(e),
        e.zip(e),
        e.groupBy((x) => x),
        e.subtract(r),
        r.subtract(e),
        e.intersection(r),
        r.intersection(e),
        e.sliding(2),
        e.pipe("cat"),
        e.mapPartitions(() => [1]),
        p.reduceByKey(plus),
        p.groupByKey(),
        p.sortByKey(),
        p.join(q),
        q.join(p),
        q.leftOuterJoin(p),
        p.rightOuterJoin(q),
        p.fullOuterJoin(q),
        p.cogroup(p),
        q.subtractByKey(p),
        p.partitionBy(new HashPartitioner(2)),
        p.foldByKey(0, plus),
      ];
      const found: unknown[] = [];
      for (const x of all) found.push([await x.getNumPartitions(), await x.count(), t.partitionerOf(x)]);
      return found;
    },
  );
  // `stats` of no partitions at all is an error in Spark, and empty here: docs/internals/decisions/0015.
  if (what === "without partitions") continue;
  program(
    `actions on an RDD ${what}`,
    `val e = ${scalaEmpty}; val d = e.map(_.toDouble); val p = e.map(x => (x, x))
     Seq[Any](e.collect().toSeq, e.count(), t.fails(e.first()), e.take(2).toSeq, e.top(2).toSeq, e.takeOrdered(2).toSeq, e.takeSample(false, 2).toSeq, t.fails(e.reduce(_ + _)), t.fails(e.treeReduce(_ + _)), t.fails(e.max()), t.fails(e.min()), e.fold(3)(_ + _), e.aggregate(3)(_ + _, _ + _), e.treeAggregate(3)(_ + _, _ + _), e.isEmpty(), e.countByValue(), e.countApproxDistinct(), e.toLocalIterator.toSeq, d.sum(), d.mean(), d.variance(), d.stdev(), d.sampleVariance(), d.stats().count, d.stats().max, t.fails(d.histogram(2)), d.histogram(Array(0.0, 1.0)).toSeq, p.countByKey(), p.collectAsMap(), p.lookup(1), p.reduceByKeyLocally(_ + _), e.countApprox(10000).getFinalValue().mean)`,
    async (vc, t) => {
      const e = empty(vc);
      const p = e.map((x): Pair => [x, x]);
      const { count, max } = await e.stats();
      return [
        await e.collect(),
        await e.count(),
        await t.fails(() => e.first()),
        await e.take(2),
        await e.top(2),
        await e.takeOrdered(2),
        await e.takeSample(false, 2),
        await t.fails(() => e.reduce(plus)),
        await t.fails(() => e.treeReduce(plus)),
        await t.fails(() => e.max()),
        await t.fails(() => e.min()),
        await e.fold(3, plus),
        await e.aggregate(3, plus, plus),
        await e.treeAggregate(3, plus, plus),
        await e.isEmpty(),
        await e.countByValue(),
        await e.countApproxDistinct(),
        await e
          .toLocalIterator()
          .next()
          .then(({ done }) => (done ? [] : ["a row"])),
        await e.sum(),
        await e.mean(),
        await e.variance(),
        await e.stdev(),
        await e.sampleVariance(),
        count,
        max,
        await t.fails(() => e.histogram(2)),
        await e.histogram([0, 1]),
        await p.countByKey(),
        await p.collectAsMap(),
        await p.lookup(1),
        await p.reduceByKeyLocally(plus),
        (await (await e.countApprox(10_000)).final()).mean,
      ];
    },
  );
}
