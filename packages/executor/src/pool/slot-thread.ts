/** The main thread's handle for a slot: its worker, the programs sent to it, and its pending call. */

import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { MessageChannel, type MessagePort, Worker } from "node:worker_threads";
import { inheritedFlags } from "@volley/engine/lib/arguments/inherited-flags.js";
import { assert } from "@volley/engine/lib/assert.js";
import { type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import type { Theft } from "@volley/engine/runtime/stealing/stealing-host.js";
import type { StageSpec, TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { OutputChunk } from "@volley/engine/wire/executor-config.js";
import { isDebugged } from "../shared/debugging.js";
import { failureOf } from "../shared/failure.js";
import { type HeapSample, readSample } from "../shared/heap-sample.js";
import {
  CONTROL,
  CONTROL_BYTES,
  type FromSlot,
  type LocalInputBlocks,
  type SlotData,
  type SlotReply,
  type SlotRequest,
  type ToSlot,
} from "../shared/slot-messages.js";
import { ensureWorkingDirectory } from "../shared/working-directory.js";
import { releaseExecutionMemory } from "../slot/slot-memory.js";
import type { OutputRelay } from "./output-relay.js";
import { ProgressReader } from "./progress-reader.js";
import { UnfinishedLines } from "./unfinished-lines.js";

export interface SlotOptions {
  /** The bundled entry point of a slot. */
  readonly entry: URL;
  readonly executorId: string;
  /** The number of slots of the executor. */
  readonly slots: number;
  readonly localDir: string;
  /** On a cluster host, the directory under which the driver's files are unpacked. */
  readonly remoteRoot?: string | undefined;
  /** Set if the driver writes what tasks print. */
  readonly output?: OutputRelay | undefined;
  /** See `ExecutorConfig`. */
  readonly preloads?: readonly string[] | undefined;
  readonly memory: Int32Array;
  /** V8's heap limit for the slot. Blocks do not count toward it. */
  readonly heapMiB: number;
  /** The young generation's part of the heap. */
  readonly youngMiB: number;
}

/** The messages that a SlotThread does not handle itself. */
export type SlotMessage = Exclude<
  FromSlot,
  { type: "call" | "stillPending" | "childProcess" | "output" | "unfinishedLine" | "flushOutput" }
>;

export interface SlotEvents {
  message(slot: SlotThread, message: SlotMessage): void;
  call(slot: SlotThread, request: SlotRequest): SlotReply | Promise<SlotReply>;
  /** The thread has exited. `failure` is the reason. */
  gone(slot: SlotThread, failure: Failure): void;
}

const STACK_MIB = 4;
/** Enables `import.meta.resolve` relative to other files, and silences the warning about that feature. */
const EXEC_ARGV = ["--experimental-import-meta-resolve", "--disable-warning=ExperimentalWarning"];
const OWN_ARGV = inheritedFlags(process.execArgv, "thread");
const isProfiled = OWN_ARGV.some((flag) => flag.startsWith("--cpu-prof"));

/** A thread that has not said for this long what it is waiting for is considered blocked. */
const PENDING_REPORT_MS = 150;

let slots = 0;

export class SlotThread {
  readonly id = ++slots;
  readonly progress = new ProgressReader(() => this.#worker.performance.eventLoopUtilization().idle);
  /** The job of the last task that was sent. */
  jobId = 0;
  readonly #worker: Worker;
  readonly #replyPort: MessagePort;
  readonly #control = new Int32Array(new SharedArrayBuffer(CONTROL_BYTES));
  readonly #memory: Int32Array;
  readonly #events: SlotEvents;
  readonly #output: OutputRelay | undefined;
  readonly #lines = new UnfinishedLines((chunk) => this.#relay(chunk, 0));
  readonly #stagesSent = new Set<number>();
  readonly #envelopesSent = new Set<number>();
  /** The running processes that user code has started in this thread. */
  readonly #childPids = new Set<number>();
  #run = 0;
  #seenSample = -1;
  #seenAt = 0;
  /** The call that the slot is blocked on. */
  #openCall: number | undefined;
  #exitFailure: Failure | undefined;
  #ended = false;
  #exit: Promise<unknown> | undefined;
  #lastPending = { resources: [] as readonly string[], atMs: 0 };

  constructor(options: SlotOptions, events: SlotEvents) {
    const { port1, port2 } = new MessageChannel();
    const data: SlotData = {
      slotId: this.id,
      slots: options.slots,
      executorId: options.executorId,
      localDir: options.localDir,
      remoteRoot: options.remoteRoot,
      terminals: options.output?.terminals,
      preloads: this.id === 1 ? options.preloads : undefined,
      answers: port2,
      control: this.#control,
      memory: options.memory,
      progress: this.progress.cells,
    };
    this.#replyPort = port1;
    this.#memory = options.memory;
    this.#events = events;
    this.#output = options.output;
    port1.unref();
    ensureWorkingDirectory();
    // Node would pause a debugger at the first line of a thread's entry file.
    const entry = isDebugged() ? `require(${JSON.stringify(fileURLToPath(options.entry))})` : options.entry;
    this.#worker = new Worker(entry, {
      eval: isDebugged(),
      workerData: data,
      transferList: [port2],
      name: `slot ${this.id}`,
      execArgv: [...EXEC_ARGV, ...OWN_ARGV],
      resourceLimits: {
        maxOldGenerationSizeMb: options.heapMiB,
        maxYoungGenerationSizeMb: options.youngMiB,
        stackSizeMb: STACK_MIB,
      },
    });
    this.#worker.on("message", (message: FromSlot) => this.#receive(message));
    this.#worker.on("messageerror", (error) => this.#recordError(error));
    this.#worker.on("error", (error) => this.#recordError(error));
    this.#worker.on("exit", (code) => this.#exited(code));
  }

  /**
   * Sends a task, with any parts of its program that the slot lacks, and returns the run number. With `ahead`, the task
   * starts after the current one.
   */
  start(
    task: TaskSpec,
    stage: StageSpec,
    envelopeOf: (id: number) => Uint8Array,
    blocks: LocalInputBlocks,
    ahead = false,
    theft?: Theft,
  ): number {
    const run = ++this.#run;
    this.jobId = task.jobId;
    if (ahead) Atomics.store(this.#control, CONTROL.aheadRun, run);
    const envelopes: [number, Uint8Array][] = [];
    const stageIsNew = !this.#stagesSent.has(stage.stageKey);
    if (stageIsNew) {
      this.#stagesSent.add(stage.stageKey);
      for (const [id] of stage.bindings) {
        if (this.#envelopesSent.has(id)) continue;
        this.#envelopesSent.add(id);
        envelopes.push([id, envelopeOf(id)]);
      }
    }
    this.#post({ type: "task", run, task, stage: stageIsNew ? stage : undefined, envelopes, blocks, ahead, theft });
    return run;
  }

  hasStage(stageKey: number): boolean {
    return this.#stagesSent.has(stageKey);
  }

  /** Whether the run was sent ahead and the slot has not started it yet. */
  isAhead(run: number): boolean {
    return Atomics.load(this.#control, CONTROL.aheadRun) === run;
  }

  /** Reclaims a run that was sent ahead. Returns false if the slot has already started it. */
  takeBack(run: number): boolean {
    return Atomics.compareExchange(this.#control, CONTROL.aheadRun, run, 0) === run;
  }

  forget(stages: readonly number[], envelopes: readonly number[]): void {
    const known = {
      stages: stages.filter((key) => this.#stagesSent.delete(key)),
      envelopes: envelopes.filter((id) => this.#envelopesSent.delete(id)),
    };
    if (known.stages.length + known.envelopes.length > 0) this.#post({ type: "forget", ...known });
  }

  get threadId(): number {
    return this.#worker.threadId;
  }

  /** Makes an idle thread run some JavaScript, with a message that changes nothing. */
  wake(): void {
    this.#post({ type: "forget", stages: [], envelopes: [] });
  }

  forgetOutputs(): void {
    this.#post({ type: "forgetOutputs" });
  }

  /** Returns the thread's latest heap sample. Its age is measured from when this method first saw it. */
  sample(): HeapSample & { readonly ageMs: number } {
    const sample = readSample(this.#control);
    const now = performance.now();
    if (sample.samples !== this.#seenSample) {
      this.#seenSample = sample.samples;
      this.#seenAt = now;
    }
    return { ...sample, ageMs: now - this.#seenAt };
  }

  /** Sets the task's cancellation flag and interrupts any call that it is blocked on. With `isGraceful`, its signal is not aborted yet. */
  cancel(run: number, isGraceful = false): void {
    Atomics.store(this.#control, CONTROL.gracefulRun, isGraceful ? run : 0);
    Atomics.store(this.#control, CONTROL.cancelledRun, run);
    this.progress.interrupt();
    this.#post({ type: "cancel", run });
    if (this.#openCall === undefined) return;
    const failure = failureOf(new VolleyError("CANCELLED", "the task was cancelled"));
    this.#reply(this.#openCall, { failure });
  }

  /** Whether the task has asked not to be terminated until a native call returns. */
  get isInNativeCall(): boolean {
    return Atomics.load(this.#control, CONTROL.nativeCalls) > 0;
  }

  /** Whether a task of this thread has ever asked for that. */
  get hasCalledNative(): boolean {
    return Atomics.load(this.#control, CONTROL.hasCalledNative) > 0;
  }

  /** Resolves when the thread is gone, which V8 may delay while native code runs in it. */
  async terminate(why: Failure): Promise<void> {
    this.#exitFailure ??= why;
    await this.#worker.terminate();
  }

  /** Resolves when the thread has finished the work that its tasks left pending, and has exited. */
  async exitWhenIdle(): Promise<void> {
    if (this.#ended || this.#run === 0) return;
    if (this.#exit === undefined) this.#post({ type: "exitWhenIdle" });
    this.#exit ??= new Promise((resolve) => this.#worker.once("exit", resolve));
    await this.#exit;
  }

  /** Says what keeps the thread alive after `exitWhenIdle`. */
  get pendingWork(): readonly string[] {
    if (this.#ended || this.#exit === undefined) return [];
    const { resources, atMs } = this.#lastPending;
    if (performance.now() - atMs > PENDING_REPORT_MS) return ["a callback that is blocking its thread"];
    return resources.length > 0 ? resources : ["background work"];
  }

  /** Stops a healthy slot. A profiled slot exits by itself after its task, or its profile would not be written. */
  async leave(why: Failure): Promise<void> {
    if (!isProfiled) return this.terminate(why);
    this.#exitFailure ??= why;
    const gone = once(this.#worker, "exit");
    this.#post({ type: "leave" });
    await gone;
  }

  #post(message: ToSlot): void {
    this.#worker.postMessage(message);
  }

  #receive(message: FromSlot): void {
    if (message.type === "call") return this.#serve(message.call, message.request);
    if (message.type === "output") return this.#relay(this.#lines.endWith(message.chunk), message.bytes);
    if (message.type === "unfinishedLine") return this.#lines.add(message.chunk);
    if (message.type === "flushOutput") return this.#output?.flush();
    if (message.type === "childProcess") {
      if (message.isRunning) this.#childPids.add(message.pid);
      else this.#childPids.delete(message.pid);
      return;
    }
    if (message.type === "stillPending") {
      this.#lastPending = { resources: message.resources, atMs: performance.now() };
      return;
    }
    if (message.type === "exiting" || message.type === "lateError") this.#exitFailure ??= message.failure;
    this.#events.message(this, message);
  }

  #relay(chunk: OutputChunk, bytes: number): void {
    this.#output?.write(chunk, () => {
      Atomics.sub(this.#control, CONTROL.unwrittenBytes, bytes);
      Atomics.notify(this.#control, CONTROL.unwrittenBytes);
    });
  }

  #serve(call: number, request: SlotRequest): void {
    assert(this.#openCall === undefined, "a slot waits for one reply at a time");
    this.#openCall = call;
    const fail = (error: unknown) => this.#reply(call, { failure: failureOf(error) });
    try {
      const answer = this.#events.call(this, request);
      if (answer instanceof Promise) answer.then((value) => this.#reply(call, { value }), fail);
      else this.#reply(call, { value: answer });
    } catch (error) {
      fail(error);
    }
  }

  #reply(call: number, content: { value: SlotReply } | { failure: Failure }): void {
    // The call was cancelled while pending, so the slot already has its reply.
    if (this.#openCall !== call) return;
    this.#openCall = undefined;
    this.#replyPort.postMessage({ call, ...content });
    Atomics.add(this.#control, CONTROL.answers, 1);
    Atomics.notify(this.#control, CONTROL.answers);
  }

  #recordError(error: unknown): void {
    const outOfMemory = (error as NodeJS.ErrnoException | null)?.code === "ERR_WORKER_OUT_OF_MEMORY";
    const message = error instanceof Error ? error.message : String(error);
    this.#exitFailure ??= failureOf(
      outOfMemory
        ? new VolleyError("OUT_OF_MEMORY", "the task ran out of memory", { cause: error })
        : new VolleyError("SLOT_LOST", `a worker thread ended: ${message}`, { cause: error }),
    );
  }

  #exited(code: number): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#replyPort.close();
    this.#output?.flush();
    for (const pid of this.#childPids) killProcess(pid);
    releaseExecutionMemory(this.#control, this.#memory);
    const silent = new VolleyError("SLOT_LOST", `a worker thread ended with status ${code}`);
    this.#events.gone(this, this.#exitFailure ?? failureOf(silent));
  }
}

function killProcess(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has ended by itself, or has changed its user and is out of reach.
  }
}
