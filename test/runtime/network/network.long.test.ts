/** Runs a subset of `npm run stress network`, and checks that each kind of dropped message is detected within its timeout. */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { VolleyContext } from "volley";
import { BadNetwork } from "../../kit/bad-network.js";
import type { NetworkFault } from "../../kit/http-proxy.js";
import { KINDS, networkRun } from "./network-run.js";
import { NETWORK_WORKLOADS } from "./workloads.js";

interface DroppedMessage {
  readonly what: string;
  readonly line: RegExp;
  readonly fault: NetworkFault;
  readonly workload: keyof typeof NETWORK_WORKLOADS;
  /** The timeout that detects the fault. */
  readonly limitMs: number;
}

/** These cases mostly wait, so they run concurrently with each other and with the other tests. */
const DROPPED_MESSAGES: readonly DroppedMessage[] = [
  {
    what: "a launch",
    line: /^POST \/v1\/launch$/,
    fault: { kind: "swallowRequest" },
    workload: "shuffle",
    limitMs: 15_000,
  },
  {
    what: "a launch response",
    line: /^POST \/v1\/launch$/,
    fault: { kind: "swallowAnswer", afterBytes: 40 },
    workload: "join",
    limitMs: 15_000,
  },
  {
    what: "the middle of a segments response",
    line: /^POST \/v1\/segments$/,
    fault: { kind: "swallowAnswer", afterBytes: 300 },
    workload: "shuffle",
    limitMs: 15_000,
  },
  {
    what: "the middle of a large result",
    line: /^GET \/v1\/blocks\/result_/,
    fault: { kind: "swallowAnswer", afterBytes: 100_000 },
    workload: "largeResults",
    limitMs: 15_000,
  },
  {
    what: "a report",
    line: /^POST \/v1\/report$/,
    fault: { kind: "swallowRequest" },
    workload: "shuffle",
    // Reports carry the heartbeats, so the executor is declared lost first.
    limitMs: 5_000,
  },
];
/** The time allowed for the work itself on a busy machine. */
const WORK_MS = 12_000;

const runs = new Map<string, Promise<{ isRight: boolean; struck: number; tookMs: number }>>();
const opened: { vc: VolleyContext; network: BadNetwork }[] = [];
beforeAll(async () => {
  for (const { what, line, fault, workload } of DROPPED_MESSAGES) {
    let struck = 0;
    let armed = false;
    const injectFault = (request: string) => (armed && line.test(request) && struck++ === 0 ? fault : undefined);
    const context = await BadNetwork.context(
      { fault: (request) => injectFault(request.line) },
      { master: "local-cluster[2,1,256]", progress: false, executorLossTimeoutMs: 5_000, heartbeatIntervalMs: 500 },
    );
    opened.push(context);
    // Wait until both executors have registered.
    await context.vc
      .range(0, 2, 1, 2)
      .barrier()
      .mapPartitions((rows) => rows)
      .count();
    armed = true;
    const startedAt = performance.now();
    const ended = NETWORK_WORKLOADS[workload](context.vc).then((isRight) => ({
      isRight,
      struck,
      tookMs: performance.now() - startedAt,
    }));
    runs.set(what, ended);
  }
}, 60_000);
afterAll(async () => {
  for (const { vc, network } of opened) {
    await vc.stop();
    await network.close();
  }
}, 60_000);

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

describe("a message that is dropped while its connection stays open", () => {
  it.each(DROPPED_MESSAGES)(
    "dropping $what is detected within $limitMs ms",
    async ({ what, limitMs }) => {
      const run = await runs.get(what);
      expect(run).toMatchObject({ isRight: true });
      expect(run?.struck).toBeGreaterThan(0);
      expect(run?.tookMs).toBeLessThan(limitMs + 1_000 + WORK_MS);
    },
    60_000,
  );
});
