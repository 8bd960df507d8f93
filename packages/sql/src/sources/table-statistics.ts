/** Skips the files of a Delta or Iceberg table by their statistics. See "Per-file Statistics" in Delta's PROTOCOL.md. */

import type { InputFile } from "volley/extend";
import type { FileBlock, TableField, TableSnapshot, TableType } from "volley/formats";
import { fieldOf, isRecord, isUnicode } from "volley/schema";
import { quoteString } from "../base/sql-text.js";
import type { FieldReference, RangeTest } from "../logical/nodes.js";
import { allOf } from "../logical/range-tests.js";
import type { ScanRequest } from "../logical/scan-requests.js";
import { type Bounds, leavesOf, statisticsFilter } from "../task/statistics.js";
import { tableSqlType } from "../types/delta-types.js";
import { describeType, isTimestamp } from "../types/sql-type.js";
import type { Action } from "./table.js";

/** Bounds the text of one query. */
const FILES_PER_QUERY = 20_000;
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

/** Returns the text of a value in the statistics of a file, or undefined if it is unknown. */
type Statistic = (statistics: unknown) => string | undefined;

/** Given a VARCHAR expression for a statistic of each file, returns an aggregate that holds for all of them. */
type Summary = (value: string) => string;

/** The statistics that a filter uses, as JSON arrays with commas between them. */
interface UsedStatistics {
  readonly fields: string;
  readonly json: string;
  /** For a block, one such array with the bounds of all its files. */
  summary?: string;
}

/** What the last filter has used of each file or block. Parsing the statistics is most of a filter's cost. */
const ownerToUsed = new WeakMap<InputFile | FileBlock, UsedStatistics>();

/** Returns the files that may have rows which pass the conditions of the scan. */
export async function skipByStatistics(
  snapshot: TableSnapshot,
  files: readonly InputFile[],
  request: ScanRequest,
  action: Action,
): Promise<readonly InputFile[]> {
  if (files.length === 0) return files;
  return (await statisticsTest(snapshot, request, action))?.passingFiles(files) ?? files;
}

/** Returns the functions that find what may pass the conditions of the scan, or undefined if statistics cannot tell. */
export async function statisticsTest(
  snapshot: TableSnapshot,
  { bindings, conditions }: ScanRequest,
  { analyzer }: Action,
) {
  const test = allOf(conditions.map(({ range, volatile }) => (volatile ? undefined : range)));
  if (test === undefined) return undefined;
  const columnsOf = (sql: string) =>
    analyzer.withConnection(async (connection) => {
      const result = await connection.run(`FROM (${sql}) LIMIT 0`);
      return result.columnNames().map((name, index) => ({ name, type: describeType(result.columnType(index)) }));
    });
  const hashOf = await constantHashes(snapshot, test, analyzer);
  const fieldToBounds = new Map<string, Bounds | undefined>();
  const used: Statistic[] = [];
  const summaries: string[] = [];
  const usedFields: unknown[] = [];
  const findBounds = ({ column: alias, path }: FieldReference) => {
    // A filter can also test a computed column.
    const column = snapshot.columns[bindings.find(({ name }) => name === alias)?.index ?? -1];
    if (column === undefined || snapshot.partitionColumns.includes(column.name)) return undefined;
    usedFields.push([column, path]);
    return boundsOf(column, path, { hashOf, isExact: snapshot.hasExactBounds === true }, (statistic, summary) => {
      const value = `statistics[${used.push(statistic)}]`;
      summaries.push(summary?.(value) ?? "NULL");
      return value;
    });
  };
  const condition = (await statisticsFilter(test, { columnsOf }))((field) => {
    const key = JSON.stringify([field.column, field.path]);
    if (!fieldToBounds.has(key)) fieldToBounds.set(key, findBounds(field));
    return fieldToBounds.get(key);
  });
  if (used.length === 0) return undefined;

  // Whether a field's bucket is used depends on the constants, and only Iceberg has buckets.
  const fields = JSON.stringify([usedFields, used.length, snapshot.bucketHash && condition]);
  const usedOf = (owner: InputFile | FileBlock): UsedStatistics => {
    const last = ownerToUsed.get(owner);
    if (last?.fields === fields) return last;
    const lines = "path" in owner ? [snapshot.statistics.get(owner.path)] : owner.statistics.split("\n");
    const rows = lines.map((line) => {
      const statistics = parseStatistics(line || "null");
      return used.map((statistic) => statistic(statistics));
    });
    const found = { fields, json: JSON.stringify(rows).slice(1, -1) };
    ownerToUsed.set(owner, found);
    return found;
  };
  return filtersOf(analyzer, condition, summaries, usedOf);
}

