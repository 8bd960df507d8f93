/** Measures the gain of each optimization: the time of a whole job with only that optimization disabled, over the time with all enabled. */

import { type RDD, VolleyContext, type VolleyOptions } from "volley";
import { dataPath, generateData } from "./kit/data-set.ts";
import { median } from "./kit/median.ts";

type Name = Exclude<VolleyOptions["optimize"], boolean | undefined>["disable"][number];
type Job = (vc: VolleyContext) => Promise<() => Promise<unknown>>;

const ROWS = 1_000_000;
const RUNS = 3;

const orders = (vc: VolleyContext) =>
  vc
    .range(0, ROWS)
    .map((id) => ({ id, customer: `customer ${id}`, day: new Date(id), tags: [id % 3, id % 5], price: id % 1000 }));

/** Returns a job over rows that are cached before the clock starts. */
const onCached =
  <T>(rows: (vc: VolleyContext) => RDD<T>, run: (rdd: RDD<T>) => Promise<unknown>): Job =>
  async (vc) => {
    const rdd = rows(vc).cache();
    await rdd.count();
    return () => run(rdd);
  };

const JOBS: Record<Name, Job> = {
  byteScan: async (vc) => {
    await generateData("words", 1);
    return () =>
      vc
        .textFile(dataPath("words", 1))
        .flatMap((line) => line.split(" "))
        .map((word): [string, number] => [word, 1])
        .reduceByKey((a, b) => a + b)
        .count();
  },
  lateMaterialization: onCached(orders, (rdd) => rdd.filter((order) => order.price === 7).collect()),
  columnPruning: onCached(orders, (rdd) => rdd.map((order) => order.price).sum()),
  bufferReuse: onCached(
    (vc) => vc.range(0, ROWS).map((i) => new Float64Array(16).fill(i)),
    (rdd) =>
      rdd
        .map((x) => {
          let norm = 0;
          for (let d = 0; d < x.length; d++) norm += x[d]! ** 2;
          return norm;
        })
        .sum(),
  ),
  scalarReplacement: (vc) =>
    Promise.resolve(async () => {
      const rdd = vc
        .range(0, 4 * ROWS)
        .map((id) => ({ id, at: [id % 7, id % 11], price: id / 4 }))
        .cache();
      await rdd.count();
      await rdd.unpersist();
    }),
  arrayPooling: onCached(
    (vc) => vc.range(0, ROWS).map((i) => new Float64Array(16).fill(i)),
    (rdd) => rdd.map((x) => x.map((v) => v / 2)).reduce((a, b) => a.map((v, d) => v + b[d]!)),
  ),
  stringDictionaries: onCached(
    (vc) => vc.range(0, 4 * ROWS).map((id) => ({ id, country: `country number ${id % 200}` })),
    (rdd) => rdd.map((row) => row.country).countByValue(),
  ),
  spreadRewrite: onCached(orders, (rdd) =>
    rdd
      .map((order) => ({ ...order, total: order.price * 2 }))
      .map((order) => order.total)
      .sum(),
  ),
};

async function time(job: Job, disable: Name[]): Promise<number> {
  const vc = await VolleyContext.create({ master: "local[2]", optimize: { disable } });
  try {
    const run = await job(vc);
    await run();
    const times: number[] = [];
    for (let round = 0; round < RUNS; round++) {
      const start = performance.now();
      await run();
      times.push(performance.now() - start);
    }
    return median(times);
  } finally {
    await vc.stop();
  }
}

for (const [name, job] of Object.entries(JOBS) as [Name, Job][]) {
  const [on, off] = [await time(job, []), await time(job, [name])];
  console.log(`${name}: ${on.toFixed(0)} ms enabled, ${off.toFixed(0)} ms disabled, gain ${(off / on).toFixed(1)}x`);
}
