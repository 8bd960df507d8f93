/** What the parts of the slot pool share: its slots, its tasks, its timers and its host. */

import type { CallNode } from "@volley/engine/lib/call-tree.js";
import type { Failure } from "@volley/engine/lib/errors.js";
import type { Theft } from "@volley/engine/runtime/stealing/stealing-host.js";
import type { TaskMetrics } from "@volley/engine/runtime/task/task-metrics.js";
import { ROW_GRACE_MS, type TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import type { LateFailure, TaskProgressReport } from "@volley/engine/wire/messages.js";
import { TaskTable } from "../core/task-table.js";
import type { LocalInputBlocks, ServiceRequest, SlotReply, TaskSuccess } from "../shared/slot-messages.js";
import type { SlotOptions, SlotThread } from "./slot-thread.js";
import { WorkStealing } from "./work-stealing.js";

export type TaskEnding =
  | {
      readonly outcome: "succeeded";
      readonly success: TaskSuccess;
      readonly metrics: TaskMetrics;
      readonly runMs: number;
    }
  | {
      readonly outcome: "failed";
      readonly failure: Failure;
      readonly metrics?: TaskMetrics | undefined;
      readonly runMs: number;
    }
  | { readonly outcome: "killed" };

/** The interface through which the slot pool calls the executor. */
export interface SlotPoolHost {
  taskEnded(task: TaskSpec, ending: TaskEnding): void;
  /** Work that a task had left pending has failed, or has been cut off. */
  failedLate(late: LateFailure): void;
  /** Describes the rows that a task is running. */
  rowsOf(taskId: number): Promise<string>;
  localInputBlocks(task: TaskSpec): LocalInputBlocks;
  serve(slotId: number, task: TaskSpec, request: ServiceRequest): SlotReply | Promise<SlotReply>;
  closeStream(slotId: number, stream: number): void;
  progressed(reports: TaskProgressReport[]): void;
  /** User code has printed this text, and the driver wants it. */
  printed(text: string): void;
  /** A task of this stage has ended with this CPU profile. */
  profiled(stageId: number, nodes: readonly CallNode[]): void;
  /** A cached partition's file turned out to be gone or damaged. */
  lostBlock(name: string): void;
  /** The slot's task has ended, so its resources must be released. */
  release(slotId: number): void;
  /** Returns the executor's current memory usage. */
  words(): CrashReport;
  /** The pool cannot continue, because a thread will not terminate or none will start. The process must exit. */
  stuck(failure: Failure): void;
}

export interface SlotPoolOptions extends SlotOptions {
  /** The time between setting the cancellation flag and calling terminate(). */
  readonly killGraceMs: number;
  /** The time between calling terminate() and giving up on the process. */
  readonly terminateLimitMs: number;
}

/** For each slot, offered rows may take this share of a heap, up to the given size. Their outputs may take as much. */
const OFFERED_SHARE = 1 / 16;
const OFFERED_MIB_MAX = 32;

export interface PooledSlot {
  readonly thread: SlotThread;
  state: "starting" | "idle" | "busy" | "ending";
  task: TaskSpec | undefined;
  /** Set while the slot computes rows of `task`, which another slot owns. */
  theft?: Theft | undefined;
  /** Set while it finishes rows of a theft whose task has failed or has been killed. */
  hasStolenRows?: boolean;
  /** The number of the thread's current task. A late message or timer for an earlier number is ignored. */
  run: number;
  /** The task sent ahead while the slot was busy. The slot starts it without waiting for the main thread. */
  next: SentTask | undefined;
  /** Called when the current task has ended. */
  onTaskEnd?: () => void;
}

export interface SentTask {
  readonly task: TaskSpec;
  readonly run: number;
}

export class PoolState {
  readonly options: SlotPoolOptions;
  readonly tasks = new TaskTable();
  /** By the id of their thread, oldest first. */
  readonly slots = new Map<number, PooledSlot>();
  readonly stealing: WorkStealing;
  /** Undefined until the executor has started. */
  host: SlotPoolHost | undefined;
  isStopped = false;
  /** It is the same for all stages, which may be forgotten before their tasks are killed. */
  rowGraceMs = ROW_GRACE_MS;
  readonly #timers = new Set<NodeJS.Timeout>();

  constructor(options: SlotPoolOptions) {
    this.options = options;
    const offeredMiB = options.slots * Math.min(OFFERED_MIB_MAX, OFFERED_SHARE * options.heapMiB);
    this.stealing = new WorkStealing(offeredMiB * 2 ** 20, () => this.tasks.waitingCount > 0);
  }

  /** Returns the slot that owns a task, and those that are finishing its rows after it has been cancelled. */
  slotsOf(taskId: number): PooledSlot[] {
    return [...this.slots.values()].filter(
      ({ task, theft, hasStolenRows }) => task?.taskId === taskId && (theft === undefined || hasStolenRows === true),
    );
  }

  isStopping(task: TaskSpec): boolean {
    return this.tasks.stateOf(task.taskId)?.kind === "stopping";
  }

  /** Reports a task as killed that no slot is running. */
  endAsKilled(task: TaskSpec): void {
    this.tasks.move(task.taskId, { kind: "ended" });
    this.host?.taskEnded(task, { outcome: "killed" });
  }

  /** Requeues the task that was sent ahead to a slot. Returns false if there is none or it has already started. */
  reclaim(slot: PooledSlot): boolean {
    const { next } = slot;
    if (next === undefined || !slot.thread.takeBack(next.run)) return false;
    slot.next = undefined;
    this.tasks.requeueFirst(next.task.taskId);
    return true;
  }

  /** Returns the function that cancels the timer. */
  after(ms: number, action: () => void): () => void {
    const cancel = () => {
      clearTimeout(timer);
      this.#timers.delete(timer);
    };
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      action();
    }, ms);
    this.#timers.add(timer);
    return cancel;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  clearTimers(): void {
    for (const timer of this.#timers) clearTimeout(timer);
  }
}