function filtersOf(
  analyzer: Action["analyzer"],
  condition: string,
  summaries: readonly string[],
  usedOf: (owner: InputFile | FileBlock) => UsedStatistics,
) {
  // DuckDB parses one string many times faster than a list of values.
  const from = (json: string) =>
    `FROM unnest(from_json(${quoteString(`[${json}]`)}, '[["VARCHAR"]]')) WITH ORDINALITY AS files(statistics, position)`;
  const passing = async (json: string) => {
    const rows = await analyzer.query(`SELECT position - 1 ${from(json)} WHERE ${condition} ORDER BY position`);
    return rows.map(([index]) => Number(index));
  };
  return {
    async passingFiles(files: readonly InputFile[]): Promise<InputFile[]> {
      const kept: InputFile[] = [];
      for (let start = 0; start < files.length; start += FILES_PER_QUERY) {
        const rows = files.slice(start, start + FILES_PER_QUERY).map((file) => usedOf(file).json);
        for (const index of await passing(rows.join())) kept.push(files[start + index]!);
      }
      return kept;
    },
    async passingBlocks(blocks: readonly FileBlock[]): Promise<readonly FileBlock[]> {
      if (blocks.length <= 1) return blocks;
      const rows: string[] = [];
      for (const block of blocks) {
        const used = usedOf(block);
        used.summary ??= JSON.stringify((await analyzer.query(`SELECT ${summaries.join()} ${from(used.json)}`))[0]);
        rows.push(used.summary);
      }
      return (await passing(rows.join())).map((index) => blocks[index]!);
    },
    passingIndexes: (block: FileBlock) => passing(usedOf(block).json),
  };
}

/** Returns the bounds of a column as expressions over the list `statistics`, and the function that returns a file's list. */
export function boundsOfColumn(snapshot: TableSnapshot, column: TableField) {
  const used: Statistic[] = [];
  const settings = { hashOf: () => undefined, isExact: false };
  const bounds = boundsOf(column, [], settings, (statistic) => `statistics[${used.push(statistic)}]`);
  if (bounds === undefined || boundForm(column.type, false) === undefined) return undefined;
  const statisticsOf = ({ path }: InputFile) => {
    const statistics = parseStatistics(snapshot.statistics.get(path) || "null");
    return used.map((statistic) => statistic(statistics) ?? null);
  };
  return { bounds, statisticsOf };
}

type HashOf = (type: TableType, constant: string) => number | undefined;

/** Evaluates the constants that a test compares for equality, if the table has buckets. */
async function constantHashes(
  { bucketHash }: TableSnapshot,
  test: RangeTest,
  analyzer: Action["analyzer"],
): Promise<HashOf> {
  const constants = leavesOf(test).flatMap((leaf) =>
    leaf.kind === "compare" && leaf.operator === "=" ? leaf.value.sql : [],
  );
  if (bucketHash === undefined || constants.length === 0) return () => undefined;
  const items = constants.map((sql, index) => `(${index}, typeof(${sql}), TRY(CAST((${sql}) AS VARCHAR)))`);
  const rows = await analyzer.query(`FROM (VALUES ${items.join(", ")})`);
  const constantToRow = new Map(rows.map((row) => [constants[Number(row[0])], row]));
  return (type, constant) => {
    const [, typeName, text] = constantToRow.get(constant) ?? [];
    // Values of another type may be equal without having the same hash.
    return typeName === tableSqlType(type).sql && typeof text === "string" ? bucketHash(type, text) : undefined;
  };
}

