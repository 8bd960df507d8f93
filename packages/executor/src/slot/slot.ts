/**
 * A slot is a worker thread that runs one task at a time. It receives instructions as worker messages. A running task
 * occupies the thread, and makes its requests to the main thread through SlotChannel.
 *
 * A task's result must be posted from a later macrotask, so that an unhandled rejection is attributed to that task and
 * not to the next one.
 */

import { parentPort, threadId, workerData } from "node:worker_threads";
import { keepImplicitMethods, restoreImplicitMethods } from "@volley/engine/closure/implicit-methods.js";
import { registeredValue } from "@volley/engine/closure/known-values.js";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { TASK_FINDINGS_MAX, type TaskWarning } from "@volley/engine/lib/task-warnings.js";
import { useHiddenClasses } from "@volley/engine/lib/values/hidden-class.js";
import { conditionError } from "@volley/engine/lib/warning-codes.js";
import type { MapOutput } from "@volley/engine/runtime/shuffle/map-output.js";
import { hasPendingSetups, runSetups } from "@volley/engine/runtime/slot/slot-setups.js";
import type { CodeHost, CreateStageRunner, StageRunner, TaskOutcome } from "@volley/engine/runtime/stage-runner.js";
import { MODIFIED_EXIT_CODE } from "@volley/engine/runtime/task/state-messages.js";
import type { StageSpec } from "@volley/engine/runtime/task/task-spec.js";
import { failureOf } from "../shared/failure.js";
import { GarbageTracker } from "../shared/garbage-tracker.js";
import { ProcessMemory } from "../shared/process-memory.js";
import { collectFreed, recordActivity, watchSharedMemory } from "../shared/shared-memory.js";
import { SlotChannel } from "../shared/slot-channel.js";
import {
  CONTROL,
  type FromSlot,
  type RunTask,
  type SlotData,
  type TaskSuccess,
  type ToSlot,
} from "../shared/slot-messages.js";
import { ThreadVariables } from "../shared/task-environment.js";
import { OutputCache } from "../shuffle/output-cache.js";
import { refuseCapturedConnections } from "./captured-connections.js";
import { beforeChildProcesses, reportChildProcesses } from "./child-processes.js";
import { createCodeHost } from "./code-host.js";
import { saveCompileCache } from "./compile-cache.js";
import { forwardOutput, writeThrough } from "./console-output.js";
import { watchIntrinsics } from "./intrinsics.js";
import { LocalOutput } from "./local-output.js";
import { OpenHandles } from "./open-handles.js";
import { PendingWork } from "./pending-work.js";
import { RemoteCode } from "./remote-code.js";
import { singleThreadAddonError } from "./single-thread-addon.js";
import type { SlotCancellation } from "./slot-cancellation.js";
import { SlotIo } from "./slot-io.js";
import { TaskProfiler } from "./task-profiler.js";

/**
 * After this much idle time, a slot checks its intrinsics, so that the next job does not have to wait for the check.
 */
const CHECK_AFTER_MS = 1;
/** The idle check is skipped after this many tasks, because its cost is negligible next to a job of that size. */
const FEW_TASKS = 4;
/** A cancelled task that ignores its signal for this long has its completion listeners run before it is terminated. */
const ABANDON_AFTER_MS = 250;

export function startSlot(createStageRunner: CreateStageRunner): void {
  const port = parentPort;
  assert(port !== null, `a slot is a worker thread (this is thread ${threadId})`);
  const post = port.postMessage.bind(port) as (message: FromSlot) => void;
  const data = workerData as SlotData;
  const pendingWork = new PendingWork();
  const slot = new Slot(data, post, createStageRunner);
  if (data.terminals === undefined) {
    writeThrough();
  } else {
    slot.output.install(data.terminals);
    // A child process writes to the terminal or the file by itself, and must not overtake earlier lines.
    beforeChildProcesses(() => slot.output.awaitWritten());
  }
  if (data.remoteRoot !== undefined) slot.forwardOutput();
  useHiddenClasses(true);
  watchExits(post, slot);
  reportChildProcesses(post);
  refuseCapturedConnections((error) => abort(post, slot, error));
  port.on("message", (message: ToSlot) => {
    if (message.type !== "exitWhenIdle") return slot.receive(message);
    process.once("beforeExit", () => {
      if (takeExitCode()) abort(post, slot, conditionError("CAPTURE_MODIFIED", MODIFIED_EXIT_CODE));
    });
    void pendingWork.exitWhenIdle(port, (resources) => post({ type: "stillPending", resources }));
  });
  post({ type: "ready" });
  for (const name of data.preloads ?? []) preload(name);
}

