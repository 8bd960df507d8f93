/**
 * Simulates days at a help desk, with a seeded generator from npm, to estimate how long a caller waits.
 *
 * Each task has its own copy of what its function captures, so one generator at the top of this file would repeat its
 * numbers in every partition. Here each partition has a generator of its own. The number of partitions is fixed, so the
 * answer is the same for any number of slots.
 */
import { fileURLToPath } from "node:url";
import { uniformFloat64 } from "pure-rand/distribution/uniformFloat64";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";
import { VolleyContext } from "volley";

const PARTITIONS = 8;
const CALLS_PER_DAY = 500;
const MINUTES_BETWEEN_CALLS = 2;
const MINUTES_PER_CALL = 1;

/** Returns the mean wait of one day in minutes, by Lindley's recursion. */
function simulateDay(random: () => number): number {
  const exponential = (mean: number) => -mean * Math.log(1 - random());
  let wait = 0;
  let total = 0;
  for (let call = 0; call < CALLS_PER_DAY; call++) {
    total += wait;
    wait = Math.max(0, wait + exponential(MINUTES_PER_CALL) - exponential(MINUTES_BETWEEN_CALLS));
  }
  return total / CALLS_PER_DAY;
}

export function dailyWaits(vc: VolleyContext, days: number, seed: number): Promise<number[]> {
  return vc
    .range(0, days, 1, PARTITIONS)
    .mapPartitionsWithIndex((partition, rows) => {
      const generator = xoroshiro128plus(seed);
      // A jump skips 2^64 numbers, so the sequences of the partitions do not overlap.
      for (let jumps = 0; jumps <= partition; jumps++) generator.jump();
      return Array.from(rows, () => simulateDay(() => uniformFloat64(generator)));
    })
    .collect();
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "Monte Carlo queue" });
  const waits = await dailyWaits(vc, 4000, 42);
  console.log(`a caller waits ${(waits.reduce((a, b) => a + b) / waits.length).toFixed(2)} minutes on average`);
  await vc.stop();
}
