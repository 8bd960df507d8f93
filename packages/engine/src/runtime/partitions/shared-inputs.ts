/**
 * Avoids exponential recomputation of shared inputs. Repeating `z = z.zip(z)` thirty times references one pipeline a
 * billion times. As in Spark, each use reruns the pipeline, but only up to a limit. Beyond that, its rows are computed
 * once and cached for the task.
 */

import { ColumnBatch } from "../../columnar/column-batch.js";
import { PairsBatch } from "../../columnar/pairs-batch.js";
import type { ClassRegistry } from "../../columnar/types.js";
import { RowCopier } from "../../columnar/values/row-copier.js";
import type { TaskInput, TaskSpec } from "../task/task-spec.js";

/** The maximum number of times a task reruns one pipeline. More runs indicate nested diamonds in the lineage. */
const RUNS_MAX = 64;

type Pipeline = TaskInput & { readonly kind: "pipeline" };
type Inputs = Pick<TaskSpec, "inputs" | "roots" | "pipeline">;
type HasFunctions = (pipeline: number) => boolean;
/** Rows, or the block that they were written to. */
type Open = (input: Pipeline) => Iterable<unknown> | AsyncIterable<unknown> | Uint8Array | PromiseLike<Uint8Array>;

/** Wraps `open` so that pipelines that would run too often are computed once and then served from memory. */
export function openShared(task: Inputs, open: Open, classes: ClassRegistry, hasFunctions: HasFunctions): Open {
  const tooOften = pipelinesRunTooOften(task.inputs, task.roots);
  if (tooOften.size === 0) return open;
  const modifiable = inputsOfFunctions(task, hasFunctions);
  const copier = new RowCopier(classes);
  const cache = new Map<Pipeline, unknown[] | Uint8Array>();
  return (input) => {
    if (!tooOften.has(input)) return open(input);
    const rows = cache.get(input) ?? open(input);
    if ("then" in rows || Symbol.asyncIterator in rows) return rows;
    if (rows instanceof Uint8Array) cache.set(input, rows);
    else if (!Array.isArray(rows)) cache.set(input, [...rows]);
    const stored = cache.get(input) as unknown[] | Uint8Array;
    return stored instanceof Uint8Array || !modifiable.has(input) ? stored : copiesOf(stored, copier);
  };
}

/** Returns the inputs whose rows may reach a user's function. Copying the others could only make them exponentially large. */
function inputsOfFunctions({ inputs, roots, pipeline }: Inputs, hasFunctions: HasFunctions): ReadonlySet<TaskInput> {
  const reached = new Set(hasFunctions(pipeline) ? roots : []);
  for (const input of inputs) {
    if (input.kind !== "pipeline" || !hasFunctions(input.pipeline)) continue;
    for (const child of input.inputs) reached.add(child);
  }
  for (const index of reached) {
    for (const child of childrenOf(inputs[index] as TaskInput)) reached.add(child);
  }
  return new Set(inputs.filter((_, index) => reached.has(index)));
}

/** Each use gets rows of its own, as if the pipeline had run again. A pipeline yields either rows or batches of pairs. */
function* copiesOf(rows: readonly unknown[], copier: RowCopier): Generator<unknown> {
  for (const row of rows) {
    if (row instanceof PairsBatch || row instanceof ColumnBatch) {
      const pairs = row.rows().map((pair) => copier.copy(pair) as [unknown, unknown]);
      yield new PairsBatch(
        pairs.map(([key]) => key),
        pairs.map(([, value]) => value),
      );
    } else yield copier.copy(row);
  }
}

function childrenOf(input: TaskInput): readonly number[] {
  switch (input.kind) {
    case "pipeline":
      return input.inputs;
    case "list":
      return input.items;
    case "cached":
      return [input.compute];
    default:
      return [];
  }
}

/** Counts how often each entry is reached from the roots, visiting consumers before their inputs. */
function pipelinesRunTooOften(table: readonly TaskInput[], roots: readonly number[]): ReadonlySet<TaskInput> {
  const usersLeft = new Uint32Array(table.length);
  for (const input of table) {
    for (const child of childrenOf(input)) usersLeft[child] = usersLeft[child]! + 1;
  }
  const runs = new Float64Array(table.length);
  for (const root of roots) runs[root] = runs[root]! + 1;
  const ready = Array.from(table.keys()).filter((index) => usersLeft[index] === 0);
  const found = new Set<TaskInput>();
  for (let index = ready.pop(); index !== undefined; index = ready.pop()) {
    const input = table[index]!;
    if (input.kind === "pipeline" && runs[index]! > RUNS_MAX) found.add(input);
    // A cached pipeline runs only once.
    const own = found.has(input) ? 1 : runs[index]!;
    for (const child of childrenOf(input)) {
      runs[child] = runs[child]! + own;
      usersLeft[child] = usersLeft[child]! - 1;
      if (usersLeft[child] === 0) ready.push(child);
    }
  }
  return found;
}
