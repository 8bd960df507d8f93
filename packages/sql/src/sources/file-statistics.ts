/**
 * Presents the statistics of the files of a Delta or Iceberg table to SQL. See "Per-file Statistics" in Delta's PROTOCOL.md.
 *
 * Each file becomes one row, with a list named `statistics` of the values that a condition uses. For `price > 10`:
 *
 *   the file's JSON   {"numRecords":9,"minValues":{"price":3},"maxValues":{"price":7},"nullCount":{"price":0}}
 *   its row           ["0", "3", "7", "9"]
 *   the bound `max`   TRY_CAST(statistics[3] AS INTEGER)
 */

import { isDeepStrictEqual } from "node:util";
import type { TableField, TableType } from "volley/formats";
import { fieldOf, isRecord, isUnicode } from "volley/schema";
import type { Bounds } from "../task/statistics.js";
import { tableSqlType } from "../types/delta-types.js";
import { isTimestamp } from "../types/sql-type.js";

/** Some writers pass decimals through a double, which keeps this many digits. */
const EXACT_DIGITS_MAX = 15;
const LONG_NUMBER = /[\d.]{16}/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/**
 * The form of the bounds that can be trusted, by type. Floats have none, because writers disagree on NaN. Before 1980, the
 * offset of a time zone may have had seconds, which some writers leave out.
 */
const BOUND_FORMS: Readonly<Record<string, RegExp>> = {
  byte: /^-?\d+$/,
  short: /^-?\d+$/,
  integer: /^-?\d+$/,
  long: /^-?\d+$/,
  date: /^\d{4}-\d\d-\d\d$/,
  timestamp: /^\d{4}-.*Z$|^(19[89]|2\d\d)\d-.*T.*[+-]\d\d:\d\d$/,
  timestamp_ntz: /^\d{4}-\d\d-\d\d([T ][\d:.]+Z?)?$/,
  timestamp_ns: /^\d{4}-.*Z$/,
  timestamp_ntz_ns: /^\d{4}-/,
  string: /^[^\0]*$/,
};

/** One value in the JSON of every file. */
interface Statistic {
  readonly path: readonly string[];
  /** Set unless the value is a count. `sqlType` is the SQL of `type`. */
  readonly bound?: { readonly kind: "min" | "max"; readonly type: TableType; readonly sqlType: string };
}

/** Returns the hash that decides the bucket of a constant, which is given as SQL, or undefined if it is unknown. */
export type HashOf = (type: TableType, constant: string) => number | undefined;

/** Ask for all bounds first: that decides which values the rows have. */
export class FileStatistics {
  readonly #used: Statistic[] = [];
  readonly #isExact: boolean;
  readonly #hashOf: HashOf | undefined;

  /** With `isExact`, the table's format defines the bounds of floats and long decimals too. */
  constructor(isExact = false, hashOf?: HashOf) {
    this.#isExact = isExact;
    this.#hashOf = hashOf;
  }

  /** Returns the bounds of a column, or of the field that `fields` lead to. A nested value has none. */
  boundsOf(column: TableField, fields: readonly string[] = []): Bounds | undefined {
    const found = findField(column, fields);
    if (found === undefined) return undefined;
    const { type, names } = found;
    const sqlType = tableSqlType(type);
    if (sqlType.children.length > 0 || sqlType.id === "VARIANT") return undefined;
    const bound = (kind: "min" | "max") =>
      this.#use({ path: [`${kind}Values`, ...names], bound: { kind, type, sqlType: sqlType.sql } });
    const count = (...path: string[]) => this.#use({ path });
    const nulls = count("nullCount", ...names);
    // Timestamps are cut to milliseconds.
    const margin = (sign: string) => (isTimestamp(sqlType) ? ` ${sign} INTERVAL 1 MILLISECOND` : "");
    return {
      type: sqlType,
      min: `(${bound("min")}${margin("-")})`,
      max: `(${bound("max")}${margin("+")})`,
      // Writers disagree on whether a null struct counts as a null field.
      hasNulls: fields.length > 0 ? "TRUE" : `${nulls} <> 0`,
      hasValues: `${nulls} <> ${count("numRecords")}`,
      hasNan: "TRUE",
      mayEqual: (constant) => {
        const hash = this.#hashOf?.(type, constant);
        return hash === undefined
          ? "TRUE"
          : `${hash} % ${count("bucketCount", ...names)} = ${count("bucket", ...names)}`;
      },
    };
  }

