/** 300 rounds with broadcasts, caches and local checkpoints equal the plain loop, and hold a bounded amount of memory. */

import { expect, it } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { evictCached, killExecutor } from "../../kit/disturb.ts";
import { liveBytes, residentBytesAfterCollection } from "../../kit/live-bytes.ts";
import { plainRounds, type Variant, volleyRounds } from "../../rdd/tasks/training-rounds.ts";

const ROUNDS = 300;
const SAMPLE_ROUNDS = 20;
const WEIGHTS = 50_000;
/** A quarter of what the broadcasts of the rounds between the two samples take. */
const GROWTH_BYTES_MAX = (100 * WEIGHTS * 8) / 4;

it.each<[string, Variant]>([
  ["as usual", {}],
  ["that unpersist a line too early", { unpersistsEarly: true }],
  ["with a helper that is corrected", { brokenRound: 42 }],
])("rounds %s, with evictions and a killed executor", { timeout: 600_000 }, async (_, variant) => {
  await using vc = await VolleyContext.create({ master: "local-cluster[2,1,512]", logLevel: "silent" });
  const samples: { driver: number; executor: number; rdds: number }[] = [];
  async function afterRound(rows: RDD<unknown>, round: number): Promise<void> {
    if (!rows.isCheckpointed) await evictCached(vc, [rows], (partition) => partition === round % 4);
    if (round === 50) await killExecutor(vc);
    // Each sample collects garbage. Without regular samples, resident memory varies by more than a leak would add.
    if (round % SAMPLE_ROUNDS !== SAMPLE_ROUNDS - 1) return;
    const driver = await liveBytes();
    const resident = vc.range(0, 8, 1, 8).mapAsync(() => residentBytesAfterCollection());
    const ids = Array.from({ length: rows.id + 1 }, (_, id) => id);
    const rdds = ids.filter((id) => vc.driver.cachedBlocks(id).length > 0).length;
    const executor = await resident.max();
    if (round === ROUNDS - 101 || round === ROUNDS - 1) samples.push({ driver, executor, rdds });
  }
  expect(await volleyRounds(vc, ROUNDS, { ...variant, weights: WEIGHTS, afterRound })).toEqual(plainRounds(ROUNDS));
  const [middle, end] = samples as [(typeof samples)[0], (typeof samples)[0]];
  process.stderr.write(`After 200 and 300 rounds: ${JSON.stringify(samples)}\n`);
  expect.soft(end.driver - middle.driver).toBeLessThan(GROWTH_BYTES_MAX);
  // Resident memory also varies with the allocator.
  expect.soft(end.executor - middle.executor).toBeLessThan(3 * GROWTH_BYTES_MAX);
  expect.soft(end.rdds).toBeLessThanOrEqual(3);
});
