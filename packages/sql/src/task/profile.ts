/** Reads what a query has scanned and spilled, and its operators, from DuckDB's profile. */

import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { QueryOperator } from "volley/extend";
import { fileList } from "../base/sql-text.js";
import type { StagedFile } from "./file-scan.js";
import { type KernelConnection, newScratchDirectory } from "./kernel.js";

export interface Profile {
  /** The rows of the user's files, before any filter, without the row groups that were skipped. */
  readonly rowsScanned: number;
  /** The bytes of all files, including exchanges. */
  readonly bytesRead: number;
  /** The largest size of DuckDB's temporary files. */
  readonly spilledBytes: number;
  readonly operators: readonly QueryOperator[];
}

/** These keep a plan's event small. */
const OPERATORS_MAX = 200;
const DETAIL_LENGTH_MAX = 200;
/** The details that mean something to a user. */
const SHOWN_DETAILS = /^(?:Join Type|Conditions|Aggregates|Expression|Filters|Order By|Top|Total Files Read)$/;

/** The parts of DuckDB's JSON that are read here. */
interface ProfileJson {
  readonly io?: { readonly total_bytes_read?: number };
  readonly system?: { readonly peak_temp_dir_size?: number };
  readonly operator?: readonly OperatorJson[];
}

interface OperatorJson {
  readonly type?: string;
  /** In seconds, summed over threads. */
  readonly timing?: number;
  readonly intermediate_rows?: number;
  readonly extra_info?: Readonly<Record<string, unknown>>;
  readonly rows_scanned?: number;
  readonly row_groups_scanned?: number;
  readonly children?: readonly OperatorJson[];
}

/** Turns on profiling. The returned function must be called right after the next query. */
export async function startProfile(connection: KernelConnection, scans: readonly (readonly StagedFile[])[]) {
  const path = join(newScratchDirectory(), "profile.json");
  await connection.configure({ enable_profiling: "json", profiling_output: path });
  return async (): Promise<Profile> => {
    // There is no profile for a query that DuckDB answers from metadata.
    const profile: ProfileJson = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
    await connection.run("RESET enable_profiling");
    let rowsScanned = 0;
    for (const pending = [...(profile.operator ?? [])]; pending.length > 0;) {
      const operator = pending.pop()!;
      pending.push(...(operator.children ?? []));
      const names = `${operator.extra_info?.["Filename(s)"]},`;
      const files = scans.find((scan) => scan.some(({ localPath }) => names.startsWith(`${localPath},`)));
      if (files !== undefined) rowsScanned += await rowsOf(operator, files, connection);
    }
    const bytesRead = profile.io?.total_bytes_read ?? 0;
    const spilledBytes = profile.system?.peak_temp_dir_size ?? 0;
    return { rowsScanned, bytesRead, spilledBytes, operators: operatorsOf(profile.operator ?? [], scans) };
  };
}

/**
 * Flattens the tree, parents first. Chains of projections count as one operator, and the operators that only hand on the
 * result are left out.
 */
function operatorsOf(roots: readonly OperatorJson[], scans: readonly (readonly StagedFile[])[]): QueryOperator[] {
  const operators: { -readonly [K in keyof QueryOperator]: QueryOperator[K] }[] = [];
  const pending = roots.map((json) => ({ json, parent: -1 }));
  for (const { json, parent } of pending) {
    const { type = "", timing = 0, intermediate_rows: rows = 0, extra_info: info = {}, children = [] } = json;
    const name = (type === "TABLE_SCAN" ? String(info["Function"] ?? type) : type).replaceAll("_", " ").toLowerCase();
    const isMerged = name === "projection" && operators[parent]?.name === name;
    const isHidden = isMerged || (parent < 0 && /result collector|create table as|^execute$/.test(name));
    if (isMerged) operators[parent]!.timeMs += 1000 * timing;
    if (!isHidden) {
      if (operators.length === OPERATORS_MAX) break;
      const file = scans.flat().find(({ localPath }) => `${info["Filename(s)"]},`.startsWith(`${localPath},`))?.part
        .file.path;
      const details = Object.entries(info).flatMap(([key, value]) =>
        SHOWN_DETAILS.test(key) && value ? `${key}: ${[value].flat().join(", ")}` : [],
      );
      const lines = [file === undefined ? [] : basename(withoutQuery(file)), details].flat();
      operators.push({
        name,
        parent,
        rows,
        timeMs: 1000 * timing,
        details: lines.map((line) => line.slice(0, DETAIL_LENGTH_MAX)),
      });
    }
    for (const child of children) pending.push({ json: child, parent: isHidden ? parent : operators.length - 1 });
  }
  return operators;
}

/** The query of a URL may be a signature. */
const withoutQuery = (path: string) => path.replace(/^(https?:[^?]*)\?.*/s, "$1");

/** DuckDB counts only the rows of Parquet that pass the scan's filters, so the others are estimated from the footers. */
async function rowsOf(scan: OperatorJson, files: readonly StagedFile[], connection: KernelConnection): Promise<number> {
  const { rows_scanned: passed = 0, row_groups_scanned: groups = 0, extra_info: details = {} } = scan;
  if (groups === 0 || !Object.keys(details).some((name) => name.endsWith("Filters"))) return passed;
  const run = files.length === 1 ? files[0]?.part.run : undefined;
  if (run !== undefined) return Math.round((groups * (run.endRow - run.firstRow)) / (run.end - run.first));
  // Each file that the scan has opened has at least one row group, so the cost is bounded by that of the scan.
  const paths = fileList(files.slice(0, groups).map(({ localPath }) => localPath));
  const result = await connection.run(
    `SELECT sum(num_rows) / sum(num_row_groups) FROM parquet_file_metadata(${paths})`,
  );
  const rowsPerGroup = Number((await result.getRows())[0]![0]);
  return Math.round(groups * rowsPerGroup) || passed;
}
