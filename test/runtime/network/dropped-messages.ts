/** Messages that are dropped while their connection stays open, so that only a timeout can detect it. */

import { BadNetwork } from "../../kit/bad-network.js";
import type { NetworkFault } from "../../kit/http-proxy.js";
import { NETWORK_WORKLOADS } from "./workloads.js";

interface DroppedMessage {
  readonly what: string;
  readonly line: RegExp;
  readonly fault: NetworkFault;
  readonly workload: keyof typeof NETWORK_WORKLOADS;
  /** The timeout that detects the fault. */
  readonly limitMs: number;
}

export const DROPPED_MESSAGES: readonly DroppedMessage[] = [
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

/** Runs the message's workload on a new cluster, and drops the first message that matches. */
export async function runWithDropped({ line, fault, workload }: DroppedMessage) {
  let isArmed = false;
  let droppedAt: number | undefined;
  function injectFault(request: { readonly line: string }): NetworkFault | undefined {
    if (!isArmed || droppedAt !== undefined || !line.test(request.line)) return undefined;
    droppedAt = performance.now();
    return fault;
  }
  const { vc, network } = await BadNetwork.context(
    { fault: injectFault },
    { master: "local-cluster[2,1,256]", progress: false, executorLossTimeoutMs: 5_000, heartbeatIntervalMs: 500 },
  );
  try {
    // Wait until both executors have registered.
    await vc
      .range(0, 2, 1, 2)
      .barrier()
      .mapPartitions((rows) => rows)
      .count();
    isArmed = true;
    const isRight = await NETWORK_WORKLOADS[workload](vc);
    return { isRight, wasDropped: droppedAt !== undefined, afterDropMs: performance.now() - (droppedAt ?? Number.NaN) };
  } finally {
    await vc.stop();
    await network.close();
  }
}
