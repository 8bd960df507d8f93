/**
 * Every form of a call: with and without optional arguments, with numbers and partitioners, and with one or many RDDs.
 */

import { HashPartitioner, type RDD, StorageLevel } from "volley";
import { area } from "../kit/area.ts";
import { ByModulo } from "../kit/partitioners.ts";

export const { programs, program } = area("forms");

type Pair = [number, number];
const plus = (a: number, b: number) => a + b;

program(
  "a number or a partitioner where one may be given",
  `val a = sc.parallelize((0 until 12).map(i => (i % 5, i)), 4); val b = sc.parallelize((0 until 8).map(i => (i % 3, -i)), 2); val h = new ByModulo(3)
   Seq[RDD[_]](a.reduceByKey(h, _ + _), a.groupByKey(h), a.foldByKey(0, h)(_ + _), a.aggregateByKey(0, h)(_ + _, _ + _), a.combineByKey((v: Int) => v, (x: Int, y: Int) => x + y, (x: Int, y: Int) => x + y, h), a.groupBy((r: (Int, Int)) => r._1, h), a.subtractByKey(b, h), a.subtractByKey(b, 6), a.join(b, h).mapValues(_._1), a.leftOuterJoin(b, 6).mapValues(_._1), a.rightOuterJoin(b, h).mapValues(_._2), a.cogroup(b, h).mapValues(x => (x._1.size, x._2.size)), a.cogroup(b, b, 6).mapValues(x => x._3.size), a.cogroup(b, b, b, h).mapValues(_._4.size), a.countApproxDistinctByKey(0.05, h), a.countApproxDistinctByKey(0.05, 6))
     .map(r => (t.partitionerOf(r), r.getNumPartitions, r.map { case (k, v) => k.toString }.collect().sorted.toSeq))`,
  (vc, t) => {
    const a = vc.range(0, 12, 1, 4).map((i): Pair => [i % 5, i]);
    const b = vc.range(0, 8, 1, 2).map((i): Pair => [i % 3, -i]);
    const h = new ByModulo(3);
    const all: RDD<readonly [number, unknown]>[] = [
      a.reduceByKey(plus, h),
      a.groupByKey(h),
      a.foldByKey(0, plus, h),
      a.aggregateByKey(0, plus, plus, h),
      a.combineByKey((v) => v, plus, plus, h),
      a.groupBy(([k]) => k, h),
      a.subtractByKey(b, h),
      a.subtractByKey(b, 6),
      a.join(b, h),
      a.leftOuterJoin(b, 6),
      a.rightOuterJoin(b, h),
      a.cogroup(b, h),
      a.cogroup(b, b, 6),
      a.cogroup(b, b, b, h),
      a.countApproxDistinctByKey(0.05, h),
      a.countApproxDistinctByKey(0.05, 6),
    ];
    return Promise.all(
      all.map(async (r) => [
        t.partitionerOf(r),
        await r.getNumPartitions(),
        (await r.map(([k]) => String(k)).collect()).sort(),
      ]),
    );
  },
);

program(
  "set operations with a number or a partitioner",
  `val a = sc.parallelize(Seq(1, 2, 2, 3, 4, 5), 3); val b = sc.parallelize(Seq(2, 3, 3, 9), 2); val h = new ByModulo(4)
   Seq(a.subtract(b), a.subtract(b, 5), a.subtract(b, h), a.intersection(b), a.intersection(b, 5), a.intersection(b, h), a.distinct(5), b.subtract(a), b.intersection(a)).map(r => (t.partitionerOf(r), r.getNumPartitions, r.collect().sorted.toSeq))`,
  (vc, t) => {
    const a = vc.parallelize([1, 2, 2, 3, 4, 5], 3);
    const b = vc.parallelize([2, 3, 3, 9], 2);
    const h = new ByModulo(4);
    return Promise.all(
      [
        a.subtract(b),
        a.subtract(b, 5),
        a.subtract(b, h),
        a.intersection(b),
        a.intersection(b, 5),
        a.intersection(b, h),
        a.distinct(5),
        b.subtract(a),
        b.intersection(a),
      ].map(async (r) => [t.partitionerOf(r), await r.getNumPartitions(), t.sorted(await r.collect())]),
    );
  },
);

