/**
 * Tracks the state of this executor's tasks from launch to report. Pure: the slot pool sends the messages.
 *
 * Tasks are forgotten once they end. Duplicate launches are filtered out by SeqWindow.
 */

import { assert } from "@volley/engine/lib/assert.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";

export type TaskState =
  | { readonly kind: "queued" }
  /** Sent ahead to a busy slot, which starts it after its current task. */
  | { readonly kind: "ahead"; readonly slotId: number; readonly run: number }
  | { readonly kind: "running"; readonly slotId: number; readonly run: number }
  /** Cancelled, but not yet confirmed to have stopped. */
  | { readonly kind: "stopping"; readonly slotId: number; readonly run: number; readonly reason: string }
  | { readonly kind: "ended" };
export type TaskStateKind = TaskState["kind"];

/**
 * Allowed state transitions. `running -> queued` happens when a slot rejects the task (tainted intrinsics), and `ahead
 * -> queued` when the task is reclaimed before it starts.
 */
const TRANSITIONS: Readonly<Record<TaskStateKind, readonly TaskStateKind[]>> = {
  queued: ["ahead", "running", "ended"],
  ahead: ["running", "stopping", "ended", "queued"],
  running: ["stopping", "ended", "queued"],
  stopping: ["ended"],
  ended: [],
};

interface Entry {
  readonly task: TaskSpec;
  state: TaskState;
  readonly history: TaskStateKind[];
}

export class TaskTable {
  readonly #tasks = new Map<number, Entry>();
  /** Task ids in arrival order. Killed tasks are skipped when dequeued. */
  #queue: number[] = [];
  #head = 0;
  #waiting = 0;

  /** Returns false if the task is already in the table. */
  add(task: TaskSpec): boolean {
    if (this.#tasks.has(task.taskId)) return false;
    this.#tasks.set(task.taskId, { task, state: { kind: "queued" }, history: ["queued"] });
    this.#queue.push(task.taskId);
    this.#waiting++;
    return true;
  }

  /** Dequeues the oldest waiting task. The caller must then `move` it. */
  takeNext(): TaskSpec | undefined {
    while (this.#head < this.#queue.length) {
      const taskId = this.#queue[this.#head++]!;
      this.#compactQueue();
      const entry = this.#tasks.get(taskId);
      if (entry?.state.kind === "queued") return entry.task;
    }
    return undefined;
  }

  /** Puts a task that its slot returned at the front of the queue. */
  requeueFirst(taskId: number): void {
    this.move(taskId, { kind: "queued" });
    this.putBack(taskId);
  }

  /** Undoes `takeNext` for a task that cannot start yet. */
  putBack(taskId: number): void {
    this.#queue = [taskId, ...this.#queue.slice(this.#head)];
    this.#head = 0;
  }

  move(taskId: number, to: TaskState): void {
    const entry = this.#entry(taskId);
    const allowed = TRANSITIONS[entry.state.kind].includes(to.kind);
    assert(allowed, `task ${taskId} goes ${[...entry.history, to.kind].join(" -> ")}`);
    if (entry.state.kind === "queued") this.#waiting--;
    if (to.kind === "queued") this.#waiting++;
    entry.state = to;
    entry.history.push(to.kind);
    if (to.kind === "ended") this.#tasks.delete(taskId);
  }

  stateOf(taskId: number): TaskState | undefined {
    return this.#tasks.get(taskId)?.state;
  }

  taskOf(taskId: number): TaskSpec {
    return this.#entry(taskId).task;
  }

  /** Returns the ids of all waiting and running tasks, for the heartbeat. */
  ids(): number[] {
    return [...this.#tasks.keys()];
  }

  /** Yields the tasks that are queued or have been sent ahead, in the order of their arrival. */
  *unstarted(): Generator<TaskSpec> {
    for (const { task, state } of this.#tasks.values()) {
      if (state.kind === "queued" || state.kind === "ahead") yield task;
    }
  }

  /** The number of tasks waiting for a slot. */
  get waitingCount(): number {
    return this.#waiting;
  }

  get size(): number {
    return this.#tasks.size;
  }

  /** Throws if the table is inconsistent. */
  validate(): void {
    const waiting = new Set(this.#queue.slice(this.#head));
    const slots = new Set<string>();
    let queued = 0;
    for (const [taskId, entry] of this.#tasks) {
      assert(entry.state.kind !== "ended", `ended task ${taskId} is forgotten`);
      assert(entry.history.at(-1) === entry.state.kind, `the history of task ${taskId} ends in its state`);
      if (entry.state.kind === "queued") {
        assert(waiting.has(taskId), `queued task ${taskId} is in the queue`);
        queued++;
        continue;
      }
      const position = `${entry.state.slotId}${entry.state.kind === "ahead" ? " ahead" : ""}`;
      assert(!slots.has(position), `slot ${position} has one task`);
      slots.add(position);
    }
    assert(queued === this.#waiting, "waiting tasks are counted");
  }

  #entry(taskId: number): Entry {
    const entry = this.#tasks.get(taskId);
    assert(entry !== undefined, `task ${taskId} is in the table`);
    return entry;
  }

  #compactQueue(): void {
    if (this.#head < 1024 || this.#head * 2 < this.#queue.length) return;
    this.#queue = this.#queue.slice(this.#head);
    this.#head = 0;
  }
}
