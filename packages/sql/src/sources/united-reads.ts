/**
 * A union of reads whose files have the same columns and the same layout is one read of all those files. DuckDB plans every
 * column of every source, which takes minutes and gigabytes for 600 files of 300 columns.
 */

import { isDeepStrictEqual } from "node:util";
import type { FileFormat } from "./file-format.js";
import { FileSource, type Listing } from "./file-table.js";
import type { Action, Table } from "./table.js";

export interface FileRead {
  readonly format: FileFormat;
  readonly paths: readonly (string | URL)[];
  readonly listing: Listing;
  /** The files of each call of `session.read`, and the paths of those that a scan has needed. */
  readonly inputs: readonly { readonly files: readonly { readonly path: string }[]; readonly scanned: Set<string> }[];
}

/** Returns a table with the rows of `first` and then those of `second`, or undefined unless they are read in the same way. */
export function unitedRead({ read: first }: Table, { read: second }: Table, action: Action): Table | undefined {
  if (first === undefined || second === undefined || !isDeepStrictEqual(wayOf(first), wayOf(second))) return undefined;
  // Two accumulators can be deeply equal.
  if (badRecordsOf(first) !== badRecordsOf(second)) return undefined;
  // Directories such as `day=1` are only compared within one listing.
  if (first.listing.partitionColumns.length > 0) return undefined;
  const inputs = [...first.inputs, ...second.inputs];
  const files = [...first.listing.files, ...second.listing.files];
  const pathToScanned = new Map(inputs.flatMap(({ files, scanned }) => files.map(({ path }) => [path, scanned])));
  // A scan reads each path once.
  if (pathToScanned.size < inputs.reduce((count, input) => count + input.files.length, 0)) return undefined;
  const { splits: _, ...described } = first.listing;
  const listing = { ...described, files };
  const paths = [...first.paths, ...second.paths];
  const scanned = { add: (path: string) => pathToScanned.get(path)?.add(path) };
  const table = new FileSource(first.format, paths).tableOf(listing, action, scanned);
  return { ...table, read: { format: first.format, paths, listing, inputs }, isUnited: true };
}

/** Returns all that decides which rows the bytes of a file become. */
function wayOf({ listing: { columns, partitionColumns, description } }: FileRead): unknown {
  return [columns, partitionColumns, description.columns, description.layout, description.mayBeLegacy];
}

function badRecordsOf({ listing: { description } }: FileRead): unknown {
  return description.layout.format === "parquet" ? undefined : description.layout.badRecords;
}