function preload(name: string): void {
  try {
    (registeredValue(name) as () => unknown)();
  } catch {
    // A task that needs the library loads it again, and reports the error.
  }
}

class Slot {
  readonly output: LocalOutput;
  readonly #data: SlotData;
  readonly #channel: SlotChannel;
  readonly #outputs: OutputCache;
  readonly #garbage: GarbageTracker;
  readonly #createStageRunner: CreateStageRunner;
  readonly #codeHost: CodeHost;
  readonly #stages = new Map<number, StageSpec>();
  readonly #runners = new Map<number, StageRunner>();
  readonly #envelopes = new Map<number, Uint8Array>();
  readonly #variables: ThreadVariables;
  readonly #remoteCode: RemoteCode | undefined;
  readonly #handles = new OpenHandles();
  #intrinsicsChange = watchIntrinsics();
  readonly #now = performance.now.bind(performance);
  readonly #setImmediate = setImmediate;
  readonly #setTimeout = setTimeout;
  readonly #clearTimeout = clearTimeout;
  /** The original `process.exit`. The one that user code sees also notifies the main thread. */
  readonly #exit = process.exit.bind(process);
  readonly #exchange = Atomics.compareExchange;
  /** The task that was sent ahead while another was running. */
  #next: RunTask | undefined;
  #cancellation: SlotCancellation | undefined;
  #isOver = false;
  #forwardsOutput = false;
  /** It is created for the first task that is profiled, and then used for all. */
  #profiler: TaskProfiler | undefined;
  #jobId = -1;
  /** How many tasks of the current job have run in this slot. */
  #tasksOfJob = 0;
  #checkTimer: NodeJS.Timeout | undefined;
  /** Whether the intrinsics have been checked since the last task. */
  #isChecked = false;
  #changed: string | undefined;
  #needsNewThread = false;
  /** The running attempt, to which uncaught errors are attributed. */
  running: RunTask | undefined;

