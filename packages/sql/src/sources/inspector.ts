/** Lets DuckDB look at local copies of footers and samples on the driver. */

import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { COPIES_DIRECTORY, connectOnDriver } from "../analysis/analyzer.js";
import { parseError } from "../base/duckdb.js";
import { quoteString } from "../base/sql-text.js";
import { damagedFileError } from "../task/damaged-files.js";
import type { StagedFile } from "../task/file-scan.js";
import type { RunQuery } from "../task/parquet-file.js";
import { describeType, type Field } from "../types/sql-type.js";

export interface Inspector {
  /** Returns a temporary path for a copy of a file. Errors that mention it are reported with the user's path. */
  localPath(file: InputFile): string;
  readonly query: RunQuery;
  columnsOf(table: string): Promise<Field[]>;
}

let numInspections = 0;

/** @throws FILE_DAMAGED if DuckDB cannot read one of the copies */
export async function inspect<T>(timeZone: string, use: (inspector: Inspector) => Promise<T>): Promise<T> {
  const connection = await connectOnDriver();
  // This fails if another user of the machine has taken the name.
  if (numInspections === 0) mkdirSync(COPIES_DIRECTORY, { mode: 0o700 });
  const directory = mkdtempSync(join(COPIES_DIRECTORY, "copies-"));
  numInspections++;
  const staged: StagedFile[] = [];
  try {
    await connection.run(`SET TimeZone = ${quoteString(timeZone)}`);
    return await use({
      localPath(file) {
        const localPath = join(directory, `${staged.length}.data`);
        staged.push({ localPath, part: { file, start: 0, length: file.size } });
        return localPath;
      },
      query: async (sql) => (await connection.run(sql)).getRows(),
      async columnsOf(table) {
        const result = await connection.run(`FROM ${table} LIMIT 0`);
        return result.columnNames().map((name, index) => ({ name, type: describeType(result.columnType(index)) }));
      },
    });
  } catch (error) {
    const file = staged.find(({ localPath }) => parseError(error).text.includes(localPath)) ?? staged.at(-1);
    throw VolleyError.is(error) || file === undefined ? error : damagedFileError(error, file, staged);
  } finally {
    connection.closeSync();
    numInspections--;
    rmSync(numInspections === 0 ? COPIES_DIRECTORY : directory, { recursive: true, force: true });
  }
}
