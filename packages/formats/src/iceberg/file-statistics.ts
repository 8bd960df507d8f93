/** Converts what a manifest says about the values in a data file to the form of `TableSnapshot.statistics`. */

import type { TableType } from "../table/table-snapshot.js";
import { describeType, typeName } from "../table/table-types.js";
import { type StoredValue, textOfBound, textOfStored, textOfTime } from "./stored-values.js";
import type { FieldPath, PartitionField } from "./table-metadata.js";

type Metric<T> = readonly { readonly key: number; readonly value: T }[] | null;

export interface Metrics {
  readonly record_count: bigint;
  readonly null_value_counts?: Metric<bigint>;
  readonly lower_bounds?: Metric<Buffer>;
  readonly upper_bounds?: Metric<Buffer>;
}

/** The time in epoch milliseconds at which a partition starts, by transform. */
const STARTS = new Map<string, (units: number) => number>([
  ["year", (years) => Date.UTC(1970, 12 * years)],
  ["month", (months) => Date.UTC(1970, months)],
  ["day", (days) => days * 86_400_000],
  ["hour", (hours) => hours * 3_600_000],
]);

/** `idToPath` has the fields of the current schema. The partition gives the bounds that the metrics lack. */
export function fileStatistics(
  metrics: Metrics,
  spec: readonly PartitionField[],
  partition: readonly (StoredValue | null)[],
  idToPath: ReadonlyMap<number, FieldPath>,
): string {
  const numRecords = String(metrics.record_count);
  const statistics = { numRecords };
  const set = (kind: string, id: number, value: (type: TableType) => string | undefined) => {
    const path = idToPath.get(id);
    if (path === undefined) return;
    let parent: Record<string, unknown> = statistics;
    for (const name of [kind, ...path.slice(0, -1).map((field) => field.physicalName)])
      parent = (parent[name] ??= Object.create(null)) as Record<string, unknown>;
    const { physicalName, type } = path.at(-1)!;
    parent[physicalName] ??= value(type);
  };
  for (const { key, value } of metrics.lower_bounds ?? []) set("minValues", key, (type) => textOfBound(type, value));
  for (const { key, value } of metrics.upper_bounds ?? []) set("maxValues", key, (type) => textOfBound(type, value));
  for (const { key, value } of metrics.null_value_counts ?? []) set("nullCount", key, () => String(value));

  for (const [index, field] of spec.entries()) {
    const { sourceId: id, transform, parameter } = field;
    const value = partition[index]!;
    const keepsNull = STARTS.has(transform) || ["identity", "bucket", "truncate"].includes(transform);
    if (id === undefined || !keepsNull) continue;
    set("nullCount", id, () => (value === null ? numRecords : "0"));
    if (value === null) continue;
    set("minValues", id, (type) => boundsOfPartition(field, type, value)?.[0]);
    set("maxValues", id, (type) => boundsOfPartition(field, type, value)?.[1]);
    if (transform !== "bucket" || !(parameter > 0)) continue;
    set("bucketCount", id, () => String(parameter));
    set("bucket", id, () => String(value));
  }
  return JSON.stringify(statistics);
}

/** As in the metrics, the upper bound of strings may be a prefix. See "Partition Transforms" in the Iceberg Table Spec. */
function boundsOfPartition({ transform, parameter }: PartitionField, type: TableType, value: StoredValue) {
  const name = typeName(type);
  if (transform === "identity" || (transform === "truncate" && name === "string"))
    return [textOfStored(type, value), textOfStored(type, value)];
  if (transform === "truncate" && (name === "integer" || name === "long") && parameter > 0) {
    const first = BigInt(value as bigint);
    const last = BigInt(value as bigint) + BigInt(parameter - 1);
    // The lowest values overflow into a partition at the top of their type.
    const mayOverflow = [2n ** 31n, 2n ** 63n].some((limit) => first < limit && last >= limit);
    return mayOverflow ? undefined : [String(first), String(last)];
  }
  const startOf = STARTS.get(transform);
  if (startOf === undefined || describeType(type) !== "Date") return undefined;
  const units = Number(value);
  // Before version 0.11, Iceberg put times before 1970 into the following partition.
  const start = startOf(units <= 0 ? units - 1 : units);
  const end = startOf(units + 1);
  if (!Number.isSafeInteger(start + end)) return undefined;
  const last = BigInt(end) * 1_000_000n - (name === "date" ? 86_400_000_000_000n : 1000n);
  return [textOfTime(type, BigInt(start) * 1_000_000n), textOfTime(type, last)];
}
