/** The wall clock may jump by hours in either direction. Scheduling and failure detection never depend on it. */

import { afterEach, expect, it, vi } from "vitest";
import { VolleyContext } from "volley";

afterEach(() => vi.restoreAllMocks());

it("clock jumps of hours during jobs lose no executor and change no result", async () => {
  const HOUR_MS = 3_600_000;
  const now = Date.now.bind(Date);
  let reads = 0;
  // Jumps forward and back between readings.
  const jumps = vi.spyOn(Date, "now").mockImplementation(() => now() + [0, HOUR_MS, -HOUR_MS][reads++ % 3]!);
  const options = { executorLossTimeoutMs: 2_000, heartbeatIntervalMs: 200 };
  const vc = await VolleyContext.create({ master: "local-cluster[2,1,256]", progress: false, ...options });
  let lost = 0;
  vc.addListener({ onExecutorRemoved: () => lost++ });
  for (let round = 0; round < 3; round++) {
    const counts = vc
      .range(0, 1_000, 1, 8)
      .map((x) => {
        const until = performance.now() + 0.2;
        while (performance.now() < until);
        return [x % 10, 1];
      })
      .reduceByKey((a, b) => a + b);
    expect(await counts.map(([, count]) => count).sum()).toBe(1_000);
  }
  await vc.stop();
  expect(lost).toBe(0);
  expect(jumps.mock.calls.length).toBeGreaterThan(20);
}, 60_000);