  constructor(data: SlotData, post: (message: FromSlot) => void, createStageRunner: CreateStageRunner) {
    this.#data = data;
    this.output = new LocalOutput(data.control, post);
    const { remoteRoot } = data;
    const codeHost = createCodeHost();
    this.#channel = new SlotChannel(post, data.answers, data.control);
    this.#remoteCode = remoteRoot === undefined ? undefined : new RemoteCode(codeHost, this.#channel, remoteRoot);
    this.#codeHost = this.#remoteCode ?? codeHost;
    this.#variables = new ThreadVariables(remoteRoot === undefined ? {} : { ...process.env });
    watchSharedMemory(new ProcessMemory(data.memory));
    this.#outputs = new OutputCache(data.memory);
    this.#garbage = new GarbageTracker(data.memory, () => {
      this.#outputs.clearIfStale();
      collectFreed();
    });
    this.#createStageRunner = createStageRunner;
  }

  receive(message: Exclude<ToSlot, { type: "exitWhenIdle" }>): void {
    if (message.type === "leave") return this.#exit();
    if (message.type === "cancel") return this.#cancel(message.run);
    if (message.type === "forgetOutputs") {
      this.#outputs.clearIfStale();
      return this.#garbage.pass();
    }
    if (message.type === "forget") {
      for (const key of message.stages) {
        this.#stages.delete(key);
        this.#runners.delete(key);
      }
      for (const id of message.envelopes) this.#envelopes.delete(id);
      return;
    }
    if (this.#isOver) return;
    this.#storeProgram(message);
    if (this.running !== undefined) this.#next = message;
    else if (!this.#isReclaimed(message)) this.#begin(message);
  }

  forwardOutput(): void {
    if (!this.#forwardsOutput) forwardOutput((text) => this.#channel.post({ type: "printed", text }));
    this.#forwardsOutput = true;
  }

  #cancel(run: number): void {
    if (this.running?.run !== run) return;
    this.#cancellation?.poll();
    if (this.#cancellation?.signal.aborted !== true) return;
    this.#setTimeout(() => {
      if (this.running?.run === run) this.#cancellation?.onAbandoned?.();
    }, ABANDON_AFTER_MS).unref();
  }

  /**
   * Stores a task's program, even if the task is later reclaimed, because it is not sent again. Avoids iterators, which
   * a task may have modified.
   */
  #storeProgram({ envelopes, stage }: RunTask): void {
    for (let index = 0; index < envelopes.length; index++) {
      const envelope = envelopes[index]!;
      this.#envelopes.set(envelope[0], envelope[1]);
    }
    if (stage !== undefined) this.#stages.set(stage.stageKey, stage);
  }

  /** Stops running tasks. The main thread will terminate this slot and reassign any task that it sent ahead. */
  giveUp(): void {
    this.running = undefined;
    this.#next = undefined;
    this.#isOver = true;
  }

  #isReclaimed({ run, ahead }: RunTask): boolean {
    return ahead && this.#exchange(this.#data.control, CONTROL.aheadRun, run, 0) !== run;
  }

  /** Returns false if the task cannot run in this slot. */
  #begin(message: RunTask): boolean {
    const { run, task } = message;
    // Check this first, because the code below may break if intrinsics were modified.
    if (task.jobId !== this.#jobId && !this.#enterJob(task.jobId, run)) return false;
    if (this.#needsNewThread || this.#variables.needsNewThread(this.#stages.get(task.stageKey)?.environment)) {
      const what = this.#needsNewThread ? "the state of a library" : "the time zone";
      return this.#refuse(run, what);
    }
    this.#clearTimeout(this.#checkTimer);
    this.#isChecked = false;
    this.#start(message);
    return true;
  }

  /** Called for a job's first task in this slot. Returns false if an earlier job has modified the intrinsics. */
  #enterJob(jobId: number, run: number): boolean {
    if (!this.#isChecked && this.#jobId !== -1) this.#checkIntrinsics();
    if (this.#changed !== undefined) return this.#refuse(run, this.#changed);
    this.#jobId = jobId;
    this.#tasksOfJob = 0;
    return true;
  }

  #refuse(run: number, what: string): false {
    this.#channel.post({ type: "tainted", run, what, hasPendingWork: this.hasPendingWork });
    this.giveUp();
    return false;
  }

  #checkIntrinsics(): void {
    restoreImplicitMethods();
    this.#changed = this.#intrinsicsChange();
    this.#isChecked = true;
  }

  #start(message: RunTask): void {
    this.running = message;
    this.output.beginTask();
    this.#channel.begin(message.run);
    const services = {
      outputs: this.#outputs,
      garbage: this.#garbage,
      inputBlocks: new Map(message.blocks),
      useVariablesOf: this.#variables.useVariablesOf,
    };
    const io = new SlotIo(this.#data, this.#channel, services, message.task);
    this.#cancellation = io.cancellation;
    const startedAt = this.#now();
    const succeed = (outcome: TaskOutcome) =>
      this.#end(message, io, () => ({
        type: "succeeded",
        run: message.run,
        outcome: shareable(outcome, io, message.theft ? undefined : this.#stages.get(message.task.stageKey)?.shuffleId),
        metrics: io.metrics,
        runMs: this.#now() - startedAt,
      }));
    const fail = (error: unknown) =>
      this.#end(message, io, () =>
        this.#channel.cancelled
          ? { type: "cancelled", run: message.run }
          : {
              type: "failed",
              run: message.run,
              failure: failureOf(this.#attributeError(error)),
              metrics: io.metrics,
              runMs: this.#now() - startedAt,
            },
      );
    try {
      const environment = this.#stages.get(message.task.stageKey)?.environment;
      this.#variables.adopt(environment);
      this.#remoteCode?.adopt(environment);
      if (environment?.recordsOutput === true) this.forwardOutput();
      if (environment?.profile === true) this.#profiler ??= new TaskProfiler();
      this.#profiler?.beginTask();
      const run = () => this.#runnerOf(message.task.stageKey).run(message.task, io, message.theft);
      const setups = environment?.setups;
      const outcome =
        setups !== undefined && hasPendingSetups(setups)
          ? runSetups(setups, io, this.#codeHost).then(() => {
              // A polyfill that a setup has installed is meant to stay.
              keepImplicitMethods();
              this.#intrinsicsChange = watchIntrinsics();
              return run();
            })
          : run();
      if (outcome instanceof Promise) outcome.then(succeed, fail);
      else succeed(outcome);
    } catch (error) {
      fail(error);
    }
  }

  /** Attributes an apparent internal error to an addon, or to user code that has modified intrinsics, which Volley relies on. */
  #attributeError(error: unknown): unknown {
    const ofAddon = singleThreadAddonError(error);
    if (ofAddon !== undefined) return ofAddon;
    if (VolleyError.is(error) && error.code !== "INTERNAL") return error;
    restoreImplicitMethods();
    const what = this.#intrinsicsChange();
    if (what === undefined) return error;
    return new VolleyError("SLOT_LOST", `the task failed after user code had changed ${what}`, { cause: error });
  }

  #end(message: RunTask, io: SlotIo, last: () => FromSlot): void {
    recordActivity();
    this.#needsNewThread ||= io.state.needsNewThread;
    let outcomeMessage: FromSlot;
    try {
      outcomeMessage = last();
      if (outcomeMessage.type === "succeeded") io.keepMapOutput();
      io.end();
      const nodes = this.#profiler?.endTask() ?? [];
      if (nodes.length > 0) this.#channel.post({ type: "profiled", stageId: message.task.stageId, nodes });
    } catch (error) {
      outcomeMessage = {
        type: "failed",
        run: message.run,
        failure: failureOf(this.#attributeError(error)),
        metrics: io.metrics,
        runMs: 0,
      };
    }
    this.#setImmediate(() => this.#checkHandles(message, outcomeMessage));
  }

  #checkHandles(message: RunTask, outcomeMessage: FromSlot): void {
    const hasPiledUp = this.#handles.afterTask();
    this.#needsNewThread ||= hasPiledUp;
    const { warning } = this.#handles;
    let reported = warning === undefined ? outcomeMessage : withWarning(outcomeMessage, [warning, "COSTLY_CAPTURE"]);
    if (takeExitCode()) reported = withWarning(reported, [MODIFIED_EXIT_CODE, "CAPTURE_MODIFIED"]);
    this.#reportOutcome(message, reported);
  }

  /** Whether the last task that has ended has left timers, requests or other work behind. */
  get hasPendingWork(): boolean {
    return this.#handles.hasAny;
  }

  /** Reports a task's outcome and starts the next task. */
  #reportOutcome(message: RunTask, outcomeMessage: FromSlot): void {
    // An uncaught error has already been reported for this run.
    if (this.running !== message) return;
    this.output.endTask();
    this.running = undefined;
    this.#cancellation = undefined;
    // Claim the next task before reporting, because the report makes the main thread send another one ahead.
    const next = this.#next === undefined || this.#isReclaimed(this.#next) ? undefined : this.#next;
    this.#next = undefined;
    this.#channel.post(outcomeMessage);
    if (this.#tasksOfJob === 0) saveCompileCache();
    this.#tasksOfJob++;
    if (next !== undefined && this.#begin(next)) return;
    if (this.#tasksOfJob <= FEW_TASKS)
      this.#checkTimer = this.#setTimeout(() => this.#checkIntrinsics(), CHECK_AFTER_MS);
  }

  #runnerOf(stageKey: number): StageRunner {
    let runner = this.#runners.get(stageKey);
    if (runner === undefined) {
      const spec = this.#stages.get(stageKey);
      assert(spec !== undefined, `stage ${stageKey} arrived before its first task`);
      runner = this.#createStageRunner(spec, (id) => this.#envelopeOf(id), this.#codeHost);
      this.#runners.set(stageKey, runner);
    }
    return runner;
  }

  #envelopeOf(id: number): Uint8Array {
    const bytes = this.#envelopes.get(id);
    assert(bytes !== undefined, `envelope ${id} arrived before its first task`);
    return bytes;
  }
}

