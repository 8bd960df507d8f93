/** Row placement, partitioners and lineage after each operator. */

import { HashPartitioner, RangePartitioner } from "volley";
import { area } from "../kit/area.ts";

export const { programs, program } = area("layout");

type Pair = [number, number];

const WORDS = ["pear", "fig", "apple", "kiwi", "plum", "date", "lime", "nut", "grape", "melon", "bean", "corn"];
const SCALA_WORDS = `Seq(${WORDS.map((word) => JSON.stringify(word)).join(", ")})`;

for (const n of [1, 2, 3, 5]) {
  program(
    `equal keys of a sort stay in their order, ${n} partitions`,
    `val r = sc.parallelize(${SCALA_WORDS}, ${n}); Seq(r.sortBy(_.length), r.sortBy(_.length, false), r.sortBy(_.length, true, 1), r.sortBy(_.length, false, 1), r.sortBy(_.length, true, 2), r.sortBy(_.length, false, 7)).map(x => x.glom().collect().toSeq.map(_.toSeq))`,
    async (vc) => {
      const r = vc.parallelize(WORDS, n);
      const l = (a: string) => a.length;
      return Promise.all(
        [
          r.sortBy(l),
          r.sortBy(l, { ascending: false }),
          r.sortBy(l, { numPartitions: 1 }),
          r.sortBy(l, { ascending: false, numPartitions: 1 }),
          r.sortBy(l, { numPartitions: 2 }),
          r.sortBy(l, { ascending: false, numPartitions: 7 }),
        ].map((x) => x.glom().collect()),
      );
    },
  );
}

for (const [rows, from, to] of [
  [10, 1, 3],
  [10, 4, 3],
  [7, 2, 5],
  [100, 4, 7],
  [3, 3, 3],
  [20, 10, 4],
  [5, 1, 8],
  [50, 3, 2],
] as const) {
  program(
    `repartition of ${rows} rows from ${from} partitions to ${to}`,
    `val r = sc.parallelize(0 until ${rows}, ${from}); Seq(r.repartition(${to}).glom().collect(), r.coalesce(${to}, true).glom().collect())`,
    async (vc) => {
      const r = vc.range(0, rows, 1, from);
      return [await r.repartition(to).glom().collect(), await r.coalesce(to, true).glom().collect()];
    },
  );
}

