/**
 * `npm run bench loop cursor`: the driver's CPU time and peak memory for a cursor of 1 GB, and the time of a streamed result
 * next to that of `collect`. `--against path/to/dist/index.js` measures another build instead.
 */
import { parseArgs } from "node:util";
import { median } from "../kit/median.ts";

const ROWS = 1_000_000;
const ROW_BYTES = 1000;

const { values } = parseArgs({ options: { against: { type: "string", default: "volley" } } });
const { VolleyContext } = (await import(values.against)) as typeof import("volley");
const vc = await VolleyContext.create({ master: "local[2]" });

async function* cursor() {
  for (let id = 0; id < ROWS; id++) yield { id, text: String(id).padEnd(ROW_BYTES, "x") };
}

const before = process.cpuUsage();
// Earlier builds return a promise of the RDD.
const source = await vc.fromAsyncIterable(cursor());
if ((await source.map(({ text }) => text.length).sum()) !== ROWS * ROW_BYTES)
  throw new Error("the cursor has lost rows");
const { user, system } = process.cpuUsage(before);
const peakMiB = process.resourceUsage().maxRSS / 1024;
console.log(
  `cursor: ${((user + system) / ROWS).toFixed(1)} µs of CPU time per row, a peak of ${peakMiB.toFixed()} MiB`,
);

await vc.stop();

const wide = await VolleyContext.create({ master: "local[4]" });
const costly = wide.parallelize(Array.from({ length: 20_000 }, (_, id) => id)).map((id) => {
  let value = id;
  for (let step = 0; step < 20_000; step++) value = (Math.imul(value, 48_271) + step) >>> 1;
  return { id, value };
});
await costly.count();
async function timeOf(run: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await run();
  return performance.now() - start;
}
const ratios: number[] = [];
for (let round = 0; round < 5; round++) {
  const streamed = await timeOf(async () => {
    for await (const _ of costly.toLocalIterator());
  });
  ratios.push(streamed / (await timeOf(() => costly.collect())));
}
console.log(`on four slots, a streamed result takes ${median(ratios).toFixed(2)} times the time of collect`);
await wide.stop();
