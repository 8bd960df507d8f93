/** Runs a subset of `npm run stress network`, and checks that jobs recover from each kind of dropped message. */

import { describe, expect, it } from "vitest";
import { DROPPED_MESSAGES, runWithDropped } from "./dropped-messages.js";
import { KINDS, networkRun } from "./network-run.js";

const DETECTABLE_KINDS = KINDS.filter((kind) => kind !== "swallowRequest" && kind !== "swallowAnswer");

describe("delayed, duplicated and truncated messages, on connections that are reset when idle", () => {
  it.each([1, 2, 3])(
    "fail no job and lose no executor (seed %i)",
    async (seed) => {
      const run = await networkRun({ seed, kinds: DETECTABLE_KINDS, share: 0.1, silentMax: 0 });
      expect(run).toMatchObject({ violations: [], lost: 0, outcomes: Array(5).fill("answer") });
      expect([...run.faultCounts.values()].reduce((a, b) => a + b, 0)).toBeGreaterThan(2);
    },
    60_000,
  );
});

// These cases mostly wait, so they run concurrently.
it.concurrent.for(DROPPED_MESSAGES)(
  "a job recovers if $what is dropped while its connection stays open",
  async (message, { expect }) => {
    expect(await runWithDropped(message)).toMatchObject({ isRight: true, wasDropped: true });
  },
);
