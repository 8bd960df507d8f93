/** The contract between the writers of the formats and the code that they share. */

import type { Field, OutputWriter } from "volley/extend";

/** Writes one file. `E` is an encoded row, which must be plain data, because it may be spilled to disk. */
export interface PartWriter<E> {
  /** Writes rows as one row group, record batch or block of lines. */
  write(rows: readonly E[]): void;
  /**
   * Converts rows that become the first ones of the next `write`. Rows that are converted soon after they were made are
   * still in the CPU's cache, and never reach the old generation of the heap.
   */
  prepare?(rows: readonly E[]): void;
  /** Writes the footer, if the format has one. */
  finish?(): void;
}

/** A format together with its options and the columns of one save. */
export interface FormatWriter<E> {
  readonly extension: string;
  /** Compresses the whole file. */
  readonly compression: "gzip" | undefined;
  /** The estimated memory, in bytes, of the rows that should be passed to one `write`. */
  readonly batchBytes: number;
  /** Throws INVALID_DATA if the row cannot be stored. */
  encode(row: unknown): E;
  open(file: OutputWriter): PartWriter<E>;
}

export interface WriteSettings {
  /** The stored columns. They do not include the fields of `partitionBy`, and JSON has none. */
  readonly columns: readonly Field[];
  readonly partitionBy: readonly string[];
  readonly compression: "gzip" | "snappy" | "zstd" | "none" | undefined;
  /** These three apply to CSV. */
  readonly header: boolean;
  readonly sep: string;
  readonly nullValue: string;
}

/** The size that the rows of a row group or record batch would have as JavaScript values. */
export const COLUMNAR_BATCH_BYTES = 48 << 20;
export const TEXT_BATCH_BYTES = 1 << 20;

/** Writes rows that are encoded as lines. */
export function lineWriter(file: OutputWriter): PartWriter<string> {
  return { write: (lines) => file.write(Buffer.from(`${lines.join("\n")}\n`), lines.length) };
}
