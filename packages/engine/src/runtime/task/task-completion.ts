/** Creates the context of one task attempt and runs its completion listeners. */

import { assert } from "../../lib/assert.js";
import { VolleyError } from "../../lib/errors.js";
import { describeThrown } from "../../lineage/describe-thrown.js";
import { releaseSlotResource, slotResource } from "../slot/slot-resources.js";
import type { TaskContext } from "./task-context.js";
import type { TaskIo } from "./task-io.js";
import { taskReservation } from "./task-reservation.js";

type Listener = (context: TaskContext) => unknown;

export class TaskCompletion {
  readonly context: TaskContext;
  readonly #io: TaskIo;
  readonly #listeners: (() => unknown)[] = [];
  readonly #memory: TaskContext["memory"];
  #running: Promise<void> | undefined;
  #isComplete = false;
  #failure: VolleyError | undefined;

  constructor(io: TaskIo) {
    this.#io = io;
    this.#memory = taskReservation(io.memory, () => this.#isComplete);
    this.context = this.contextOf(io.partition);
  }

  /** A task that computes several partitions gives each a context of its own. */
  contextOf(partitionId: number): TaskContext {
    const io = this.#io;
    let signal: AbortSignal | undefined;
    io.state.partitionId = partitionId;
    const context: TaskContext = Object.freeze({
      stageId: io.stageId,
      get partitionId() {
        io.state.hasReadPartitionId = true;
        return partitionId;
      },
      attemptNumber: io.attempt,
      get signal() {
        signal ??= io.cancellation?.signal ?? new AbortController().signal;
        return signal;
      },
      addTaskCompletionListener: (listener: Listener) => this.#add(listener, context),
      memory: this.#memory,
      resource: slotResource,
      releaseResource: releaseSlotResource,
      scratchDirectory(scope: "task" | "slot" = "task") {
        assert(io.scratchDirectory !== undefined, "the host has a disk");
        return io.scratchDirectory(scope);
      },
    });
    return context;
  }

  /** The error of the first listener that failed. */
  get failure(): VolleyError | undefined {
    return this.#failure;
  }

  /** Runs every listener once, even if some fail. Returns a promise, which never rejects, only if a listener did. */
  runListeners(): Promise<void> | undefined {
    this.#io.cancellation?.poll();
    this.#running ??= this.#runRemaining();
    return this.#running;
  }

  #add(listener: Listener, context: TaskContext): TaskContext {
    if (typeof listener !== "function")
      throw new VolleyError("INVALID_ARGUMENT", `addTaskCompletionListener takes a function, not ${typeof listener}`);
    // As in Spark, a listener that is added after the end of the task runs immediately.
    if (this.#isComplete) listener(context);
    else this.#listeners.push(() => listener(context));
    return context;
  }

  #runRemaining(): Promise<void> | undefined {
    for (let listener = this.#listeners.pop(); listener !== undefined; listener = this.#listeners.pop()) {
      try {
        const result = listener();
        if (typeof (result as PromiseLike<unknown> | undefined)?.then !== "function") continue;
        return Promise.resolve(result)
          .catch((error: unknown) => this.#fail(error))
          .then(() => this.#runRemaining());
      } catch (error) {
        this.#fail(error);
      }
    }
    this.#isComplete = true;
    return undefined;
  }

  #fail(cause: unknown): void {
    const { stageId, partition, attempt, executorId } = this.#io;
    this.#failure ??= new VolleyError(
      "USER_FUNCTION_FAILED",
      `a task completion listener failed: ${describeThrown(cause)}`,
      {
        cause,
        details: { stageId, partition, attempt, executorId },
      },
    );
  }
}
