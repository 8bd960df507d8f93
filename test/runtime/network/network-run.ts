/**
 * Runs all workloads in one context while injecting seeded network faults. Each job must return the correct result or
 * throw a VolleyError with a code, within the time for the work plus the worst-case cost of each fault.
 */

import { Prng } from "@volley/engine/lib/math/prng.js";
import { VolleyError } from "volley";
import { BadNetwork } from "../../kit/bad-network.js";
import type { NetworkFault, ProxiedRequest } from "../../kit/http-proxy.js";
import { NETWORK_WORKLOADS } from "./workloads.js";

export const KINDS = [
  "delay",
  "double",
  "cutRequest",
  "tearRequest",
  "cutAnswer",
  "swallowRequest",
  "swallowAnswer",
] as const satisfies readonly NetworkFault["kind"][];
export type FaultKind = (typeof KINDS)[number];

/** Faults that can be detected only by a timeout. */
const SILENT: readonly FaultKind[] = ["swallowRequest", "swallowAnswer"];
/** The longest timeout of any request: an executor waiting for its driver, which may be busy running the script. */
const TIMEOUT_MS = 30_000;
/** The time allowed for a run without faults on a busy machine. */
const WORK_MS = 30_000;
const DELAY_MS_MAX = 400;
const ANSWER_BYTES_MAX = 4_096;

export interface NetworkRunOptions {
  readonly seed: number;
  readonly kinds: readonly FaultKind[];
  /** The fraction of requests that get a fault. */
  readonly share: number;
  /** The maximum number of faults that only a timeout can detect. */
  readonly silentMax: number;
}

export interface NetworkRun {
  readonly seed: number;
  /** How often each kind of fault was injected. */
  readonly faultCounts: ReadonlyMap<FaultKind, number>;
  readonly lost: number;
  /** The outcome of each workload: "answer" or an error code. */
  readonly outcomes: readonly string[];
  /** The violated requirements. Empty if the run passed. */
  readonly violations: readonly string[];
  /** The jobs that took longer than the timeouts explain, and a slow `stop()`. Meaningful only on an idle machine. */
  readonly late: readonly string[];
  readonly tookMs: number;
}

export async function networkRun(options: NetworkRunOptions): Promise<NetworkRun> {
  const injector = new FaultInjector(options);
  const outcomes: string[] = [];
  const violations: string[] = [];
  const { vc, network } = await BadNetwork.context(
    { fault: (request) => injector.fault(request), idleResetMs: 100 + (options.seed % 5) * 300 },
    { master: "local-cluster[2,1,256]", progress: false, executorLossTimeoutMs: 5_000, heartbeatIntervalMs: 500 },
  );
  let lost = 0;
  vc.addListener({ onExecutorRemoved: () => lost++ });
  const late: string[] = [];
  const startedAt = performance.now();
  for (const [name, workload] of Object.entries(NETWORK_WORKLOADS)) {
    const jobAt = performance.now();
    const silentBefore = injector.silent;
    const outcome = await workload(vc).then(
      (isRight) => (isRight ? "answer" : "wrong"),
      (error: unknown) => (VolleyError.is(error) ? error.code : `no VolleyError: ${error}`),
    );
    outcomes.push(outcome);
    const took = performance.now() - jobAt;
    const limit = WORK_MS + (injector.silent - silentBefore) * (TIMEOUT_MS + 1_000);
    if (took > limit) late.push(`${name} took ${Math.round(took)} ms`);
    if (outcome === "wrong" || outcome.startsWith("no VolleyError") || outcome === "INTERNAL")
      violations.push(`${name}: ${outcome}`);
  }
  const stopAt = performance.now();
  await vc.stop();
  if (performance.now() - stopAt > 5_000) late.push("stop() was slow");
  const tookMs = performance.now() - startedAt;
  await network.close();
  return { seed: options.seed, faultCounts: injector.faultCounts, lost, outcomes, violations, late, tookMs };
}

/** Chooses which requests get a fault, based on the seed. */
class FaultInjector {
  readonly faultCounts = new Map<FaultKind, number>();
  silent = 0;
  readonly #options: NetworkRunOptions;
  readonly #random: Prng;

  constructor(options: NetworkRunOptions) {
    this.#options = options;
    this.#random = new Prng(options.seed);
  }

  fault(_request: ProxiedRequest): NetworkFault | undefined {
    const { kinds, share, silentMax } = this.#options;
    const draw = this.#random.nextDouble();
    const kind = kinds[Math.floor(this.#random.nextDouble() * kinds.length)]!;
    const amount = this.#random.nextDouble();
    if (draw >= share) return undefined;
    if (SILENT.includes(kind)) {
      if (this.silent === silentMax) return undefined;
      this.silent++;
    }
    this.faultCounts.set(kind, (this.faultCounts.get(kind) ?? 0) + 1);
    const afterBytes = Math.floor(amount * ANSWER_BYTES_MAX);
    switch (kind) {
      case "delay":
        return { kind, ms: amount * DELAY_MS_MAX };
      case "tearRequest":
        return { kind, share: amount };
      case "cutAnswer":
      case "swallowAnswer":
        return { kind, afterBytes };
      default:
        return { kind };
    }
  }
}
