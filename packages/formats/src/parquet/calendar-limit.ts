/**
 * Spark 2, and Spark's rebase mode LEGACY, store old dates in the Julian calendar and old timestamps with the time zone
 * rules of Java 7. Read as they are, such values are off by minutes or days. See Spark's DataSourceUtils.datetimeRebaseSpec.
 */

import { VolleyError } from "volley";

/**
 * Returns the time before which the dates (INT32) or timestamps (INT64 or INT96) of a Parquet file are shifted, or
 * undefined if none are. `metadata` has the key-value pairs of its footer.
 *
 * @example legacyCalendarLimit(new Map([["org.apache.spark.version", "2.4.8"]]), "INT32") // 15 October 1582
 */
export function legacyCalendarLimit(
  metadata: ReadonlyMap<string, string>,
  type: "INT32" | "INT64" | "INT96",
): Date | undefined {
  const [key, firstVersion] = type === "INT96" ? ["legacyINT96", "3.1"] : ["legacyDateTime", "3.0"];
  const version = metadata.get("org.apache.spark.version");
  const isOld = version !== undefined && version.localeCompare(firstVersion, "en", { numeric: true }) < 0;
  if (!isOld && !metadata.has(`org.apache.spark.${key}`)) return undefined;
  return new Date(type === "INT32" ? "1582-10-15" : "1900-01-01");
}

/**
 * Returns the FILE_UNSUPPORTED error for a value before the limit that `legacyCalendarLimit` returned.
 *
 * @example if (earliest < limit) throw legacyCalendarError(file.path, "born", limit)
 */
export function legacyCalendarError(path: string, column: string, limit: Date): VolleyError {
  return new VolleyError(
    "FILE_UNSUPPORTED",
    `cannot read ${path}: column "${column}" has values before ${limit.toISOString().slice(0, 10)} in Spark's legacy ` +
      "calendar. Pass a schema without the column, or rewrite the file in Spark with spark.sql.parquet.datetimeRebaseModeInWrite " +
      "and int96RebaseModeInWrite set to CORRECTED",
    { details: { path } },
  );
}
