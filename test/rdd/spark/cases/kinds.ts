/** Keys of every kind in every operator that compares them, files with every kind of line ending, and ties. */

import { HashPartitioner } from "volley";
import { area } from "../kit/area.ts";

export const { programs, program } = area("kinds");

type Key = unknown;
/** No two of them are equal, on either side. */
const SCALA_KEYS = `Seq[Any](1, "1", true, false, null, "", BigInt("7"), BigInt("123456789012345678901"), Millis(5), (1, "a"), (1, (2, null)), (1, 2, 3), 0.5, Obj("a" -> 1), Obj("a" -> (1, 2)), -3, "true", 0)`;
const KEYS: readonly Key[] = [
  1,
  "1",
  true,
  false,
  null,
  "",
  7n,
  123456789012345678901n,
  new Date(5),
  [1, "a"],
  [1, [2, null]],
  [1, 2, 3],
  0.5,
  { a: 1 },
  { a: [1, 2] },
  -3,
  "true",
  0,
];
const SCALA_ROWS = `val ks = ${SCALA_KEYS}; val a = sc.parallelize((ks ++ ks).zipWithIndex, 4); val b = sc.parallelize(ks.drop(4).reverse.map(k => (k, "b")), 3)`;

program(
  "keys of every kind through the operators by key",
  `${SCALA_ROWS}
   Seq[Any](a.reduceByKey(_ + _).collectAsMap(), a.groupByKey(3).mapValues(_.toSeq).collectAsMap(), a.foldByKey(0)(_ max _).collectAsMap(), a.countByKey(), a.collectAsMap(), a.reduceByKeyLocally(_ + _), a.mapValues(_ => 1).distinct().count(), a.sampleByKey(false, ks.map(_ -> 1.0).toMap).count(), a.countApproxDistinctByKey().collectAsMap())`,
  async (vc) => {
    const a = vc.parallelize(
      [...KEYS, ...KEYS].map((k, i): [Key, number] => [k, i]),
      4,
    );
    const plus = (x: number, y: number) => x + y;
    return [
      await a.reduceByKey(plus).collectAsMap(),
      await a.groupByKey(3).collectAsMap(),
      await a.foldByKey(0, Math.max).collectAsMap(),
      await a.countByKey(),
      await a.collectAsMap(),
      await a.reduceByKeyLocally(plus),
      await a
        .mapValues(() => 1)
        .distinct()
        .count(),
      await a.sampleByKey(false, new Map(KEYS.map((k) => [k, 1]))).count(),
      await a.countApproxDistinctByKey().collectAsMap(),
    ];
  },
);

program(
  "keys of every kind through joins and set operations",
  `${SCALA_ROWS}
   val (x, y) = (a.keys, b.keys)
   Seq[Any](a.join(b).groupByKey().mapValues(_.toSeq).collectAsMap(), a.leftOuterJoin(b, 2).filter(_._2._2.isEmpty).count(), a.fullOuterJoin(b).count(), a.cogroup(b).mapValues { case (p, q) => (p.size, q.size) }.collectAsMap(), a.subtractByKey(b).collectAsMap(), x.intersection(y).collect().toSet, x.subtract(y).count(), x.distinct().collect().toSet, x.countByValue(), x.groupBy(k => k).mapValues(_.size).collectAsMap())`,
  async (vc) => {
    const a = vc.parallelize(
      [...KEYS, ...KEYS].map((k, i): [Key, number] => [k, i]),
      4,
    );
    const b = vc.parallelize(
      KEYS.slice(4)
        .reverse()
        .map((k): [Key, string] => [k, "b"]),
      3,
    );
    const [x, y] = [a.keys(), b.keys()];
    return [
      await a.join(b).groupByKey().collectAsMap(),
      await a
        .leftOuterJoin(b, 2)
        .filter(([, [, right]]) => right === undefined)
        .count(),
      await a.fullOuterJoin(b).count(),
      await a
        .cogroup(b)
        .mapValues(([p, q]) => [p.length, q.length])
        .collectAsMap(),
      await a.subtractByKey(b).collectAsMap(),
      new Set(await x.intersection(y).collect()),
      await x.subtract(y).count(),
      new Set(await x.distinct().collect()),
      await x.countByValue(),
      await x
        .groupBy((k) => k)
        .mapValues((ks) => ks.length)
        .collectAsMap(),
    ];
  },
);

