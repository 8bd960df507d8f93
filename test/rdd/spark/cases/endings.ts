/**
 * Chains of random steps that end in random actions. If the order or partition of rows depends on Spark's hashing, only
 * actions that do not depend on it are used.
 */

import { Prng } from "@volley/engine/lib/math/prng.js";
import type { RDD } from "volley";
import { area } from "../kit/area.ts";
import { type Pair, randomChain } from "../kit/random-chain.ts";
import type { Toolbox } from "../kit/toolbox.ts";

export const { programs, program } = area("endings");

const CHAINS = Number(process.env["ENDINGS"] ?? 80);
const STEPS_MAX = 3;
const ACTIONS = 5;

interface Ending<Row> {
  readonly scala: string;
  readonly volley: (rdd: RDD<Row>, t: Toolbox) => unknown;
  /** Whether the result depends on the order or partitioning of the rows. */
  readonly needsExact?: boolean;
}

const plus = (a: number, b: number) => a + b;
const byRest = (k: number) => (a: number, b: number) => (a % k) - (b % k);

function ofNumbers(n: number, k: number): Ending<number>[] {
  return [
    { scala: `r.take(${n})`, volley: (r) => r.take(n), needsExact: true },
    { scala: `t.fails(r.first())`, volley: (r, t) => t.fails(() => r.first()) },
    { scala: `r.top(${n})`, volley: (r) => r.top(n) },
    { scala: `r.takeOrdered(${n})`, volley: (r) => r.takeOrdered(n) },
    {
      scala: `r.takeOrdered(${n})(Ordering.by(x => (x % ${k}, -x)))`,
      volley: (r) => r.takeOrdered(n, (a, b) => byRest(k)(a, b) || b - a),
    },
    {
      scala: `if (r.isEmpty()) "none" else Seq(r.max(), r.min(), r.reduce(_ + _), r.treeReduce(_ + _, ${k}))`,
      volley: async (r) =>
        (await r.isEmpty()) ? "none" : Promise.all([r.max(), r.min(), r.reduce(plus), r.treeReduce(plus, k)]),
    },
    { scala: `r.fold(${k})(_ + _)`, volley: (r) => r.fold(k, plus) },
    {
      scala: `r.aggregate((${k}, 1))((a, x) => (a._1 + x, a._2 + 1), (a, b) => (a._1 + b._1, a._2 + b._2))`,
      volley: (r) =>
        r.aggregate<Pair>(
          [k, 1],
          ([sum, count], x) => [sum + x, count + 1],
          (a, b) => [a[0] + b[0], a[1] + b[1]],
        ),
    },
    ...[1, 2, 3].map(
      (depth): Ending<number> => ({
        scala: `r.treeAggregate(${k})(_ + _, _ + _, ${depth})`,
        volley: (r) => r.treeAggregate(k, plus, plus, depth),
      }),
    ),
    { scala: `r.countByValue()`, volley: (r) => r.countByValue() },
    {
      scala: `if (r.isEmpty()) "none" else r.map(_.toDouble).histogram(${n})`,
      volley: async (r) => ((await r.isEmpty()) ? "none" : r.histogram(n)),
    },
    {
      scala: `r.map(_.toDouble).histogram(Array(0.0, ${k}.0, 100.0))`,
      volley: (r) => r.histogram([0, k, 100]),
    },
    {
      scala: `{ val s = r.map(_.toDouble).stats(); Seq(s.count, s.sum, s.min, s.max, math.rint(s.variance * 1e6)) }`,
      volley: async (r) => {
        const s = await r.stats();
        return [s.count, s.sum, s.min, s.max, roundedHalfEven(s.variance * 1e6)];
      },
    },
    {
      scala: `r.zipWithUniqueId().collect()`,
      volley: (r) => r.zipWithUniqueId().collect(),
      needsExact: true,
    },
    { scala: `r.sliding(${n}).collect().map(_.toSeq)`, volley: (r) => r.sliding(n).collect(), needsExact: true },
    {
      scala: `r.zip(r.map(_ * 2)).glom().collect()`,
      volley: (r) =>
        r
          .zip(r.map((x) => x * 2))
          .glom()
          .collect(),
      needsExact: true,
    },
    {
      scala: `r.zipPartitions(r.map(_ + 1))((a, b) => Iterator(a.sum - b.sum)).collect().toSeq.sum`,
      volley: async (r) => {
        const sum = (rows: Iterable<number>) => [...rows].reduce(plus, 0);
        const found = r.zipPartitions(
          r.map((x) => x + 1),
          (a, b) => [sum(a) - sum(b)],
        );
        return sum(await found.collect());
      },
    },
    { scala: `r.toLocalIterator.toSeq`, volley: (r) => rowsOf(r), needsExact: true },
    {
      scala: `r.takeSample(false, 10000, 7).sorted.toSeq`,
      volley: async (r, t) => t.sorted(await r.takeSample(false, 10000, 7)),
    },
    { scala: `r.takeSample(false, ${n}, 7).length`, volley: async (r) => (await r.takeSample(false, n, 7)).length },
    { scala: `r.takeSample(true, ${n}, 7).length`, volley: async (r) => (await r.takeSample(true, n, 7)).length },
    {
      scala: `{ val parts = r.randomSplit(Array(1.0, ${k}.0, 0.5), 11); Seq(parts.length, parts.map(_.count()).sum, parts.map(_.getNumPartitions).sum) }`,
      volley: async (r) => {
        const parts = r.randomSplit([1, k, 0.5], 11);
        const counts = await Promise.all(parts.map((part) => part.count()));
        const numbers = await Promise.all(parts.map((part) => part.getNumPartitions()));
        return [parts.length, counts.reduce(plus, 0), numbers.reduce(plus, 0)];
      },
    },
  ];
}

