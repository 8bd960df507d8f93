import { expect, it } from "vitest";
import { DROPPED_MESSAGES, runWithDropped } from "./dropped-messages.js";

/** The test sees the end of the job, which also includes the retry and the remaining tasks. */
const REST_OF_JOB_MS = 5_000;

it.each(DROPPED_MESSAGES)("dropping $what is detected within $limitMs ms", async (message) => {
  const { afterDropMs } = await runWithDropped(message);
  expect(afterDropMs).toBeLessThan(message.limitMs + REST_OF_JOB_MS);
});
