/**
 * Skips the files of a Delta or Iceberg table by their statistics. file-statistics.ts turns each file into a row,
 * task/statistics.ts turns the conditions of the scan into one on such rows, and DuckDB evaluates that.
 */

import type { InputFile } from "volley/extend";
import type { FileBlock, TableSnapshot } from "volley/formats";
import type { Analyzer } from "../analysis/analyzer.js";
import { quoteString } from "../base/sql-text.js";
import type { RangeTest } from "../logical/nodes.js";
import { allOf } from "../logical/range-tests.js";
import type { ScanRequest } from "../logical/scan-requests.js";
import { leavesOf, statisticsFilter } from "../task/statistics.js";
import { tableSqlType } from "../types/delta-types.js";
import { FileStatistics, type HashOf } from "./file-statistics.js";
import type { Action } from "./table.js";

/** Bounds the text of one query. */
const FILES_PER_QUERY = 20_000;

/** The rows of a file, or of the files of a block. */
interface Rows {
  /** That of the `FileStatistics` that made them. */
  readonly key: string;
  /** JSON arrays with commas between them. */
  readonly json: string;
  /** For a block, one such array with the bounds of all its files. */
  summary?: string;
}

/** The rows that the last filter has used. Parsing the statistics is most of a filter's cost. */
const ownerToRows = new WeakMap<InputFile | FileBlock, Rows>();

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

/** Returns undefined if statistics cannot tell what passes the conditions of the scan. */
export async function statisticsTest(
  snapshot: TableSnapshot,
  { bindings, conditions }: ScanRequest,
  { analyzer }: Action,
): Promise<StatisticsTest | undefined> {
  const test = allOf(conditions.map(({ range, volatile }) => (volatile ? undefined : range)));
  if (test === undefined) return undefined;
  const statistics = new FileStatistics(snapshot.hasExactBounds, await constantHashes(snapshot, test, analyzer));
  const rewrite = await statisticsFilter(test, {
    columnsOf: (sql) => analyzer.describe(sql, { values: {}, types: {} }),
  });
  const condition = rewrite(({ column: alias, path }) => {
    // A filter can also test a computed column.
    const column = snapshot.columns[bindings.find(({ name }) => name === alias)?.index ?? -1];
    if (column === undefined || snapshot.partitionColumns.includes(column.name)) return undefined;
    return statistics.boundsOf(column, path);
  });
  return statistics.isEmpty ? undefined : new StatisticsTest(snapshot, statistics, condition, analyzer);
}

/** Finds the files, and the blocks of files, whose rows of statistics pass a condition. */
class StatisticsTest {
  readonly #snapshot: TableSnapshot;
  readonly #statistics: FileStatistics;
  readonly #key: string;
  readonly #condition: string;
  readonly #analyzer: Analyzer;

  constructor(snapshot: TableSnapshot, statistics: FileStatistics, condition: string, analyzer: Analyzer) {
    this.#snapshot = snapshot;
    this.#statistics = statistics;
    this.#key = statistics.key;
    this.#condition = condition;
    this.#analyzer = analyzer;
  }

  async passingFiles(files: readonly InputFile[]): Promise<InputFile[]> {
    const kept: InputFile[] = [];
    for (let start = 0; start < files.length; start += FILES_PER_QUERY) {
      const rows = files.slice(start, start + FILES_PER_QUERY).map((file) => this.#rowsOf(file).json);
      for (const index of await this.#passing(rows.join())) kept.push(files[start + index]!);
    }
    return kept;
  }

  async passingBlocks(blocks: readonly FileBlock[]): Promise<readonly FileBlock[]> {
    if (blocks.length <= 1) return blocks;
    const select = `SELECT ${this.#statistics.summaries.join()}`;
    const summaries: string[] = [];
    for (const block of blocks) {
      const rows = this.#rowsOf(block);
      rows.summary ??= JSON.stringify((await this.#analyzer.query(`${select} ${fromRows(rows.json)}`))[0]);
      summaries.push(rows.summary);
    }
    return (await this.#passing(summaries.join())).map((index) => blocks[index]!);
  }

  /** Returns the positions of the passing files in their block. */
  passingIndexes(block: FileBlock): Promise<number[]> {
    return this.#passing(this.#rowsOf(block).json);
  }

  async #passing(json: string): Promise<number[]> {
    const query = `SELECT position - 1 ${fromRows(json)} WHERE ${this.#condition} ORDER BY position`;
    return (await this.#analyzer.query(query)).map(([index]) => Number(index));
  }

  #rowsOf(owner: InputFile | FileBlock): Rows {
    const last = ownerToRows.get(owner);
    if (last?.key === this.#key) return last;
    const lines = "path" in owner ? [this.#snapshot.statistics.get(owner.path)] : owner.statistics.split("\n");
    const json = JSON.stringify(lines.map((line) => this.#statistics.rowOf(line))).slice(1, -1);
    const rows = { key: this.#key, json };
    ownerToRows.set(owner, rows);
    return rows;
  }
}

/** DuckDB parses one string many times faster than a list of values. */
function fromRows(json: string): string {
  return `FROM unnest(from_json(${quoteString(`[${json}]`)}, '[["VARCHAR"]]')) WITH ORDINALITY AS files(statistics, position)`;
}

/** Evaluates the constants that a test compares for equality, if the table has buckets. */
async function constantHashes(
  { bucketHash }: TableSnapshot,
  test: RangeTest,
  analyzer: Analyzer,
): Promise<HashOf | undefined> {
  const constants = leavesOf(test).flatMap((leaf) =>
    leaf.kind === "compare" && leaf.operator === "=" ? leaf.value.sql : [],
  );
  if (bucketHash === undefined || constants.length === 0) return undefined;
  const items = constants.map((sql, index) => `(${index}, typeof(${sql}), TRY(CAST((${sql}) AS VARCHAR)))`);
  const rows = await analyzer.query(`FROM (VALUES ${items.join(", ")})`);
  const constantToRow = new Map(rows.map((row) => [constants[Number(row[0])], row]));
  return (type, constant) => {
    const [, typeName, text] = constantToRow.get(constant) ?? [];
    // Values of another type may be equal without having the same hash.
    return typeName === tableSqlType(type).sql && typeof text === "string" ? bucketHash(type, text) : undefined;
  };
}