program(
  "partitioner and number of partitions after each operator",
  `val a = sc.parallelize((1 to 6).map(x => (x, x)), 3); val p = a.partitionBy(new HashPartitioner(2)); val q = p.mapValues(_ + 1)
   Seq[RDD[_]](p.union(q), p.union(a), p.cartesian(a), p.zip(q), p.join(q), p.leftOuterJoin(a), p.rightOuterJoin(a), p.fullOuterJoin(a), p.cogroup(a), p.distinct(), p.distinct(2), p.distinct(3), p.coalesce(2), p.coalesce(1), p.repartition(2), p.sortByKey(), p.sortBy(_._1), p.subtract(a), p.subtract(q), p.subtractByKey(a), a.subtractByKey(p), p.intersection(a), p.intersection(q), p.zipWithIndex(), p.glom(), p.sample(false, 0.5), p.zipPartitions(q)((x, y) => x), p.zipPartitions(q, true)((x, y) => x), p.groupBy(_._1), p.keyBy(_._1), p.cache(), p.randomSplit(Array(1.0, 1.0))(0), p.sampleByKey(false, Map(1 -> 1.0, 2 -> 1.0, 3 -> 1.0, 4 -> 1.0, 5 -> 1.0, 6 -> 1.0)), p.filterByRange(1, 3), p.combineByKey((x: Int) => x, (x: Int, y: Int) => x, (x: Int, y: Int) => x), p.foldByKey(0)(_ + _), p.aggregateByKey(0)(_ + _, _ + _), p.countApproxDistinctByKey(), p.flatMapValues(x => Seq(x)), p.zipWithUniqueId(), p.mapPartitions(x => x), p.sliding(2), p.pipe("cat"), p.repartitionAndSortWithinPartitions(new HashPartitioner(2)), p.partitionBy(new HashPartitioner(2)), p.partitionBy(new HashPartitioner(3)), p.groupWith(q), p.union(sc.emptyRDD[(Int, Int)]), p.union(p.filter(_ => false))).map(r => (t.partitionerOf(r), r.getNumPartitions))`,
  (vc, t) => {
    const a = vc.range(1, 7, 1, 3).map((x): Pair => [x, x]);
    const p = a.partitionBy(new HashPartitioner(2));
    const q = p.mapValues((x) => x + 1);
    const plus = (x: number, y: number) => x + y;
    const m = new Map([1, 2, 3, 4, 5, 6].map((x): Pair => [x, 1]));
    return Promise.all(
      [
        p.union(q),
        p.union(a),
        p.cartesian(a),
        p.zip(q),
        p.join(q),
        p.leftOuterJoin(a),
        p.rightOuterJoin(a),
        p.fullOuterJoin(a),
        p.cogroup(a),
        p.distinct(),
        p.distinct(2),
        p.distinct(3),
        p.coalesce(2),
        p.coalesce(1),
        p.repartition(2),
        p.sortByKey(),
        p.sortBy(([k]) => k),
        p.subtract(a),
        p.subtract(q),
        p.subtractByKey(a),
        a.subtractByKey(p),
        p.intersection(a),
        p.intersection(q),
        p.zipWithIndex(),
        p.glom(),
        p.sample(false, 0.5),
        p.zipPartitions(q, (x, _y) => x),
        p.mapPartitions((x) => x, true),
        p.groupBy(([k]) => k),
        p.keyBy(([k]) => k),
        p.cache(),
        p.randomSplit([1, 1])[0]!,
        p.sampleByKey(false, m),
        p.filterByRange(1, 3),
        p.combineByKey(
          (x) => x,
          (x) => x,
          (x) => x,
        ),
        p.foldByKey(0, plus),
        p.aggregateByKey(0, plus, plus),
        p.countApproxDistinctByKey(),
        p.flatMapValues((x) => [x]),
        p.zipWithUniqueId(),
        p.mapPartitions((x) => x),
        p.sliding(2),
        p.pipe("cat"),
        p.repartitionAndSortWithinPartitions(new HashPartitioner(2)),
        p.partitionBy(new HashPartitioner(2)),
        p.partitionBy(new HashPartitioner(3)),
        p.groupWith(q),
        p.union(vc.emptyRDD<Pair>()),
        p.union(p.filter(() => false)),
      ].map(async (r) => [t.partitionerOf(r), await r.getNumPartitions()]),
    );
  },
);

program(
  "toDebugString of a named, cached RDD",
  `val r = sc.parallelize(1 to 10, 4).setName("src").cache(); r.count(); val m = r.map(x => (x % 3, x)).reduceByKey(_ + _, 3); r.toDebugString.split("\\n").map(_.replaceAll("MemorySize.*", "").replaceAll(" at .*", "").replaceAll("\\\\[[0-9]+\\\\]", "")).toSeq`,
  async (vc) => {
    const r = vc.parallelize([1, 2, 3, 4, 5, 6, 7, 8, 9, 10], 4).setName("src").cache();
    await r.count();
    return (await r.toDebugString()).split("\n").map((l) =>
      l
        .replace(/MemorySize.*/, "")
        .replace(/ at .*/, "")
        .replace(/\[[0-9]+\]/, ""),
    );
  },
);

program(
  "toDebugString of joins: sides that are shuffled for them are no RDDs",
  `val r = sc.parallelize(1 to 10, 4).keyBy(_ % 3); val p = r.reduceByKey(_ + _, 3); Seq(r.join(r), p.join(r), p.join(p), r.cogroup(p, r), r.subtractByKey(p), r.subtract(r), r.distinct(), r.repartition(2)).map(x => (x.toDebugString.split("ShuffledRDD").length, x.toDebugString.split("CoGroupedRDD").length, x.toDebugString.split("[+]-").length))`,
  (vc) => {
    const r = vc.range(1, 11, 1, 4).keyBy((x) => x % 3);
    const p = r.reduceByKey((a, b) => a + b, 3);
    return Promise.all(
      [
        r.join(r),
        p.join(r),
        p.join(p),
        r.cogroup(p, r),
        r.subtractByKey(p),
        r.subtract(r),
        r.distinct(),
        r.repartition(2),
      ].map(async (x) => {
        const text = await x.toDebugString();
        return ["ShuffledRDD", "CoGroupedRDD", "+-"].map((part) => text.split(part).length);
      }),
    );
  },
);

