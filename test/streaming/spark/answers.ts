import { readFileSync } from "node:fs";
import { sorted } from "../kit.ts";

/** One batch, as `record.py` reports it. */
interface RecordedBatch {
  readonly batchId: number;
  readonly rows: unknown[][];
  readonly watermark: number | null;
  readonly numStateRows: number;
  readonly numRowsDroppedByWatermark: number;
}

export function recordedBatches(name: string): RecordedBatch[] {
  return JSON.parse(readFileSync(new URL("answers.json", import.meta.url), "utf8"))[name];
}

/** The last digits of a sum of doubles depend on the order of its terms. */
function rounded(value: unknown): unknown {
  return typeof value === "number" && !Number.isSafeInteger(value) ? Number(value.toPrecision(13)) : value;
}

/** Returns the parts of the batches on which Spark and Volley must agree. */
export function comparable(batches: readonly RecordedBatch[], countsLateRows = false) {
  return batches.map((batch) => ({
    batchId: batch.batchId,
    rows: sorted(batch.rows.map((row) => row.map(rounded))),
    watermark: batch.watermark ?? Number.NEGATIVE_INFINITY,
    numStateRows: batch.numStateRows,
    lateRows: countsLateRows ? batch.numRowsDroppedByWatermark : undefined,
  }));
}
