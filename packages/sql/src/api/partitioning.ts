/** The frames of `repartition`, `coalesce` and `sortWithinPartitions`. */

import type { QueryBuilder } from "../execution/query-builder.js";
import { itemsOf } from "../frame/columns.js";
import { project } from "../frame/merge.js";
import type { Frame, ScanFrame } from "../frame/node.js";
import type { Table } from "../sources/table.js";
import type { Key } from "./column-arguments.js";
import { withKeys } from "./group-keys.js";

interface Partitioning {
  readonly count: number;
  /** The ids of the columns that are hashed. Without any, the rows are spread evenly. */
  readonly keys: readonly string[];
  /** Whether neighboring partitions are joined instead, until there are at most `count`. */
  readonly coalesces?: boolean;
}

const tableToPartitioning = new WeakMap<Table, Partitioning & { readonly input: Frame }>();

/** Returns what a scan reads, if it is the result of `partitioned`. */
export function shuffleOf(
  scan: ScanFrame,
  builder: QueryBuilder,
): (Partitioning & { readonly input: Frame }) | undefined {
  return tableToPartitioning.get(builder.tableOf(scan));
}

/** SQL has no syntax for a shuffle, so the input is planned as a query of its own and read as a table. */
export async function partitioned(input: Frame, partitioning: Partitioning, builder: QueryBuilder): Promise<Frame> {
  const { count, coalesces = false } = partitioning;
  const keys = partitioning.keys.map((key) => input.columns.findIndex(({ id }) => id === key));
  const table: Table = {
    columns: await builder.tableColumns(input, await builder.columnsOf(input)),
    estimatedRows: builder.largestTableRows(),
    label: "the result of repartition",
    mayVary: true,
    rows: () => builder.planner.rowsOf(input),
    input,
    whole: "it calls repartition",
    scan: async () => ({
      source: { kind: "repartition", plan: await builder.planner.logicalPlan(input), count, keys, coalesces },
    }),
  };
  tableToPartitioning.set(table, { ...partitioning, input });
  return builder.storedFrame({ table, columns: input.columns });
}

export async function repartition(
  input: Frame,
  count: number,
  keys: readonly Key[],
  builder: QueryBuilder,
): Promise<Frame> {
  const { rows, keyIds } = await withKeys(input, keys, builder);
  const result = await partitioned(rows, { count, keys: keyIds }, builder);
  return rows === input ? result : project(result, itemsOf(result).slice(0, input.columns.length));
}

/** Partitions the sorted rows of `input` as those of `input` are. A shuffle keeps their order within each partition. */
export async function partitionedLike(input: Frame, sorted: Frame, builder: QueryBuilder): Promise<Frame> {
  const partitioning = partitioningOf(input, builder);
  return partitioning === undefined ? sorted : partitioned(sorted, partitioning, builder);
}

/** Returns the partitioning that the user has chosen, if only filters and projections that keep its keys have followed. */
function partitioningOf(frame: Frame, builder: QueryBuilder): Partitioning | undefined {
  if (frame.kind === "scan") return shuffleOf(frame, builder);
  const below = frame.kind === "select" ? partitioningOf(frame.input, builder) : undefined;
  if (frame.kind !== "select" || below === undefined) return undefined;
  const positionOf = (id: string) => frame.values.findIndex((value) => value.kind === "column" && value.id === id);
  const keys = below.keys.flatMap((id) => frame.columns[positionOf(id)]?.id ?? []);
  return keys.length === below.keys.length ? { ...below, keys } : undefined;
}
