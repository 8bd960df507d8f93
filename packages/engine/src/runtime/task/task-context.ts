/** The public view of the running task. */

import { RUNNING_TASK_IO } from "../../lib/task-warnings.js";
import type { TaskIo } from "./task-io.js";

/**
 * The running task is stored on the global object because a module that a task loads can import its own copy of
 * Volley. A worker thread runs one task at a time, so one value per thread also serves asynchronous functions.
 */
const RUNNING_TASK = Symbol.for("volley.runningTask");
const thread = globalThis as { [RUNNING_TASK]?: TaskContext | undefined; [RUNNING_TASK_IO]?: TaskIo | undefined };

/**
 * Information about the task that is running the current function, and a way to clean up when it ends.
 *
 * @see Spark's TaskContext
 */
export interface TaskContext {
  /** The id of the stage that the task belongs to. */
  readonly stageId: number;
  /** The index of the partition that the task computes, in the last RDD of its stage. */
  readonly partitionId: number;
  /** 0 for the first attempt at this partition, and higher for each retry or speculative attempt. */
  readonly attemptNumber: number;
  /** Aborted when the task is cancelled. Pass it to `fetch` and other APIs that wait, or poll `signal.aborted`. */
  readonly signal: AbortSignal;
  /**
   * Registers a function that runs once when the task succeeds, fails or is cancelled. Listeners run in reverse order
   * of registration, and the task waits for a promise that a listener returns. An error in a listener fails the task.
   * Returns this context.
   *
   * @throws INVALID_ARGUMENT if `listener` is not a function
   */
  addTaskCompletionListener(listener: (context: TaskContext) => unknown): TaskContext;
  /** Reserves memory from the executor's budget, for data that the task holds outside Volley's own operators. */
  readonly memory: {
    /** The bytes that every slot can reserve at the same time, however much is cached. Use it to size a native engine. */
    readonly slotShare: number;
    /** The number of slots of the executor. A task that runs alone can reserve the shares of all of them. */
    readonly slots: number;
    /** Returns false if the memory is not available, in which case the task should spill or use less. */
    reserve(bytes: number): boolean;
    /** Releases reserved memory. The rest is released when the task ends. */
    release(bytes: number): void;
  };
  /**
   * Returns the resource that this slot holds under `key`, such as a connection or a loaded model, and calls `create`
   * if there is none. Later tasks and jobs in the slot share it. If `create` throws or its promise rejects, the next
   * call tries again. `dispose` runs when the application stops, but not if the slot is killed.
   */
  resource<T>(key: string, create: () => T, dispose?: (resource: Awaited<T>) => unknown): T;
  /** Disposes of the slot's resource under `key` now, if there is one. */
  releaseResource(key: string): Promise<void>;
  /**
   * Returns the path of a private directory on the executor's disk. The task's directory is removed when the task ends.
   * The slot's directory, which is meant for resources, lasts until the executor stops.
   */
  scratchDirectory(scope?: "task" | "slot"): string;
}

/**
 * Access to the running task from any user function, synchronous or asynchronous.
 *
 * @example numbers.map((x) => [TaskContext.get()?.partitionId, x])
 * @see Spark's TaskContext
 */
export const TaskContext: {
  /** Returns the context of the running task, or `undefined` on the driver. */
  get(): TaskContext | undefined;
} = Object.freeze({ get: () => thread[RUNNING_TASK] });

/** @internal Sets the value that `TaskContext.get()` returns in this thread. */
export function setRunningTask(context: TaskContext | undefined, io?: TaskIo): void {
  thread[RUNNING_TASK] = context;
  thread[RUNNING_TASK_IO] = io;
}

/** @internal Returns the host of the running task, or `undefined` on the driver. */
export function runningTaskIo(): TaskIo | undefined {
  return thread[RUNNING_TASK_IO];
}