async function rowsOf(rdd: RDD<number>): Promise<number[]> {
  const rows: number[] = [];
  for await (const row of rdd) rows.push(row);
  return rows;
}

/** Java's rint. */
function roundedHalfEven(x: number): number {
  const down = Math.floor(x);
  if (x - down !== 0.5) return Math.round(x);
  return down % 2 === 0 ? down : down + 1;
}

function ofPairs(n: number, k: number): Ending<Pair>[] {
  return [
    { scala: `r.take(${n})`, volley: (r) => r.take(n), needsExact: true },
    { scala: `r.top(${n})`, volley: (r) => r.top(n) },
    { scala: `r.takeOrdered(${n})`, volley: (r) => r.takeOrdered(n) },
    { scala: `r.countByKey()`, volley: (r) => r.countByKey() },
    { scala: `r.collectAsMap()`, volley: (r) => r.collectAsMap(), needsExact: true },
    { scala: `r.lookup(${k})`, volley: (r) => r.lookup(k), needsExact: true },
    { scala: `r.lookup(${n}).sorted`, volley: async (r, t) => t.sorted(await r.lookup(n)) },
    { scala: `r.reduceByKeyLocally(_ + _)`, volley: (r) => r.reduceByKeyLocally(plus) },
    {
      scala: `r.foldByKey(${k}, ${n})(_ + _).collectAsMap()`,
      volley: (r) => r.foldByKey(k, plus, n).collectAsMap(),
      needsExact: true,
    },
    {
      scala: `r.aggregateByKey(${n})(_ + _, _ + _).collectAsMap()`,
      volley: (r) => r.aggregateByKey(n, plus, plus).collectAsMap(),
      needsExact: true,
    },
    {
      scala: `r.groupByKey(${n}).mapValues(_.toSeq).collectAsMap()`,
      volley: (r) => r.groupByKey(n).collectAsMap(),
      needsExact: true,
    },
    {
      scala: `r.combineByKey((v: Int) => Seq(v), (c: Seq[Int], v: Int) => c :+ v, (a: Seq[Int], b: Seq[Int]) => a ++ b, ${n}).collectAsMap()`,
      volley: (r) =>
        r
          .combineByKey(
            (v) => [v],
            (c: number[], v) => [...c, v],
            (a, b) => [...a, ...b],
            n,
          )
          .collectAsMap(),
      needsExact: true,
    },
    {
      scala: `r.cogroup(r.mapValues(_ + 1), ${n}).mapValues { case (a, b) => (a.toSeq, b.toSeq) }.collectAsMap()`,
      volley: (r) =>
        r
          .cogroup(
            r.mapValues((v) => v + 1),
            n,
          )
          .collectAsMap(),
      needsExact: true,
    },
    {
      scala: `{ val j = r.rightOuterJoin(sc.parallelize(0 until ${k}, ${n}).map(i => (i, i))); Seq[Any](j.mapValues { case (a, b) => a.getOrElse(-1) + b }.collect().sorted, j.getNumPartitions, t.partitionerOf(j)) }`,
      volley: async (r, t) => {
        const j = r.rightOuterJoin(r.context.range(0, k, 1, n).map((i): Pair => [i, i]));
        const rows = await j.mapValues(([a, b]) => (a ?? -1) + b).collect();
        return [rows.sort((a, b) => a[0] - b[0] || a[1] - b[1]), await j.getNumPartitions(), t.partitionerOf(j)];
      },
    },
    {
      scala: `{ val s = r.sortByKey(${k % 2 === 0}, ${n}); Seq[Any](s.keys.glom().collect().toSeq.map(_.toSeq), s.getNumPartitions, t.partitionerOf(s)) }`,
      volley: async (r, t) => {
        const s = r.sortByKey({ ascending: k % 2 === 0, numPartitions: n });
        return [await s.keys().glom().collect(), await s.getNumPartitions(), t.partitionerOf(s)];
      },
    },
    {
      scala: `{ val u = r.union(r.mapValues(_ + 1)); Seq[Any](u.getNumPartitions, t.partitionerOf(u), u.distinct().count(), u.subtractByKey(r).count(), u.subtract(r).count()) }`,
      volley: async (r, t) => {
        const u = r.union(r.mapValues((v) => v + 1));
        return [
          await u.getNumPartitions(),
          t.partitionerOf(u),
          await u.distinct().count(),
          await u.subtractByKey(r).count(),
          await u.subtract(r).count(),
        ];
      },
    },
    {
      scala: `r.sampleByKeyExact(false, (-1000 to 1000).map(_ -> 0.5).toMap, 5).countByKey()`,
      volley: (r) => {
        const fractions = new Map(Array.from({ length: 2001 }, (_, i) => [i - 1000, 0.5]));
        return r.sampleByKeyExact(false, fractions, 5).countByKey();
      },
    },
  ];
}

for (let seed = 1; seed <= CHAINS; seed++) {
  const random = new Prng(seed * 104729);
  const { scala, volley, isPair, exact } = randomChain(random, STEPS_MAX);
  const endings = Array.from({ length: ACTIONS }, () => {
    const [n, k] = [1 + random.nextInt(5), 2 + random.nextInt(5)];
    const all = (isPair ? ofPairs(n, k) : ofNumbers(n, k)) as Ending<never>[];
    const choices = all.filter(({ needsExact }) => exact || needsExact !== true);
    return choices[random.nextInt(choices.length)]!;
  });
  program(
    `seed ${seed}`,
    `val r = ${scala}; Seq[Any](${endings.map((ending) => ending.scala).join(", ")})`,
    async (vc, t) => {
      const r = volley(vc) as RDD<never>;
      const found: unknown[] = [];
      for (const ending of endings) found.push(await ending.volley(r, t));
      return found;
    },
  );
}
