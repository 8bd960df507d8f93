/** Reads what a query has scanned and spilled from DuckDB's profile. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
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
}

/** The parts of DuckDB's JSON that are read here. */
interface ProfileJson {
  readonly io?: { readonly total_bytes_read?: number };
  readonly system?: { readonly peak_temp_dir_size?: number };
  readonly operator?: readonly OperatorJson[];
}

interface OperatorJson {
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
    for (const pending = [...(profile.operator ?? [])]; pending.length > 0; ) {
      const operator = pending.pop()!;
      pending.push(...(operator.children ?? []));
      const names = `${operator.extra_info?.["Filename(s)"]},`;
      const files = scans.find((scan) => scan.some(({ localPath }) => names.startsWith(`${localPath},`)));
      if (files !== undefined) rowsScanned += await rowsOf(operator, files, connection);
    }
    const bytesRead = profile.io?.total_bytes_read ?? 0;
    return { rowsScanned, bytesRead, spilledBytes: profile.system?.peak_temp_dir_size ?? 0 };
  };
}

/** DuckDB counts only the rows of Parquet that pass the scan's filters, so the others are estimated from the footers. */
async function rowsOf(scan: OperatorJson, files: readonly StagedFile[], connection: KernelConnection): Promise<number> {
  const { rows_scanned: passed = 0, row_groups_scanned: groups = 0, extra_info: details = {} } = scan;
  if (groups === 0 || !Object.keys(details).some((name) => name.endsWith("Filters"))) return passed;
  // Each file that the scan has opened has at least one row group, so the cost is bounded by that of the scan.
  const paths = fileList(files.slice(0, groups).map(({ localPath }) => localPath));
  const result = await connection.run(
    `SELECT sum(num_rows) / sum(num_row_groups) FROM parquet_file_metadata(${paths})`,
  );
  const rowsPerGroup = Number((await result.getRows())[0]![0]);
  return Math.round(groups * rowsPerGroup) || passed;
}