program(
  "the user's partitioner decides where rows of a subtraction and an intersection are",
  `val a = sc.parallelize(Seq(5, 1, 2, 2, 3, 4, 7, 7), 3); val b = sc.parallelize(Seq(2, 3, 9), 2); val h = new ByModulo(3)
   Seq(a.subtract(b, h), a.intersection(b, h)).map(_.glom().collect().toSeq.map(_.toSeq.sorted))`,
  async (vc) => {
    const a = vc.parallelize([5, 1, 2, 2, 3, 4, 7, 7], 3);
    const b = vc.parallelize([2, 3, 9], 2);
    const h = new ByModulo(3);
    return Promise.all(
      [a.subtract(b, h), a.intersection(b, h)].map(async (r) =>
        (await r.glom().collect()).map((rows) => rows.sort((x, y) => x - y)),
      ),
    );
  },
);

program(
  "repartitionAndSortWithinPartitions of one partition is a sort",
  `sc.parallelize(Seq((3, "a"), (1, "b"), (3, "c"), (2, "d"), (1, "e")), 3).repartitionAndSortWithinPartitions(new HashPartitioner(1)).glom().collect()`,
  (vc) =>
    vc
      .parallelize<[number, string]>(
        [
          [3, "a"],
          [1, "b"],
          [3, "c"],
          [2, "d"],
          [1, "e"],
        ],
        3,
      )
      .repartitionAndSortWithinPartitions(new HashPartitioner(1))
      .glom()
      .collect(),
);

for (const parts of [1, 2, 5]) {
  program(
    `files of a glob to partitions, at least ${parts}`,
    `for (i <- 0 until 5) t.file(s"in/f$i", (0 until i * 3 + 1).map(j => s"line $i $j\\n").mkString)
     val (a, b, c) = (sc.textFile(t.path("in/*"), ${parts}), sc.wholeTextFiles(t.path("in/*"), ${parts}), sc.binaryFiles(t.path("in/*"), ${parts}))
     Seq(a.glom().collect().toSeq.map(_.toSeq), b.glom().collect().toSeq.map(_.toSeq.map(_._1.split("/").last)), c.glom().collect().toSeq.map(_.toSeq.map(_._1.split("/").last)))`,
    async (vc, t) => {
      for (let i = 0; i < 5; i++)
        t.file(`in/f${i}`, Array.from({ length: i * 3 + 1 }, (_, j) => `line ${i} ${j}\n`).join(""));
      const name = ([path]: readonly [string, unknown]) => path.split("/").at(-1);
      return [
        await vc.textFile(t.path("in/*"), parts).glom().collect(),
        await vc.wholeTextFiles(t.path("in/*"), parts).map(name).glom().collect(),
        await vc.binaryFiles(t.path("in/*"), parts).map(name).glom().collect(),
      ];
    },
  );
}

program(
  "default numbers of partitions of files",
  `for (i <- 0 until 3) t.file(s"in/f$i", "a\\nb\\nc\\n" * 10); Seq(sc.textFile(t.path("in")).getNumPartitions, sc.textFile(t.path("in/f0")).getNumPartitions, sc.wholeTextFiles(t.path("in")).getNumPartitions, sc.binaryFiles(t.path("in")).getNumPartitions)`,
  async (vc, t) => {
    for (let i = 0; i < 3; i++) t.file(`in/f${i}`, "a\nb\nc\n".repeat(10));
    return Promise.all([
      vc.textFile(t.path("in")).getNumPartitions(),
      vc.textFile(t.path("in/f0")).getNumPartitions(),
      vc.wholeTextFiles(t.path("in")).getNumPartitions(),
      vc.binaryFiles(t.path("in")).getNumPartitions(),
    ]);
  },
);

program(
  "binaryRecords over several partitions and files",
  `t.file("in/a", (0 until 40).map(_.toByte).toArray); t.file("in/b", (100 until 120).map(_.toByte).toArray); val r = sc.binaryRecords(t.path("in/*"), 4); Seq(r.count(), r.map(_(0).toInt).collect().toSeq)`,
  async (vc, t) => {
    t.file(
      "in/a",
      Uint8Array.from({ length: 40 }, (_, i) => i),
    );
    t.file(
      "in/b",
      Uint8Array.from({ length: 20 }, (_, i) => 100 + i),
    );
    const r = vc.binaryRecords(t.path("in/*"), 4);
    return [await r.count(), await r.map((bytes) => bytes[0]!).collect()];
  },
);

