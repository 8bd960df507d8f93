/**
 * Word count of 2 million words, 20,000 of them distinct unless the argument gives another number. The goal is at most 2.5 times
 * the CPU time of `reduceByKey`.
 */
import { VolleyContext } from "volley";
import { mapReduce } from "volley/mapreduce";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";

const vc = await VolleyContext.create({ master: "local[2]", progress: false });
const numDistinct = Number(process.argv[2] ?? 20_000);
const wordAt = (index: number) => `w${(Math.imul(index, 0x9e3779b1) >>> 8) % numDistinct}`;
const lines = vc
  .range(0, 200_000, 1, 4)
  .map((n): [number, string] => [n, Array.from({ length: 10 }, (_, i) => wordAt(10 * n + i)).join(" ")])
  .cache();
await lines.count();

const mapper = (_key: number, line: string) => line.split(" ").map((word): [string, number] => [word, 1]);
function sum(word: string, counts: Iterable<number>): [string, number][] {
  let total = 0;
  for (const count of counts) total += count;
  return [[word, total]];
}

const baseline = await warmCpuSeconds(() =>
  lines
    .flatMap(([, line]) => line.split(" "))
    .map((word) => [word, 1])
    .reduceByKey((a, b) => a + b, 4)
    .collect(),
);
console.log(`reduceByKey: ${baseline.toFixed(2)} CPU seconds`);
for (const [name, combiner] of Object.entries({ "with a combiner": sum, "without a combiner": undefined })) {
  const seconds = await warmCpuSeconds(() =>
    mapReduce({ mapper, combiner, reducer: sum, numReduceTasks: 4 }).collect(lines),
  );
  console.log(
    `mapReduce ${name}: ${seconds.toFixed(2)} CPU seconds, ${(seconds / baseline).toFixed(1)} times reduceByKey`,
  );
}
await vc.stop();
