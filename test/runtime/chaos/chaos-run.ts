/**
 * Runs one workload under injected faults and checks the invariants: the run ends in bounded time with the oracle's
 * answer or a VolleyError with a code, and leaves no process or file behind.
 */

import { existsSync, mkdirSync, rmSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { isRunning, lingering, type ScriptEnd, ScriptProcess } from "../../kit/script-process.js";
import { DECOMMISSION_MS, drawFaults, type Fault, LOSS_TIMEOUT_MS, stoppedMs } from "./faults.js";
import { digestOf, type VictimLine, type VictimOptions } from "./victim-lines.js";
import { linesOfSaved, WORKLOADS, type WorkloadName } from "./workloads.js";

const ROTATION = Object.keys(WORKLOADS) as WorkloadName[];
const MASTERS = ["local-cluster[3,1,256]", "local-cluster[2,2,256]"];
const HEARTBEAT_MS = 250;
/** A run takes seconds. The limit allows for a heavily loaded machine. */
const LIMIT_MS = 60_000;
/** Extra time after the decommission timeout, for the executor to report and exit on a busy machine. */
const DECOMMISSION_SLACK_MS = 6_000;

export interface ChaosRun {
  readonly seed: number;
  readonly workload: WorkloadName;
  readonly master: string;
  readonly faults: readonly Fault[];
  /** The number of faults that hit a running process. */
  readonly injected: number;
  readonly lost: readonly string[];
  readonly outcome: "answer" | "driver died" | `error ${string}`;
  /** The violated invariants. Empty if the run passed. */
  readonly violations: readonly string[];
  readonly tookMs: number;
}

const digests = new Map<WorkloadName, string>();

function expectedDigest(workload: WorkloadName): string {
  let digest = digests.get(workload);
  if (digest === undefined) {
    digest = digestOf(WORKLOADS[workload].expected());
    digests.set(workload, digest);
  }
  return digest;
}

/** `script` is the bundled victim. `directory` is created and then removed. */
export async function chaosRun(
  script: string,
  directory: string,
  seed: number,
  faults: readonly Fault[] = drawFaults(seed),
  workload: WorkloadName = ROTATION[seed % ROTATION.length]!,
): Promise<ChaosRun> {
  const master = MASTERS[Math.floor(seed / ROTATION.length) % MASTERS.length]!;
  mkdirSync(directory);
  const options: VictimOptions = {
    workload,
    master,
    directory,
    executorLossTimeoutMs: LOSS_TIMEOUT_MS,
    heartbeatIntervalMs: HEARTBEAT_MS,
    decommissionTimeoutMs: DECOMMISSION_MS,
  };
  const injector = new FaultInjector(faults, WORKLOADS[workload].ticks);
  const victim = new ScriptProcess(script, [JSON.stringify(options)], directory, LIMIT_MS, (line) =>
    injector.onLine(JSON.parse(line) as VictimLine, victim),
  );
  const end = await victim.ended;
  injector.end();
  const violations = [
    ...violationsOf(injector, end, workload, directory, faults),
    ...victim.left().map((path) => `left the file ${path}`),
    ...(await lingering(injector.pids)).map((pid) => `left the process ${pid}`),
  ];
  rmSync(directory, { recursive: true });
  const outcome = injector.outcome ?? "driver died";
  const { injected, lost } = injector;
  return { seed, workload, master, faults, injected, lost, outcome, violations, tookMs: end.tookMs };
}

/** Injects faults into the victim as it reports its progress. */
class FaultInjector {
  readonly pids = new Set<number>();
  readonly lost: string[] = [];
  outcome: "answer" | `error ${string}` | undefined;
  digest: string | undefined;
  message = "";
  injected = 0;
  outputsLost = 0;
  /** Executors that were decommissioned but did not exit in time. */
  readonly overdue: number[] = [];
  readonly #decommissioning = new Set<number>();
  readonly #waiting: Fault[];
  readonly #faults: readonly Fault[];
  readonly #ticks: number;
  readonly #timers = new Set<NodeJS.Timeout>();
  #ticked = 0;

  constructor(faults: readonly Fault[], ticks: number) {
    this.#faults = faults;
    this.#waiting = [...faults];
    this.#ticks = ticks;
  }

  onLine(line: VictimLine, script: ScriptProcess): void {
    if (line.kind === "executors") for (const pid of line.pids) this.pids.add(pid);
    else if (line.kind === "lost") this.lost.push(line.reason);
    else if (line.kind === "outputsLost") {
      // After the job, `stop` ends the other executors, and so takes away the time to migrate.
      if (this.outcome === undefined) this.outputsLost += line.count;
    } else if (line.kind === "answer") {
      this.outcome = "answer";
      this.digest = line.digest;
    } else if (line.kind === "error") {
      this.outcome = `error ${line.code ?? "without a code"}`;
      this.message = line.message;
    } else this.#tick(script);
  }

  /** Resumes any stopped processes, so that the test itself leaves nothing behind. */
  end(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    for (const pid of this.pids) if (isRunning(pid)) process.kill(pid, "SIGCONT");
  }

  #tick(script: ScriptProcess): void {
    this.#ticked++;
    while (this.#waiting.length > 0 && this.#waiting[0]!.at * this.#ticks <= this.#ticked) {
      const fault = this.#waiting.shift() as Fault;
      this.#after(fault.delayMs, () => this.#inject(fault, script));
    }
  }

  #inject({ kind, victim }: Fault, script: ScriptProcess): void {
    if (kind === "driverKill" || kind === "driverTerminate" || kind === "driverInterrupt") {
      const signals = { driverKill: "SIGKILL", driverTerminate: "SIGTERM", driverInterrupt: "SIGINT" } as const;
      if (script.child.kill(signals[kind])) this.injected++;
      return;
    }
    // A second SIGTERM makes a decommissioning executor exit immediately. Another test covers that.
    const living = [...this.pids].filter(
      (pid) => isRunning(pid) && !(kind === "leave" && this.#decommissioning.has(pid)),
    );
    const pid = living[victim % Math.max(1, living.length)];
    if (pid === undefined) return;
    this.injected++;
    if (kind === "leave") return this.#decommission(pid);
    process.kill(pid, kind === "kill" ? "SIGKILL" : "SIGSTOP");
    const backAfter = stoppedMs(kind);
    if (backAfter !== undefined) this.#after(backAfter, () => isRunning(pid) && process.kill(pid, "SIGCONT"));
  }

  #decommission(pid: number): void {
    this.#decommissioning.add(pid);
    process.kill(pid, "SIGTERM");
    this.#after(DECOMMISSION_MS + DECOMMISSION_SLACK_MS, () => {
      // An executor that was stopped in the meantime is removed by other means.
      if (isRunning(pid) && this.#faultsAre("leave")) this.overdue.push(pid);
    });
  }

  #faultsAre(kind: Fault["kind"]): boolean {
    return this.#faults.every((fault) => fault.kind === kind);
  }

  #after(ms: number, action: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      action();
    }, ms);
    this.#timers.add(timer);
  }
}