/** `select` returns a VARCHAR expression for a statistic of each file. */
function boundsOf(
  column: TableField,
  path: readonly string[],
  { hashOf, isExact }: { readonly hashOf: HashOf; readonly isExact: boolean },
  select: (statistic: Statistic, summary?: Summary) => string,
): Bounds | undefined {
  const names = [column.physicalName];
  let { type } = column;
  for (const name of path) {
    const field = type.kind === "struct" && type.fields.find((each) => each.name.toLowerCase() === name.toLowerCase());
    if (!field) return undefined;
    names.push(field.physicalName);
    type = field.type;
  }
  const sqlType = tableSqlType(type);
  if (sqlType.children.length > 0 || sqlType.id === "VARIANT") return undefined;
  const form = boundForm(type, isExact);
  const typed = (value: string) => `TRY_CAST(${value} AS ${sqlType.sql})`;
  const bound = (kind: "min" | "max", adjust = (text: string) => text) => {
    const at = [`${kind}Values`, ...names];
    const statistic: Statistic = (statistics) => {
      const text = textAt(statistics, at);
      return text !== undefined && form?.test(text) === true ? adjust(text) : undefined;
    };
    // One file without a bound leaves its block without one.
    const summary: Summary = (value) =>
      `CASE WHEN count(${typed(value)}) = count(*) THEN arg_${kind}(${value}, ${typed(value)}) END`;
    return typed(select(statistic, summary));
  };
  const count = (...at: string[]) => `TRY_CAST(${select((statistics) => textAt(statistics, at))} AS BIGINT)`;
  const nulls = count("nullCount", ...names);
  // A string may be cut to a prefix, to which some writers add U+FFFD. Timestamps are cut to milliseconds.
  const afterPrefix = (text: string) => `${text.replace(/\ufffd$/, "")}\u{10ffff}\u{10ffff}`;
  const margin = (sign: string) => (isTimestamp(sqlType) ? ` ${sign} INTERVAL 1 MILLISECOND` : "");
  let bucket: { count: string; index: string } | undefined;
  return {
    mayEqual(constant) {
      const hash = hashOf(type, constant);
      if (hash === undefined) return "TRUE";
      bucket ??= { count: count("bucketCount", ...names), index: count("bucket", ...names) };
      return `${hash} % ${bucket.count} = ${bucket.index}`;
    },
    type: sqlType,
    min: `(${bound("min")}${margin("-")})`,
    max: `(${bound("max", sqlType.id === "VARCHAR" ? afterPrefix : undefined)}${margin("+")})`,
    // Writers disagree on whether a null struct counts as a null field.
    hasNulls: path.length > 0 ? "TRUE" : `${nulls} <> 0`,
    hasValues: `${nulls} <> ${count("numRecords")}`,
    hasNan: "TRUE",
  };
}

function boundForm(type: TableType, isExact: boolean): RegExp | undefined {
  if (isExact && type.kind === "primitive" && /^(float|double|boolean|time)$/.test(type.name)) return /./;
  if (type.kind === "decimal") return isExact || type.precision <= EXACT_DIGITS_MAX ? /^-?\d/ : undefined;
  return type.kind === "primitive" ? BOUND_FORMS[type.name] : undefined;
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

function textAt(statistics: unknown, path: readonly string[]): string | undefined {
  const value = path.reduce((parent, name) => (isRecord(parent) ? fieldOf(parent, name) : undefined), statistics);
  if (typeof value === "number") return String(value);
  return isUnicode(value) ? value : undefined;
}
