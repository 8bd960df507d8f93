/** A loop that caches each round, unpersists the last one and checkpoints every ten holds a bounded amount of memory. */

import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { liveBytes } from "../../kit/live-bytes.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const ROUNDS = 1000;
/** A round that stayed in memory would hold ten times as much, in its captured weights alone. */
const GROWTH_PER_ROUND_BYTES_MAX = 8000;

it("the driver and a slot stop growing during 1,000 rounds", { timeout: 600_000 }, async () => {
  await using vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
  vc.setCheckpointDir(temporaryDirectory());
  const samples: { driver: number; slot: number; executor: number }[] = [];
  let rows = vc.range(0, 2000, 1, 2).map((id) => ({ id, value: 0 }));
  for (let round = 1; round <= ROUNDS; round++) {
    const weights = new Float64Array(10_000).fill(round);
    const previous = rows;
    rows = previous.map(({ id, value }) => ({ id, value: value + weights[id]! })).cache();
    if (round % 10 === 0) rows.checkpoint();
    expect(await rows.map(({ value }) => value).sum()).toBe(1000 * round * (round + 1));
    await previous.unpersist();
    if (round !== ROUNDS / 2 && round !== ROUNDS) continue;
    const driver = await liveBytes();
    const measure = async () => ({ slot: await liveBytes(), executor: process.memoryUsage.rss() });
    samples.push({ driver, ...(await vc.range(0, 1, 1, 1).mapAsync(measure).first()) });
  }
  const [middle, end] = samples as [(typeof samples)[0], (typeof samples)[0]];
  const growth = (GROWTH_PER_ROUND_BYTES_MAX * ROUNDS) / 2;
  expect.soft(end.driver - middle.driver).toBeLessThan(growth);
  expect.soft(end.slot - middle.slot).toBeLessThan(growth);
  // Resident memory also varies with the allocator.
  expect.soft(end.executor - middle.executor).toBeLessThan(8 * growth);
  process.stderr.write(`Bytes after 500 and 1,000 rounds: ${JSON.stringify(samples)}\n`);
});