program(
  "lookup of keys of every kind, with a partitioner and without",
  `${SCALA_ROWS}; val p = a.partitionBy(new HashPartitioner(3)); ks.map(k => (a.lookup(k), p.lookup(k).sorted))`,
  async (vc, t) => {
    const a = vc.parallelize(
      [...KEYS, ...KEYS].map((k, i): [Key, number] => [k, i]),
      4,
    );
    const p = a.partitionBy(new HashPartitioner(3));
    const found: unknown[] = [];
    for (const k of KEYS) found.push([await a.lookup(k), t.sorted(await p.lookup(k))]);
    return found;
  },
);

const TEXTS = [
  "",
  "\n",
  "a",
  "a\n",
  "a\n\n",
  "a\r\n\r\nb",
  "\r",
  "\ra",
  "a\r",
  "\r\r\n\n",
  "\ufeffa\nb",
  "a\n\ufeffb",
  " \t\n ",
  "ab\ncd\nef",
];
for (const parts of [1, 2, 3, 5]) {
  program(
    `lines of texts of every ending, in ${parts}`,
    `Seq(${TEXTS.map((text) => JSON.stringify(text).replaceAll("\ufeff", "\\ufeff")).join(", ")}).zipWithIndex.map { case (text, i) => sc.textFile(t.file(s"t$i", text), ${parts}).glom().map(_.toSeq).collect().toSeq }`,
    async (vc, t) => {
      const found: unknown[] = [];
      for (const [i, text] of TEXTS.entries())
        found.push(
          await vc
            .textFile(t.file(`t${i}`, text), parts)
            .glom()
            .collect(),
        );
      return found;
    },
  );
}

program(
  "of equal rows max, min and a stable sort keep the first",
  `val r = sc.parallelize(Seq(11, 32, 21, 12, 31, 22), 1); val o = Ordering.by((x: Int) => x % 10); Seq[Any](r.max()(o), r.min()(o), r.sortBy(_ % 10, true, 1).collect().toSeq, r.sortBy(_ % 10, false, 1).collect().toSeq, r.keyBy(_ % 10).sortByKey(false).values.collect().toSeq, sc.parallelize(Seq(11, 32, 21, 12, 31, 22), 3).sortBy(_ % 10).collect().toSeq)`,
  async (vc) => {
    const rows = [11, 32, 21, 12, 31, 22];
    const r = vc.parallelize(rows, 1);
    const order = (a: number, b: number) => (a % 10) - (b % 10);
    return [
      await r.max(order),
      await r.min(order),
      await r.sortBy((x) => x % 10, { numPartitions: 1 }).collect(),
      await r.sortBy((x) => x % 10, { ascending: false, numPartitions: 1 }).collect(),
      await r
        .keyBy((x) => x % 10)
        .sortByKey({ ascending: false })
        .values()
        .collect(),
      await vc
        .parallelize(rows, 3)
        .sortBy((x) => x % 10)
        .collect(),
    ];
  },
);

program(
  "pipe cuts a command at white space, quotes or not",
  `sc.parallelize(Seq("x"), 1).pipe("printf %s|  a 'b  c'").collect()`,
  (vc) => vc.parallelize(["x"], 1).pipe("printf %s|  a 'b  c'").collect(),
);

program(
  "lookup in ranges, and objectFile with a number of partitions",
  `val r = sc.parallelize((0 until 20).map(i => (i % 7, i)), 4); val s = r.sortByKey(true, 3); r.saveAsObjectFile(t.path("o")); Seq[Any](s.lookup(3), s.lookup(99), sc.objectFile[(Int, Int)](t.path("o")).getNumPartitions, sc.objectFile[(Int, Int)](t.path("o")).count(), t.list(t.path("o")))`,
  async (vc, t) => {
    const r = vc.range(0, 20, 1, 4).map((i): [number, number] => [i % 7, i]);
    const s = r.sortByKey({ numPartitions: 3 });
    await r.saveAsObjectFile(t.path("o"));
    const again = vc.objectFile<[number, number]>(t.path("o"));
    return [
      await s.lookup(3),
      await s.lookup(99),
      await again.getNumPartitions(),
      await again.count(),
      t.list(t.path("o")),
    ];
  },
);
