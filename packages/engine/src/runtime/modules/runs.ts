/** `t.runs` in generated code: starts the runs of row operators. */

import { isReference } from "../../lib/values/plain-object.js";
import type { Rows } from "../stealing/chunk-worker.js";
import { runChain } from "../stealing/owned-chain.js";
import { OwnedRun, type OwningTask } from "../stealing/owned-run.js";
import { RowRun } from "../stealing/row-run.js";
import type { RowMapper, Work } from "../stealing/stealing-host.js";
import { nextRunSeed } from "../task/task-random.js";
import type { ChainSpec, StealingSpec } from "../task/task-spec.js";

export type RowFunction = (row: never) => unknown;

export class TaskRuns {
  readonly task: OwningTask;
  readonly #classes: Work["classes"];

  constructor(task: OwningTask, classes: Work["classes"]) {
    this.task = task;
    this.#classes = classes;
  }

  start(spec: StealingSpec | undefined): RowRun {
    if (spec === undefined) return new RowRun(nextRunSeed(), 0);
    const { pipeline, inputs, isObserved, needsTrial } = spec;
    const admits = (row: unknown) => inputs === "any" || !isReference(row);
    return new OwnedRun(this.task, this.#work("pipeline", pipeline, isObserved), { admits, needsTrial });
  }

  chain(spec: ChainSpec, input: Rows): Rows {
    const { pipeline = 0, isObserved = false } = spec.stealing ?? {};
    return runChain(this.task, spec, () => this.#work("pipeline", pipeline, isObserved), input);
  }

  /** See `TaskHooks.rowMapper`. `binding` is the index of `f` in the stage, if other slots may call it. */
  mapper(f: RowFunction, binding: number | undefined): RowMapper {
    const run = new OwnedRun(this.task, this.#work("function", binding ?? 0, false), { needsTrial: false });
    if (binding === undefined) run.keepRows();
    const { io } = this.task;
    return {
      *map(rows) {
        for (const row of rows) {
          io.checkCancelled();
          const isOffered = run.begin() && run.offer(row);
          if (run.mustDrain) yield* run.drain();
          if (!isOffered) yield run.call(f, row);
        }
        yield* run.drain(true);
      },
      close: () => void Array.from(run.finish()),
    };
  }

  #work(kind: Work["kind"], index: number, isObserved: boolean): Work {
    const partition = this.task.io.state.partitionId;
    return { kind, index, classes: this.#classes, seed: nextRunSeed(), partition, isObserved };
  }
}

/** Computes a chunk for `mapper`. */
export function* mapChunk(f: RowFunction, rows: Iterable<unknown>, run: RowRun): Generator<unknown> {
  for (const row of rows) {
    run.begin();
    yield run.call(f, row);
  }
}
