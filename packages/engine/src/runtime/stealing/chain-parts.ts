/** Connects the parts of a chain, so that a row draws the same random numbers in whichever slot and chunk it is computed. */

import type { CallScope } from "../calls/caller.js";
import { unreadScan } from "../task/task-progress.js";
import type { ChainSpec } from "../task/task-spec.js";
import type { Rows, StealingTask } from "./chunk-worker.js";
import { RowRun } from "./row-run.js";
import type { Work } from "./stealing-host.js";

/** Returns the position of the row that a part has just taken. It is called once for each row. */
export type NextPosition = () => number;

/** An offered row has its position with it, because the elements of a `flatMap` are not numbered consecutively. */
export type PlacedInput = readonly [position: number, row: unknown];

/** The run of one part. */
export class PartRun extends RowRun {
  readonly #nextInput: NextPosition;
  readonly #part: number;
  #lastPosition = -1;
  /** The index of the latest output among those of its row. */
  outputIndex = 0;

  constructor(seed: readonly number[], part: number, nextInput: NextPosition) {
    super(
      seed.map((word, at) => word ^ Math.imul(part, 0x9e3779b1 + 2 * at)),
      0,
    );
    this.#nextInput = nextInput;
    this.#part = part;
  }

  override begin(): boolean {
    this.position = this.#nextInput();
    return false;
  }

  override positionAfter(): number {
    return this.#nextInput();
  }

  /** The first output of a row keeps its position. The others get a hash of 52 bits. */
  readonly nextOutput: NextPosition = () => {
    const { position } = this;
    this.outputIndex = position === this.#lastPosition ? this.outputIndex + 1 : 0;
    this.#lastPosition = position;
    if (this.outputIndex === 0) return position;
    const high = (position / 2 ** 32) | 0;
    const output = Math.imul(this.outputIndex, 0xc2b2ae35) + Math.imul(this.#part, 0x9e3779b1);
    const low = (Math.imul(position | 0, 0x85ebca6b) + output) >>> 0;
    return ((Math.imul(high, 0x27d4eb2f) + output + 1) & 0xfffff) * 2 ** 32 + low;
  };
}

export interface PartsRequest {
  readonly spec: ChainSpec;
  readonly work: Work;
  /** The range of the parts. */
  readonly from: number;
  readonly until: number;
  /** Returns the scope of a part's asynchronous operator. */
  scopeOf(part: number): CallScope;
}

/** Returns the outputs of consecutive parts, lazily, and the run of the last one. */
export function connectParts(
  task: Pick<StealingTask, "compute">,
  { spec, work, from, until, scopeOf }: PartsRequest,
  input: Rows,
  nextPosition: NextPosition,
): { readonly outputs: Rows; readonly run: PartRun } {
  const run = new PartRun(work.seed, from, nextPosition);
  run.calls = scopeOf(from);
  const outputs = task.compute({ ...work, index: spec.parts[from] as number }, input, run);
  if (from + 1 === until) return { outputs, run };
  return connectParts(task, { spec, work, from: from + 1, until, scopeOf }, outputs, run.nextOutput);
}

/** Returns the outputs of a chunk of `PlacedInput`s. */
export function computeChunkOfChain(
  task: Pick<StealingTask, "compute">,
  spec: ChainSpec,
  work: Work,
  chunk: Rows,
  { calls }: RowRun,
): Rows {
  let position = 0;
  function* rows(): Generator<unknown> {
    for (const [at, row] of chunk as Iterable<PlacedInput>) {
      position = at;
      yield row;
    }
  }
  const scopeOf = (part: number) => (part === spec.lastPartOfCalls ? calls : { scan: unreadScan() });
  const request = { spec, work, from: work.firstPart ?? 0, until: spec.parts.length, scopeOf };
  return connectParts(task, request, rows(), () => position).outputs;
}