function violationsOf(
  injector: FaultInjector,
  end: ScriptEnd,
  workload: WorkloadName,
  directory: string,
  faults: readonly Fault[],
): string[] {
  const found: string[] = [];
  if (end.hung) found.push(`did not end within ${LIMIT_MS} ms`);
  if (injector.digest !== undefined && injector.digest !== expectedDigest(workload)) found.push("a wrong answer");
  if (injector.outcome === "error without a code") found.push(`not a VolleyError: ${injector.message}`);
  if (injector.outcome === "error INTERNAL") found.push(`internal error: ${injector.message}`);
  const driverWasHit = faults.some(({ kind }) => kind.startsWith("driver"));
  if (injector.outcome === undefined && !driverWasHit && !end.hung) {
    found.push(`neither an answer nor an error: ${end.signal ?? end.code} ${end.stderr}`);
  }
  // A task may be lost with its executor four times, so fewer losses must not fail the job.
  if (injector.outcome?.startsWith("error") && !driverWasHit)
    found.push(`failed with ${injector.outcome}: ${injector.message}; lost: ${injector.lost.join(", ")}`);
  for (const pid of injector.overdue) found.push(`executor ${pid} did not finish decommissioning in time`);
  const [only] = faults;
  if (faults.length === 1 && only?.kind === "leave" && injector.outputsLost > 0)
    found.push(`${injector.outputsLost} map outputs were lost although the executor had time to migrate them`);
  if (workload === "saveAsTextFile" && hasSuccessMarker(directory) && !isSaveComplete(directory)) {
    found.push("an incomplete save is marked as complete");
  }
  return found;
}

/** Readers treat a save without _SUCCESS as incomplete. */
function hasSuccessMarker(directory: string): boolean {
  return existsSync(`${directory}/saved/_SUCCESS`);
}

function isSaveComplete(directory: string): boolean {
  return isDeepStrictEqual(linesOfSaved(`${directory}/saved`), WORKLOADS.saveAsTextFile.expected());
}