program(
  "a checkpoint keeps partitions and partitioner, and cuts the lineage",
  `sc.setCheckpointDir(t.path("ck")); val r = sc.parallelize((1 to 10).map(x => (x % 3, x)), 4).partitionBy(new HashPartitioner(3)); r.checkpoint(); val before = (r.isCheckpointed, r.getCheckpointFile.isDefined, r.dependencies.size); r.count(); Seq[Any](before, r.isCheckpointed, r.getCheckpointFile.isDefined, r.dependencies.size, r.getNumPartitions, t.partitionerOf(r), r.collect().toSeq.sorted, r.toDebugString.contains("ReliableCheckpointRDD"), r.toDebugString.contains("ShuffledRDD"), r.reduceByKey(_ + _).collectAsMap(), t.partitionerOf(r.mapValues(_ + 1)))`,
  async (vc, t) => {
    vc.setCheckpointDir(t.path("ck"));
    const r = vc
      .range(1, 11, 1, 4)
      .map((x): Pair => [x % 3, x])
      .partitionBy(new HashPartitioner(3));
    r.checkpoint();
    const before = [r.isCheckpointed, r.getCheckpointFile() !== undefined, r.dependencies.length];
    await r.count();
    const s = await r.toDebugString();
    return [
      before,
      r.isCheckpointed,
      r.getCheckpointFile() !== undefined,
      r.dependencies.length,
      await r.getNumPartitions(),
      t.partitionerOf(r),
      (await r.collect()).sort((a, b) => a[0] - b[0] || a[1] - b[1]),
      s.includes("ReliableCheckpointRDD"),
      s.includes("ShuffledRDD"),
      await r.reduceByKey((a, b) => a + b).collectAsMap(),
      t.partitionerOf(r.mapValues((x) => x + 1)),
    ];
  },
);

program(
  "values of a key: in the order of the partitions",
  `val r = sc.parallelize(1 to 20, 4); Seq(r.groupBy(_ % 3).mapValues(_.toSeq).collectAsMap(), r.map(x => (x % 3, x)).groupByKey().mapValues(_.toSeq).collectAsMap(), r.map(x => (x % 3, x)).cogroup(r.map(x => (x % 2, x))).mapValues(x => (x._1.toSeq, x._2.toSeq)).collectAsMap(), r.map(x => (x % 3, x)).join(r.map(x => (x % 3, -x))).groupByKey().mapValues(_.toSeq).collectAsMap(), r.map(x => (x % 3, x.toString)).reduceByKey(_ + _).collectAsMap(), r.map(x => (x % 3, x.toString)).aggregateByKey("z")(_ + _, _ + "|" + _).collectAsMap())`,
  async (vc) => {
    const r = vc.range(1, 21, 1, 4);
    const m = r.map((x): Pair => [x % 3, x]);
    return [
      await r.groupBy((x) => x % 3).collectAsMap(),
      await m.groupByKey().collectAsMap(),
      await m.cogroup(r.map((x): Pair => [x % 2, x])).collectAsMap(),
      await m
        .join(r.map((x): Pair => [x % 3, -x]))
        .groupByKey()
        .collectAsMap(),
      await m
        .mapValues(String)
        .reduceByKey((a, b) => a + b)
        .collectAsMap(),
      await m
        .mapValues(String)
        .aggregateByKey(
          "z",
          (a, b) => a + b,
          (a, b) => a + "|" + b,
        )
        .collectAsMap(),
    ];
  },
);

program(
  "range partitioners with more partitions than keys",
  `val r = sc.parallelize(Seq(3, 3, 3, 1, 1, 2).map(x => (x, x)), 3); Seq(1, 2, 3, 4, 10).map(n => { val p = new RangePartitioner(n, r); (p.numPartitions, (0 to 4).map(p.getPartition(_)), r.partitionBy(p).glom().collect().toSeq.map(_.toSeq.sorted)) })`,
  async (vc) => {
    const r = vc.parallelize([3, 3, 3, 1, 1, 2], 3).map((x): Pair => [x, x]);
    const out = [];
    for (const n of [1, 2, 3, 4, 10]) {
      const p = new RangePartitioner(n, r);
      const g = await r.partitionBy(p).glom().collect();
      out.push([
        p.numPartitions,
        [0, 1, 2, 3, 4].map((k) => p.getPartition(k)),
        g.map((x) => x.sort((a, b) => a[0] - b[0])),
      ]);
    }
    return out;
  },
);
