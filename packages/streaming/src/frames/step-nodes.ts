/** Connects the steps of a DataFrame by the operators of typed streams, which keep the state between batches. */

import type { CallSite } from "volley/extend";
import type { IncrementalStep } from "volley/sql";
import { invalidArgument } from "../core/arguments.js";
import type { Aggregator } from "../operators/aggregator.js";
import { deduplicateWithinWatermark } from "../operators/deduplicate.js";
import type { Timed } from "../operators/event-time.js";
import type { OutputMode } from "../operators/stateful-operator.js";
import { type KeyTotal, keyTotals, windowTotals } from "../operators/totals.js";
import {
  type Parents,
  type StatelessNode,
  type StreamNode,
  type WatermarkNode,
  withoutEventTime,
} from "../query/stream-plan.js";
import type { WatermarkSettings } from "../query/watermark-options.js";
import { hasPlainFiles } from "../sources/file-source.js";
import { mergePartials, type PartialMerge } from "./merge-partials.js";

type State = NonNullable<IncrementalStep["state"]>;
type Deduplication = State & { kind: "deduplication" };
type Aggregation = State & { kind: "aggregation" };

export interface FrameQuery {
  readonly site: CallSite;
  readonly watermark: WatermarkSettings | undefined;
  readonly outputMode: OutputMode;
}

/** The time of a row that is never late, and the expiry of a key that is never forgotten. */
const NEVER = Number.MAX_SAFE_INTEGER;

/** Returns the node that has the rows of the last step. */
export function stepNodes(input: StreamNode, steps: readonly IncrementalStep[], query: FrameQuery): StreamNode {
  let node = input;
  for (const step of steps) {
    const frameReader = node.kind === "source" && hasPlainFiles(node.source) ? step.frameReader : undefined;
    node = { ...nodeOfStep(node, step, query), frameReader };
    // The last step reports its event times for the progress, but yields plain rows, so there is no time to remove.
    if (step.state === undefined && step.hasWatermark) node = stateless(node, ([rows]) => rows);
    if (step.state?.kind === "deduplication") node = deduplication(node, step.state, query);
    if (step.state?.kind === "aggregation") node = aggregation(node, step.state, query);
  }
  return node;
}

/** `delayMs` is set if the rows are `[time, row]`. */
export function stateless(parent: StreamNode, apply: StatelessNode["apply"], delayMs?: number): StatelessNode {
  return { kind: "stateless", keepsPartitions: true, returnsInputRows: false, parents: [parent], delayMs, apply };
}

function nodeOfStep(parent: StreamNode, step: IncrementalStep, { watermark }: FrameQuery): StreamNode {
  const isLast = step.state === undefined;
  if (watermark === undefined || !step.hasWatermark)
    return stateless(
      parent,
      ([rows], batch) => step.apply(rows, batch),
      isLast ? undefined : (watermark?.delayMs ?? 0),
    );
  const assign: WatermarkNode["assign"] = (rows, observer, batch) => step.apply(rows, { ...batch, observer });
  return { ...watermark, kind: "watermark", parents: [parent], assign };
}

function deduplication(parent: StreamNode, { keys, expiry, signature }: Deduplication, query: FrameQuery): StreamNode {
  const name = expiry === "delay" ? "dropDuplicatesWithinWatermark" : "dropDuplicates";
  const expiryOf = expiryOfKey.bind(undefined, expiry, query.watermark?.delayMs ?? 0);
  const operator = {
    ...deduplicateWithinWatermark(valuesAt.bind(undefined, keys), expiryOf),
    name,
    signature: `${name}(${signature})`,
  };
  return withoutEventTime({ kind: "stateful", site: query.site, parents: [parent], delayMs: parent.delayMs, operator });
}

function valuesAt(positions: readonly number[], row: unknown): unknown {
  const values = row as unknown[];
  return positions.length === 1 ? values[positions[0] as number] : positions.map((position) => values[position]);
}

/** Within the watermark, Spark takes a null time for 1970, so the next watermark removes its key. */
function expiryOfKey(expiry: Deduplication["expiry"], delayMs: number, time: number): number {
  if (expiry === "delay") return (time === NEVER ? 0 : time) + delayMs;
  return expiry === "time" ? time : NEVER;
}

function aggregation(parent: StreamNode, state: Aggregation, { site, outputMode }: FrameQuery): StreamNode {
  const { keyCount, merges, hasEventTime, signature } = state;
  if (outputMode === "append" && !hasEventTime) {
    throw invalidArgument(
      'an aggregation in outputMode "append" must group by the column of withWatermark, or by a window of it that is ' +
        'added after withWatermark. Otherwise no result is ever final, so use outputMode "update" or "complete"',
    );
  }
  const key = keysOf.bind(undefined, keyCount);
  const aggregator: Aggregator = {
    name: "aggregate",
    signature,
    create: partialsOf.bind(undefined, keyCount),
    add: addPartials.bind(undefined, keyCount, merges),
    merge: mergePartials.bind(undefined, merges),
  };
  const common = { kind: "stateful", site } as const;
  const toRows = ([totals]: Parents) => totals.map(rowOfTotal as never);
  if (!hasEventTime) {
    const operator = { ...keyTotals(key, aggregator, Number.POSITIVE_INFINITY), name: "agg" };
    return stateless({ ...common, parents: [withoutEventTime(parent)], delayMs: undefined, operator }, toRows);
  }
  // DuckDB has assigned the windows. To the state, each group is the last millisecond before its closing time.
  const lastMilliseconds = stateless(parent, ([rows]) => rows.map(beforeClosing as never), parent.delayMs);
  const windows = { sizeMs: 1, slideMs: 1, weightOf: rowCountOf.bind(undefined, keyCount) };
  // The other modes have removed the closed windows, and complete mode has emitted the open ones.
  const mode = outputMode === "complete" ? " in complete mode" : "";
  const operator = { ...windowTotals(key, windows, aggregator), name: "agg", signature: signature + mode };
  return stateless(
    withoutEventTime({ ...common, parents: [lastMilliseconds], delayMs: parent.delayMs, operator }),
    toRows,
  );
}

function beforeClosing([time, row]: Timed): Timed {
  return [time - 1, row];
}

function keysOf(keyCount: number, row: unknown): unknown[] {
  return (row as unknown[]).slice(0, keyCount);
}

function rowCountOf(keyCount: number, row: unknown): number {
  return Number((row as unknown[])[keyCount]);
}

function partialsOf(keyCount: number, row: unknown): unknown[] {
  return (row as unknown[]).slice(keyCount + 1);
}

function addPartials(keyCount: number, merges: readonly PartialMerge[], total: unknown, row: unknown): unknown[] {
  return mergePartials(merges, total, partialsOf(keyCount, row));
}

function rowOfTotal({ key, value }: KeyTotal<unknown[], unknown[]>): unknown[] {
  return [...key, ...value];
}
