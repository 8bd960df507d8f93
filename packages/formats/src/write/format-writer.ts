/** The contract between the writers of the formats and the code that they share. */

import type { OutputWriter } from "volley/extend";
import type { Field } from "volley/schema";

/** Holds rows in the form in which a format writes them. `Rows` is plain data, because it may be spilled to disk. */
export interface RowBuffer<Rows> {
  length(): number;
  /** The memory that the rows take. */
  bytes(): number;
  /** Throws INVALID_DATA, and stays as it was, if the row cannot be stored. */
  add(row: unknown): void;
  /** Like `add` for each row, if that is quicker. The rows of a batch fit in memory together. */
  addAll?: ((rows: readonly unknown[]) => void) | undefined;
  /** Appends one of the rows of another buffer of the same writer. */
  addStored(rows: Rows, index: number): void;
  /** The result is valid until the buffer changes. */
  stored(): Rows;
  clear(): void;
}

/** Writes one file. */
export interface PartWriter<Rows> {
  /** Writes at least one row, as one row group, record batch or block of lines. */
  write(rows: Rows): void;
  /** Writes the footer, if the format has one. */
  finish?(): void;
}

/** A format together with its options and the columns of one save. */
export interface FormatWriter<Rows> {
  readonly extension: string;
  /** Compresses the whole file. */
  readonly compression: "gzip" | undefined;
  /** The memory, in bytes, of the rows that should be passed to one `write`. */
  readonly batchBytes: number;
  createBuffer(): RowBuffer<Rows>;
  open(file: OutputWriter): PartWriter<Rows>;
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
  readonly forSpreadsheet?: boolean;
  /** Whether a JSON file is one array. */
  readonly array?: boolean;
}

/** The size of the Arrow buffers of a row group. */
export const COLUMNAR_BATCH_BYTES = 24 << 20;
export const TEXT_BATCH_BYTES = 1 << 20;

/** Writes rows that are encoded as lines. */
export function lineWriter(file: Pick<OutputWriter, "write">): PartWriter<string[]> {
  return { write: (lines) => file.write(Buffer.from(`${lines.join("\n")}\n`), lines.length) };
}

/** V8 needs this much for a string besides its characters. */
const STRING_BYTES = 24;

/** `encode` returns the line of a row, or throws INVALID_DATA. `encodeAll` does that for several. */
export function lineBuffer(
  encode: (row: unknown) => string,
  encodeAll?: (rows: readonly unknown[]) => string[],
): RowBuffer<string[]> {
  let lines: string[] = [];
  let bytes = 0;
  const addLine = (line: string) => {
    lines.push(line);
    bytes += STRING_BYTES + line.length;
  };
  return {
    length: () => lines.length,
    bytes: () => bytes,
    add: (row) => addLine(encode(row)),
    addAll: encodeAll && ((rows) => encodeAll(rows).forEach(addLine)),
    addStored: (rows, index) => addLine(rows[index]!),
    stored: () => lines,
    clear() {
      lines = [];
      bytes = 0;
    },
  };
}
