/** `t.inputs` in generated code: opens the inputs of a task as rows. */

import { assert } from "../../lib/assert.js";
import { KeptPartition } from "../partitions/kept-partition.js";
import type { OwningTask } from "../stealing/owned-run.js";
import { currentScan } from "../task/task-progress.js";
import type { TaskInput } from "../task/task-spec.js";

/** Runs a compiled pipeline, which either yields rows or fills a block. */
export type OpenPipeline = (
  input: TaskInput & { kind: "pipeline" },
) => Iterable<unknown> | AsyncIterable<unknown> | Uint8Array | PromiseLike<Uint8Array>;

/** Makes the pipelines that start next run as if in a task for the given partition. */
export type EnterPartition = (partition: number) => void;

export class TaskInputs {
  readonly #table: readonly TaskInput[];
  readonly #openPipeline: OpenPipeline;
  readonly #enterPartition: EnterPartition;
  readonly #task: OwningTask;
  readonly #kept: KeptPartition[] = [];

  constructor(
    table: readonly TaskInput[],
    openPipeline: OpenPipeline,
    enterPartition: EnterPartition,
    task: OwningTask,
  ) {
    this.#task = task;
    this.#enterPartition = enterPartition;
    this.#table = table;
    this.#openPipeline = openPipeline;
  }

  /** Returns a lazy iterable over the rows of an input. */
  open(input: TaskInput): Iterable<unknown> | AsyncIterable<unknown> {
    switch (input.kind) {
      case "pipeline":
        return this.#openPipeline(input) as Iterable<unknown> | AsyncIterable<unknown>;
      case "list": {
        const parts = this.parts(input);
        return parts.length === 1 ? this.open(parts[0]!) : this.#concat(parts);
      }
      case "cached": {
        assert(input.kept !== undefined, "a persisted partition is read in batches");
        const partition = new KeptPartition(this.#task, input, input.kept);
        this.#kept.push(partition);
        return partition.open(this.open(this.entry(input.compute)));
      }
      default:
        return assert(false, `an input of kind ${input.kind} has no rows`) as never;
    }
  }

  /** Stores the rows that the task has kept for a later job. Call it when the task has succeeded. */
  commit(): void {
    for (const partition of this.#kept) partition.commit();
  }

  /** Returns the components of an input: pipelines, and cached partitions if the operator requested blocks. */
  parts(input: TaskInput): readonly TaskInput[] {
    return input.kind === "list" ? input.items.map((item) => this.entry(item)) : [input];
  }

  /** Yields the pipelines of an input. Each must be read to its end before the next is requested. */
  *asTasks(input: TaskInput): Iterable<TaskInput> {
    for (const part of currentScan().parts(this.parts(input))) {
      assert(part.kind === "pipeline", "each partition has a pipeline");
      this.#enterPartition(part.partition);
      yield part;
    }
  }

  #concat(parts: readonly TaskInput[]): Iterable<unknown> | AsyncIterable<unknown> {
    const open = (part: TaskInput) => this.open(part);
    const first = parts.map(open);
    if (first.some((rows) => Symbol.asyncIterator in rows)) {
      return (async function* () {
        for (const rows of currentScan().parts(first)) yield* rows;
      })();
    }
    return (function* () {
      for (const rows of currentScan().parts(first)) yield* rows as Iterable<unknown>;
    })();
  }

  entry(index: number): TaskInput {
    const input = this.#table[index];
    assert(input !== undefined, `input ${index} is in the task's table`);
    return input;
  }
}
