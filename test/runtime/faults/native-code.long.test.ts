/** Uninterruptible native code: a cancelled action rejects, and its executor is available again or replaced. */

import { expect, it } from "vitest";
import { VolleyContext, type VolleyError } from "volley";
import { cancelWhileIn, NATIVE_CODE } from "./endless-code.ts";

it.each(NATIVE_CODE)("%s is cancelled and stopped", async (_, make) => {
  expect(await cancelWhileIn(make)).toMatchObject({ code: "CANCELLED", nextSum: 45 });
});

it("errors thrown by a timer after its task has ended do not affect later jobs", async () => {
  const vc = await VolleyContext.create({ master: "local-cluster[1,1,256]", progress: false });
  let lost = 0;
  vc.addListener({ onExecutorRemoved: () => lost++ });
  for (const delayMs of [0, 5, 30]) {
    const outcome = await vc
      .range(0, 4, 1, 2)
      .map((x) => {
        setTimeout(() => {
          throw new Error("too late");
        }, delayMs);
        return x;
      })
      .sum()
      .catch((error: VolleyError) => error.code);
    expect([6, "SLOT_LOST"]).toContain(outcome);
    for (let round = 0; round < 5; round++) {
      const later = await vc
        .range(0, 100, 1, 4)
        .map((x) => [x % 3, x])
        .reduceByKey((a, b) => a + b)
        .count();
      expect(later).toBe(3);
    }
  }
  expect(lost).toBe(0);
  await vc.stop();
}, 60_000);