program(
  "a deflated text file",
  `t.file("a.deflate", t.deflate("one\\ntwo\\n")); val r = sc.textFile(t.path("a.deflate"), 4); Seq(r.collect().toSeq, r.getNumPartitions)`,
  async (vc, t) => {
    const r = vc.textFile(t.file("a.deflate", t.deflate("one\ntwo\n")), 4);
    return [await r.collect(), await r.getNumPartitions()];
  },
);

program(
  "zipPartitions: partitions of both sides, empty ones too",
  `val a = sc.parallelize(1 to 3, 4); val b = sc.parallelize(Seq("x"), 4); a.zipPartitions(b)((x, y) => Iterator((x.toSeq, y.toSeq))).collect()`,
  (vc) =>
    vc
      .range(1, 4, 1, 4)
      .zipPartitions(vc.parallelize(["x"], 4), (x, y) => [[[...x], [...y]]])
      .collect(),
);

program(
  "collect of chosen partitions, in the order asked for, and counts of each",
  `val r = sc.parallelize(0 until 10, 4); Seq(sc.runJob(r, (it: Iterator[Int]) => it.toSeq, Seq(3, 1)).toSeq, sc.runJob(r, (it: Iterator[Int]) => it.size).toSeq, sc.runJob(r, (it: Iterator[Int]) => it.size, Seq.empty[Int]).toSeq)`,
  async (vc) => {
    const r = vc.range(0, 10, 1, 4);
    return [
      await vc.runJob(r, (rows) => [...rows], [3, 1]),
      await vc.runJob(r, (rows) => [...rows].length),
      await vc.runJob(r, (rows) => [...rows].length, []),
    ];
  },
);

program(
  "texts of RDDs, named and not",
  `val r = sc.parallelize(1 to 2, 1); val m = r.map(x => x).setName("mine"); val strip = (s: String) => s.replaceAll("\\\\[[0-9]+\\\\] at .*", ""); Seq(r, m, r.union(r), r.coalesce(1), r.cartesian(r), r.zip(r), sc.emptyRDD[Int], r.map(x => (x, x)).reduceByKey(_ + _)).map(x => strip(x.toString))`,
  (vc) => {
    const r = vc.parallelize([1, 2], 1);
    return [
      r,
      r.map((x) => x).setName("mine"),
      r.union(r),
      r.coalesce(1),
      r.cartesian(r),
      r.zip(r),
      vc.emptyRDD<number>(),
      r.map((x): Pair => [x, x]).reduceByKey(plus),
    ].map((x) => String(x).replace(/\[[0-9]+\] at .*/, ""));
  },
);

program(
  "dependencies: how many, and whether they shuffle",
  `val r = sc.parallelize((1 to 4).map(x => (x, x)), 2); val p = r.partitionBy(new HashPartitioner(2)); Seq[RDD[_]](r, r.map(x => x), r.union(r), r.union(r).union(r), r.cartesian(r), r.zip(r), r.coalesce(1), p, r.reduceByKey(_ + _), r.cogroup(r).map(x => x), sc.union(Seq(r, r, r)), p.union(p)).map(x => x.dependencies.map(_.isInstanceOf[ShuffleDependency[_, _, _]]))`,
  (vc) => {
    const r = vc.range(1, 5, 1, 2).map((x): Pair => [x, x]);
    const p = r.partitionBy(new HashPartitioner(2));
    return [
      vc.parallelize([1], 2),
      r.map((x) => x),
      r.union(r),
      r.union(r).union(r),
      r.cartesian(r),
      r.zip(r),
      r.coalesce(1),
      p,
      r.reduceByKey(plus),
      r.cogroup(r).map((x) => x),
      vc.union([r, r, r]),
      p.union(p),
    ].map((x) => x.dependencies.map(({ kind }) => kind === "shuffle"));
  },
);

program(
  "a storage level is the RDD's, not its children's, and unpersist gives the RDD",
  `val r = sc.parallelize(1 to 4, 2); val c = r.persist(StorageLevel.MEMORY_AND_DISK); val m = c.map(_ + 1); Seq[Any](c eq r, m.getStorageLevel == StorageLevel.NONE, r.getStorageLevel == StorageLevel.MEMORY_AND_DISK, { m.count(); r.unpersist(true) eq r }, r.getStorageLevel == StorageLevel.NONE, m.collect().toSeq)`,
  async (vc) => {
    const r = vc.range(1, 5, 1, 2);
    const c = r.persist(StorageLevel.MEMORY_AND_DISK);
    const m = c.map((x) => x + 1);
    const before = [
      c === r,
      m.getStorageLevel() === StorageLevel.NONE,
      r.getStorageLevel() === StorageLevel.MEMORY_AND_DISK,
    ];
    await m.count();
    return [...before, (await r.unpersist()) === r, r.getStorageLevel() === StorageLevel.NONE, await m.collect()];
  },
);