/** Moves a task's output to shared memory for the main thread. Bytes allocated elsewhere are copied once. */
function shareable(outcome: TaskOutcome, io: SlotIo, shuffleId: number | undefined): TaskSuccess {
  const { result, mapOutput, accumulators } = outcome;
  assert(
    (mapOutput === undefined) === (shuffleId === undefined),
    "a task has a map output if and only if it belongs to a map stage",
  );
  return {
    result: result === undefined ? undefined : io.shared(result),
    mapOutput:
      mapOutput === undefined || shuffleId === undefined
        ? undefined
        : { ...mapOutput, bytes: isBytes(mapOutput.bytes) ? io.shared(mapOutput.bytes) : mapOutput.bytes, shuffleId },
    accumulators: accumulators === undefined ? undefined : io.shared(accumulators),
    warnings: unlessEmpty([...io.state.warnings]),
    findings: unlessEmpty(io.state.findings.list().slice(0, TASK_FINDINGS_MAX)),
    keyTypes: unlessEmpty(io.state.keyTypes),
  };
}

/** Returns whether user code has set a status for the process other than 0, and resets it. */
function takeExitCode(): boolean {
  const isSet = Number(process.exitCode ?? 0) !== 0;
  if (isSet) process.exitCode = 0;
  return isSet;
}

