/** Generates the faults of a run from its seed. */

import { Prng } from "@volley/engine/lib/math/prng.js";

export type FaultKind =
  /** SIGKILL of an executor. */
  | "kill"
  /** SIGSTOP of an executor until the driver declares it lost. */
  | "freeze"
  /** SIGSTOP of an executor, and SIGCONT soon after. The executor is delayed but not lost. */
  | "pause"
  /** SIGSTOP, and SIGCONT at about the time the executor is declared lost. A zombie's results must be ignored. */
  | "zombie"
  /** SIGTERM of an executor, which decommissions it. */
  | "leave"
  /** SIGKILL, SIGTERM or SIGINT of the driver. */
  | "driverKill"
  | "driverTerminate"
  | "driverInterrupt";

export interface Fault {
  readonly kind: FaultKind;
  /** The fraction of the workload's ticks after which the fault occurs. */
  readonly at: number;
  /** An additional delay. */
  readonly delayMs: number;
  /** Selects one of the executors that are alive at that time. */
  readonly victim: number;
}

export const LOSS_TIMEOUT_MS = 2_500;
/** How long decommissioning may take. */
export const DECOMMISSION_MS = 8_000;
const EXECUTOR_FAULTS: readonly FaultKind[] = ["kill", "kill", "kill", "freeze", "pause", "zombie", "leave"];
const DRIVER_FAULTS: readonly FaultKind[] = ["driverKill", "driverTerminate", "driverInterrupt"];
/** The fraction of runs in which the driver dies. */
const DRIVER_SHARE = 0.2;
/** Executor losses per run. A task can be lost with its executor this often and still be retried. */
const FAULTS_MAX = 3;
const DELAY_MS_MAX = 60;

export function drawFaults(seed: number): readonly Fault[] {
  const random = new Prng(seed);
  const isDriver = random.nextDouble() < DRIVER_SHARE;
  const count = isDriver ? 1 : 1 + Math.floor(random.nextDouble() * FAULTS_MAX);
  const kinds = isDriver ? DRIVER_FAULTS : EXECUTOR_FAULTS;
  const faults = Array.from({ length: count }, () => ({
    kind: kinds[Math.floor(random.nextDouble() * kinds.length)]!,
    at: random.nextDouble(),
    delayMs: Math.floor(random.nextDouble() * DELAY_MS_MAX),
    victim: Math.floor(random.nextDouble() * 64),
  }));
  return faults.sort((a, b) => a.at - b.at);
}

/** Decommissions one or two executors, with no other faults. */
export function drawDecommissions(seed: number): readonly Fault[] {
  const random = new Prng(seed);
  const faults = Array.from({ length: random.nextDouble() < 0.7 ? 1 : 2 }, () => ({
    kind: "leave" as const,
    at: random.nextDouble() * 0.9,
    delayMs: Math.floor(random.nextDouble() * DELAY_MS_MAX),
    victim: Math.floor(random.nextDouble() * 64),
  }));
  return faults.sort((a, b) => a.at - b.at);
}

/** Returns how long an executor stays stopped, or undefined if it is never resumed. */
export function stoppedMs(kind: FaultKind): number | undefined {
  if (kind === "pause") return LOSS_TIMEOUT_MS * 0.3;
  return kind === "zombie" ? LOSS_TIMEOUT_MS * 1.05 : undefined;
}