program(
  "histograms: boundaries of numbers of many kinds",
  `val r = sc.parallelize(Seq(-3.5, -1.0, 0.0, 0.25, 2.0, 9.5, 9.5), 3); (1 to 7).map(n => r.histogram(n)) ++ Seq(r.map(_ * 1e-9), r.map(_ * 1e12), r.map(_ + 1000000)).map(_.histogram(3))`,
  (vc) => {
    const r = vc.parallelize([-3.5, -1, 0, 0.25, 2, 9.5, 9.5], 3);
    return Promise.all([
      ...[1, 2, 3, 4, 5, 6, 7].map((n) => r.histogram(n)),
      ...[r.map((x) => x * 1e-9), r.map((x) => x * 1e12), r.map((x) => x + 1000000)].map((x) => x.histogram(3)),
    ]);
  },
  "near",
);

program(
  "histograms by given boundaries: rows on them, below and above",
  `val r = sc.parallelize(Seq(-3.5, -1.0, 0.0, 0.25, 2.0, 9.5, 9.5, 10.0), 3); Seq(Array(-1.0, 0.0, 2.0), Array(0.0, 9.5), Array(0.0, 9.5, 10.0), Array(-100.0, 100.0), Array(50.0, 60.0), Array(0.0, 0.25, 0.5, 0.75, 1.0), Array(0.0, 5.0, 10.0), Array(-3.5, -3.4, 9.9)).map(r.histogram(_).toSeq)`,
  (vc) => {
    const r = vc.parallelize([-3.5, -1, 0, 0.25, 2, 9.5, 9.5, 10], 3);
    return Promise.all(
      [
        [-1, 0, 2],
        [0, 9.5],
        [0, 9.5, 10],
        [-100, 100],
        [50, 60],
        [0, 0.25, 0.5, 0.75, 1],
        [0, 5, 10],
        [-3.5, -3.4, 9.9],
      ].map((boundaries) => r.histogram(boundaries)),
    );
  },
);

program(
  "a range given back to front, of parts and of one",
  `Seq(sc.range(5, 0), sc.range(0, 5, 7), sc.range(0, 0), sc.range(3, 4, 1, 4), sc.range(-3, 3, 2, 3), sc.range(3, -3, -2, 3), sc.range(0, 10, 1, 20)).map(_.glom().collect().toSeq.map(_.toSeq))`,
  (vc) =>
    Promise.all(
      [
        vc.range(5, 0),
        vc.range(0, 5, 7),
        vc.range(0, 0),
        vc.range(3, 4, 1, 4),
        vc.range(-3, 3, 2, 3),
        vc.range(3, -3, -2, 3),
        vc.range(0, 10, 1, 20),
      ].map((r) => r.glom().collect()),
    ),
);

program(
  "sums and averages of an accumulator that was added to in several jobs and on the driver",
  `val a = sc.doubleAccumulator("d"); val b = sc.longAccumulator; val c = sc.collectionAccumulator[Int]("c"); sc.parallelize(1 to 4, 2).foreach { x => a.add(x / 2.0); b.add(x); c.add(x) }; a.add(10); b.add(-3); c.add(9); sc.parallelize(1 to 2, 2).foreach { x => a.add(x); b.add(x); c.add(x) }; Seq[Any](a.value, a.count, a.avg, a.name.get, b.value, b.count, b.avg, b.name, t.sorted(c.value), a.copy().value, { b.reset(); b.value }, b.isZero, a.isZero)`,
  async (vc, t) => {
    const a = vc.doubleAccumulator("d");
    const b = vc.longAccumulator();
    const c = vc.collectionAccumulator<number>("c");
    await vc.range(1, 5, 1, 2).foreach((x) => {
      a.add(x / 2);
      b.add(x);
      c.add(x);
    });
    a.add(10);
    b.add(-3);
    c.add(9);
    await vc.range(1, 3, 1, 2).foreach((x) => {
      a.add(x);
      b.add(x);
      c.add(x);
    });
    const sums = [a.value, a.count, a.avg, a.name, b.value, b.count, b.avg, b.name, t.sorted(c.value), a.copy().value];
    b.reset();
    return [...sums, b.value, b.isZero, a.isZero];
  },
);
