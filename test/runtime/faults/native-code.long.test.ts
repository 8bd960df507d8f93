/** Uninterruptible native code: a cancelled action rejects, and its executor is available again or replaced. */

import { expect, it } from "vitest";
import { VolleyContext, type VolleyError } from "volley";
import { cancelWhileIn, NATIVE_CODE } from "./endless-code.ts";

it.each(NATIVE_CODE)("%s is cancelled and stopped", async (_, make) => {
  expect(await cancelWhileIn(make)).toMatchObject({ code: "CANCELLED", nextSum: 45 });
});

it.each([0, 5, 30])("an error of a timer %i ms after its task is reported, and the executor stays", async (delayMs) => {
  const vc = await VolleyContext.create({ master: "local-cluster[1,1,256]", progress: false, logLevel: "silent" });
  let lost = 0;
  vc.addListener({ onExecutorRemoved: () => lost++ });
  const messages: string[] = [];
  const note = (error: VolleyError) => void messages.push(error.message);
  const sum = await vc
    .range(3, 4, 1, 1)
    .map((x) => {
      setTimeout(() => {
        throw new Error("too late");
      }, delayMs);
      return x;
    })
    .sum()
    .catch(note);
  expect([3, undefined]).toContain(sum);
  // The error ends its thread, so it can also fail the one later job that has a task there.
  const counts: unknown[] = [];
  for (let round = 0; round < 5; round++) {
    const totals = vc
      .range(0, 100, 1, 4)
      .map((x) => [x % 3, x])
      .reduceByKey((a, b) => a + b);
    counts.push(await totals.count().catch(note));
  }
  expect([Array(4).fill(3), Array(5).fill(3)]).toContainEqual(counts.filter((count) => count !== undefined));
  expect(lost).toBe(0);
  await vc.stop().catch(note);
  expect(messages).toEqual([expect.stringContaining("too late")]);
});
