/** The contract between the readers of the formats and the code that they share. */

import type { FileRange, InputFile, UsedParts } from "volley/extend";
import type { InputPosition } from "volley/internal";
import type { ValueType, ZodSchema } from "volley/schema";
import type { CsvFindings } from "../base/csv-findings.js";
import type { BadRecords } from "./bad-records.js";
import type { PullRow } from "./pulled-rows.js";

export interface ColumnInfo {
  readonly name: string;
  /** The type of the values in rows, such as `list<bigint>`, or "null" if the column can hold nothing else. */
  readonly type: string;
  /** The type with which a writer reproduces the column. Only Parquet and Arrow have it. */
  readonly stored?: ValueType | undefined;
  /** The units of the durations and times of day in it, which rows hold as counts of them. */
  readonly units?: string | undefined;
}

/** A column of the file that is being read. `R` identifies the current record. */
export interface Column<R> extends ColumnInfo {
  /** Returns a function that reads the value and converts it to `type`. It is called exactly once per record. */
  reader(type: ValueType): (record: R) => unknown;
  /** Whether the reader returns null only for a nullable `type`. */
  readonly isNeverNull?: boolean;
  /**
   * An alternative to `reader`, if the column has one for the type. Unless the column `isUsed`, any valid value may
   * stand for another.
   */
  readonly inline?: ((type: ValueType, isUsed: boolean) => InlineReader<R> | undefined) | undefined;
  /** Whether the file's metadata shows that every value converts to a valid one of `type`, a scalar type. */
  readonly isAlwaysValid?: ((type: ValueType) => boolean) | undefined;
}

/** Code that becomes part of the generated row builder. */
export interface InlineReader<R> {
  /**
   * Returns an expression over `record` and the variable `state`. If its value has the type of the field, it is the
   * field's value. It must not contain text from the file.
   */
  code(state: string): string;
  readonly state?: unknown;
  /** Returns what `Column.reader` would have, given any other value of the expression. */
  convert(value: unknown, record: R): unknown;
}

/** The columns of the first file, with which all other files are compared. */
export interface ReferenceColumns {
  readonly path: string;
  readonly columns: readonly ColumnInfo[];
  /** The later files that are the first to give a column its units, each with those columns. */
  readonly later?: readonly ReferenceColumns[];
}

/** The options that determine the fields of the rows. */
export interface RowOptions {
  /** The input type of the user's schema. */
  readonly type: ValueType | undefined;
  /** Undefined if there is no schema, or if checking `type` is equivalent to it. */
  readonly schema: ZodSchema | undefined;
  readonly columns: readonly string[] | undefined;
  /** Whether the optimization `inlineDecoding` is on. */
  readonly isInlined?: boolean;
}

export interface ReadContext extends RowOptions {
  readonly reference: ReferenceColumns | undefined;
  readonly badRecords: BadRecords;
  /** What the first CSV files of the read show. */
  readonly findings?: CsvFindings | undefined;
  /** If set, the job reads no other fields of the rows. */
  readonly usedFields?: readonly string[] | undefined;
  /** If set, the job reads no other parts of the rows. */
  readonly usedParts?: UsedParts | undefined;
  /** Tells the task how to find the position of the row that was yielded last, which an error then names. */
  readonly showPosition?: (locateRow: (() => InputPosition) | undefined) => void;
}

/** Reads one format in tasks. `O` are the format's own options. */
export interface FormatReader<O> {
  /** Reads the rows whose records begin in the range. */
  read(range: FileRange, context: ReadContext, options: O): Generator<PullRow>;
  /** Returns the columns of a file, or undefined if it is empty. Formats without columns do not have this method. */
  describe?(file: InputFile, options: O): readonly ColumnInfo[] | undefined;
}

/** The indexes of consecutive rows of a file, without the end. */
export type RowRange = readonly [start: number, end: number];
