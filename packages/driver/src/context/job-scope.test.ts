import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { JobScope } from "./job-scope.js";

it("a job group applies to the function that set it, not to functions that were already waiting", async () => {
  const scope = new JobScope();
  const nightly = (async () => {
    await undefined;
    scope.setGroup("nightly");
    await sleep(1);
    return scope.labels().group;
  })();
  await sleep(1);
  expect(scope.labels().group).toBeUndefined();
  expect(await nightly).toBe("nightly");
});