  /** Whether the bounds of a type can be trusted. */
  hasBounds(type: TableType): boolean {
    return this.#formOf(type) !== undefined;
  }

  get isEmpty(): boolean {
    return this.#used.length === 0;
  }

  /** Two instances with the same key give a file the same row. */
  get key(): string {
    return JSON.stringify(this.#used);
  }

  /** Returns the row of a file, from the JSON of its statistics. An unknown value is null. */
  rowOf(json: string | undefined): (string | null)[] {
    const statistics = parseStatistics(json || "null");
    return this.#used.map(({ path, bound }) => {
      const text = textAt(statistics, path);
      if (text === null || bound === undefined) return text;
      if (this.#formOf(bound.type)?.test(text) !== true) return null;
      // A string may be cut to a prefix, to which some writers add U+FFFD.
      const isPrefix = bound.kind === "max" && bound.sqlType === "VARCHAR";
      return isPrefix ? `${text.replace(/\ufffd$/, "")}\u{10ffff}\u{10ffff}` : text;
    });
  }

  /** The aggregates that turn the rows of several files into one that holds for them all. It has no counts. */
  get summaries(): string[] {
    return this.#used.map(({ bound }, index) => {
      if (bound === undefined) return "NULL";
      const value = typedValue(index, bound.sqlType);
      // One file without a bound leaves all without one.
      return `CASE WHEN count(${value}) = count(*) THEN arg_${bound.kind}(statistics[${index + 1}], ${value}) END`;
    });
  }

  /** Gives a statistic its place in the rows, and returns the SQL that reads it. */
  #use(statistic: Statistic): string {
    const known = this.#used.findIndex((each) => isDeepStrictEqual(each, statistic));
    const index = known >= 0 ? known : this.#used.length;
    this.#used[index] = statistic;
    return typedValue(index, statistic.bound?.sqlType ?? "BIGINT");
  }

  #formOf(type: TableType): RegExp | undefined {
    if (type.kind === "decimal") return this.#isExact || type.precision <= EXACT_DIGITS_MAX ? /^-?\d/ : undefined;
    if (type.kind !== "primitive") return undefined;
    return this.#isExact && /^(float|double|boolean|time)$/.test(type.name) ? /./ : BOUND_FORMS[type.name];
  }
}

function typedValue(index: number, sqlType: string): string {
  return `TRY_CAST(statistics[${index + 1}] AS ${sqlType})`;
}

/** Returns the type of a nested field, and the physical names that lead to it. */
function findField(column: TableField, fields: readonly string[]): { type: TableType; names: string[] } | undefined {
  const names = [column.physicalName];
  let { type } = column;
  for (const name of fields) {
    const field = type.kind === "struct" && type.fields.find((each) => each.name.toLowerCase() === name.toLowerCase());
    if (!field) return undefined;
    names.push(field.physicalName);
    type = field.type;
  }
  return { type, names };
}

/** If a number may have more digits than a double, the numbers become their text. */
function parseStatistics(text: string): unknown {
  try {
    if (!LONG_NUMBER.test(text)) return JSON.parse(text);
    return JSON.parse(text.replace(STRING_OR_NUMBER, (token) => (token.startsWith('"') ? token : `"${token}"`)));
  } catch {
    // Statistics are optional, so a file whose statistics are not JSON is simply read.
    return undefined;
  }
}

function textAt(statistics: unknown, path: readonly string[]): string | null {
  const value = path.reduce((parent, name) => (isRecord(parent) ? fieldOf(parent, name) : undefined), statistics);
  if (typeof value === "number") return String(value);
  return isUnicode(value) ? value : null;
}
