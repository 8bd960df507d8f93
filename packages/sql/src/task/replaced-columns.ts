/** Compares the values of `key=value` directories with those that their files have for the same column. */

import { checkReplacedValue } from "volley/formats";
import { fileList, quoteString } from "../base/sql-text.js";
import type { FileScanSpec, Scan } from "./file-scan.js";
import type { KernelConnection } from "./kernel.js";
import { scanQuery } from "./scan-query.js";

/** Checks the columns that the query uses. The reader of JSON does so while it searches the fields. */
export async function checkReplacedColumns(spec: FileScanSpec, scans: readonly Scan[], connection: KernelConnection) {
  const { layout, stored, selected } = spec;
  if (layout.format === "json" || (layout.format === "parquet" && layout.table !== undefined)) return;
  const keys = selected.filter(({ isStored, isUnused }) => !isStored && !isUnused).map(({ column }) => column.name);
  for (const column of stored.filter(({ name }) => keys.some((key) => key.toLowerCase() === name.toLowerCase()))) {
    const own = { ...spec, selected: [{ alias: "own", column, isStored: true }] };
    for (const { reader, files } of scans) {
      for (const file of files) {
        // The copy of a remote Parquet file lacks the data of this column, but it has the bounds in the footer.
        const values =
          layout.format === "parquet"
            ? `SELECT unnest([stats_min_value, stats_max_value]) AS own FROM parquet_metadata(${fileList([file.localPath])})
               WHERE lower(path_in_schema) = lower(${quoteString(column.name)})
                 AND min_is_exact IS NOT FALSE AND max_is_exact IS NOT FALSE`
            : scanQuery(own, { reader, files: [file] });
        const result = await connection.run(
          `SELECT DISTINCT own::VARCHAR FROM (${values}) WHERE own IS NOT NULL LIMIT 2`,
        );
        for (const [value] of await result.getRows()) checkReplacedValue(file.part.file, column.name, value, true);
      }
    }
  }
}