function withWarning(message: FromSlot, warning: TaskWarning): FromSlot {
  if (message.type !== "succeeded") return message;
  return {
    ...message,
    outcome: { ...message.outcome, warnings: [...(message.outcome.warnings ?? []), warning] },
  };
}

function isBytes(output: MapOutput["bytes"]): output is Uint8Array {
  return output instanceof Uint8Array;
}

/** Has the main thread fail the running task and end this thread. */
function abort(post: (message: FromSlot) => void, slot: Slot, error: VolleyError): void {
  slot.giveUp();
  slot.output.endTask();
  post({ type: "lateError", failure: failureOf(error) });
}

/** Reports uncaught errors and user calls to process.exit to the main thread before the slot exits. */
function watchExits(post: (message: FromSlot) => void, slot: Slot): void {
  // Repeating the running task would not repeat the work of earlier ones, which ends with the thread.
  const details = () => ({ isUserCrash: true, isPermanent: slot.hasPendingWork });
  const late = (error: unknown) => {
    const message = `uncaught error: ${error instanceof Error ? error.message : String(error)}`;
    abort(post, slot, new VolleyError("SLOT_LOST", message, { cause: error, details: details() }));
  };
  process.on("uncaughtException", late);
  process.on("unhandledRejection", late);
  const exit = process.exit.bind(process);
  process.exit = ((code?: number) => {
    const exitCall = new Error("process.exit was called here");
    const status = Number(code ?? process.exitCode ?? 0);
    const lost = new VolleyError("SLOT_LOST", `user code called process.exit(${status})`, {
      cause: exitCall,
      details: details(),
    });
    slot.output.endTask();
    post({ type: "exiting", code: status, failure: failureOf(lost) });
    exit(code);
  }) as typeof process.exit;
}

function unlessEmpty<T>(items: T[]): T[] | undefined {
  return items.length === 0 ? undefined : items;
}
