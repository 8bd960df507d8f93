/** Applies a step of a streaming DataFrame to one batch. It plans nothing, and only creates the RDD. */

import { createHash } from "node:crypto";
import type { RDD } from "volley";
import { type CallSite, declareFacts, mapBatchesAsync, replicate } from "volley/extend";
import { declareRowType } from "volley/schema";
import { piecesSelect } from "../sources/table.js";
import { type EventTimeObserver, runStep, type StepBatch } from "../task/run-step.js";
import type { UserFunction } from "../task/user-functions.js";
import { structType } from "../types/sql-type.js";
import { valueTypeOf } from "../types/value-types.js";
import type { BatchQuery } from "./split-frame.js";
import type { Perform } from "./static-table.js";

/** What a step needs to know of a batch. A repeated batch has the same time and the same key. */
export interface BatchOfStep {
  /** The processing time, in epoch milliseconds. */
  readonly timeMs: number;
  /** Differs between all steps, batches and queries. It seeds the random functions. */
  readonly randomKey: string;
  readonly observer?: EventTimeObserver | undefined;
  /** Whether the rows are the pieces of `readFileBatch`. */
  readonly isInPieces?: boolean | undefined;
}

/** What all steps of a query share. */
export interface StepContext {
  readonly site: CallSite;
  readonly functions: readonly UserFunction[];
  readonly perform: Perform;
}

export async function stepRdd(
  { spec, tables }: BatchQuery,
  { site, functions: declared, perform }: StepContext,
  rows: RDD<unknown>,
  { timeMs, randomKey, observer, isInPieces }: BatchOfStep,
): Promise<RDD<unknown>> {
  const { context } = rows;
  const partitions = await rows.getNumPartitions();
  if (partitions === 0) return context.emptyRDD();
  const statics: RDD<unknown>[] = [];
  for (const table of tables) statics.push(replicate(await table.pieces({ context, site }, perform), partitions));
  const bits = createHash("sha256").update(randomKey).digest();
  const { columns } = spec.input;
  const bindings = columns.map((_, index) => ({ name: `c${index}`, index }));
  const pieces = isInPieces ? piecesSelect(columns, bindings) : undefined;
  const batch: StepBatch = {
    timeMs,
    observer,
    pieces,
    seed: bits.readUInt32LE(8) / 2 ** 32,
    uuidSalt: bits.readBigUInt64LE(),
  };
  const functions = declared.filter(({ macro }) => `${spec.timed?.sql} ${spec.sql}`.includes(macro.name));
  const run = runStep.bind(undefined, spec, functions, batch) as never;
  const options = { name: site.operator, rowFunctions: functions.map(({ f }) => f) };
  const result = site.attribute(() => mapBatchesAsync([rows, ...statics], run, options));
  declareFacts(result, { reads: "serializes", yields: "newRows", morePartitions });
  const { output } = spec;
  return output.kind === "rows" ? declareRowType(result, () => valueTypeOf(structType(output.columns))) : result;
}

function morePartitions(count: number): string {
  return `Add .transform((rdd) => rdd.repartition(${count})) before toDF. That loses the order of the rows.`;
}
