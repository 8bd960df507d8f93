/**
 * Finds the rows that a sink cannot store, by writing them on trial. The result depends only on the rows, so a batch that is
 * repeated after a crash sets the same rows aside, even though the sink then skips it.
 */

import { inspect } from "node:util";
import { type RDD, VolleyError } from "volley";
import { type Batch, mapBatchesAsync } from "volley/extend";
import type { TrialWrite } from "volley/formats";
import { formatRow, hideCredentials, withoutSecrets } from "volley/internal";
import { declareRowType } from "volley/schema";
import { withTypesOf } from "../operators/row-types.js";
import type { SinkContext } from "./sink.js";

interface Writer<Trial extends TrialWrite> {
  /** The directory, the table or the topic. */
  readonly destination: string;
  prepareTrial(): Trial | Promise<Trial>;
  /** Without bad rows, `rows` is the batch itself, unless the trial has a `rowType`. */
  write(rows: RDD<unknown>, trial?: Trial): Promise<unknown>;
}

type Attempt = TrialWrite["attempt"];

const SHOWN_ROW_LENGTH_MAX = 300;

/** Writes a batch without its bad rows if the query has a `badRecordSink`. Otherwise the error names the first of them. */
export async function writeGoodRows<Trial extends TrialWrite>(
  rdd: RDD<unknown>,
  query: SinkContext | undefined,
  writer: Writer<Trial>,
): Promise<void> {
  const badRowsOf = ({ attempt }: TrialWrite) =>
    mapBatchesAsync(rdd, badRows.bind(undefined, attempt), { name: "badRecords" });
  if (query?.rejectRows === undefined) {
    try {
      await writer.write(rdd);
    } catch (error) {
      if (!isAboutRow(error)) throw error;
      const [bad] = await badRowsOf(await writer.prepareTrial()).take(1);
      if (bad === undefined) throw error;
      const advice = query?.isForBadRecords ? "" : " To set such rows aside, give writeStream a badRecordSink.";
      const message = `${bad[1]}\nThe row is ${hideCredentials(bad[0]).slice(0, SHOWN_ROW_LENGTH_MAX)}.${advice}`;
      throw new VolleyError(error.code, message, { cause: error });
    }
    return;
  }
  const trial = await writer.prepareTrial();
  const bad = badRowsOf(trial);
  const hasBadRows = (await bad.count()) > 0;
  const good = hasBadRows
    ? withTypesOf([rdd], mapBatchesAsync(rdd, goodRows.bind(undefined, trial.attempt), { name: "badRecords" }))
    : rdd;
  const { rowType } = trial;
  await writer.write(
    rowType === undefined
      ? good
      : declareRowType(
          good.filter(() => true),
          () => rowType,
        ),
    trial,
  );
  if (hasBadRows) query.rejectRows(withoutSecrets(writer.destination), bad);
}

function isAboutRow(error: unknown): error is VolleyError {
  return VolleyError.is(error, "INVALID_DATA") || VolleyError.is(error, "ROW_NOT_TRANSFERABLE");
}

/** Yields runs of good rows, and each bad row with its error. Halving finds a few bad rows among many in few attempts. */
async function* judge(attempt: Attempt, rows: readonly unknown[]): AsyncGenerator<[readonly unknown[], string?]> {
  try {
    await attempt(rows);
  } catch (error) {
    if (!isAboutRow(error)) throw error;
    if (rows.length <= 1) return yield [rows, error.message];
    yield* judge(attempt, rows.slice(0, rows.length >> 1));
    return yield* judge(attempt, rows.slice(rows.length >> 1));
  }
  yield [rows];
}

async function* goodRows(attempt: Attempt, batches: AsyncIterable<Batch<unknown>>) {
  for await (const batch of batches) {
    for await (const [rows, error] of judge(attempt, batch.rows())) {
      if (error === undefined) yield* rows;
    }
  }
}

async function* badRows(attempt: Attempt, batches: AsyncIterable<Batch<unknown>>): AsyncGenerator<[string, string]> {
  for await (const batch of batches) {
    for await (const [rows, error] of judge(attempt, batch.rows())) {
      if (error !== undefined) {
        for (const row of rows) yield [textOf(row), error];
      }
    }
  }
}

function textOf(row: unknown): string {
  try {
    return formatRow(row);
  } catch {
    // The row has no JSON, for example because it is circular.
    return inspect(row, { depth: null, maxArrayLength: null, maxStringLength: null });
  }
}
