/** Remembers which files an RDD's sources have listed, so that a save which replaces them can detect a concurrent change. */

import type { RddNode } from "./node.js";

/** A data file that another writer has added to a Delta table. */
interface AddedFile {
  readonly path: string;
  readonly size: number;
  readonly partitionValues: readonly (readonly [key: string, value: string | null])[];
}

/** What a source has read of a Delta table. */
export interface DeltaRead {
  /** The absolute path or the URL of the table. */
  readonly path: string;
  /** The id in the table's metadata. */
  readonly tableId: string | undefined;
  /** The version that was read. */
  readonly version: number;
  /** Whether the user chose the version. */
  readonly isPinned: boolean;
  /** Whether SQL's AS OF chose it. As in Spark, later commits do not conflict with such a read. */
  readonly isAsOf?: boolean;
  /** The paths of the data files that were not skipped. */
  readonly scanned: ReadonlySet<string>;
  /** Whether the source would have read any of these files, whose statistics are JSON text by path. */
  wouldScan(files: readonly AddedFile[], statistics: ReadonlyMap<string, string>): Promise<boolean>;
}

/** The result of listing the input of one source. */
export interface InputListing {
  /** As the user wrote them. */
  readonly paths: readonly string[];
  /** How the subdirectories were treated, as in `ListFilesOptions`. "reject" is the rule of `textFile`. */
  readonly subdirectories: "reject" | "skip" | "partitions" | "onlyPartitions" | "all";
  /** The reader's option of this name. */
  readonly includeHidden?: boolean | undefined;
  /** A file occurs each time that it was listed. Its further splits may follow, with the offsets of their first bytes. */
  readonly files: readonly { readonly path: string; readonly version?: string | undefined; readonly start?: number }[];
  /** The paths of the files that are read, if the source may skip some. */
  readonly scanned?: Set<string> | undefined;
  /** Set, instead of `paths` and `files`, if the log of a Delta table has named the files. */
  readonly delta?: DeltaRead | undefined;
}

const nodeToListings = new WeakMap<RddNode, readonly InputListing[]>();
/** The id of the first node that had the listing, which tells the newer of two listings. */
const listingToNodeId = new WeakMap<InputListing, number>();

/** Records that the rows of a node come from these files, in addition to those of its inputs. */
export function setListings(node: RddNode, listings: readonly InputListing[]): void {
  nodeToListings.set(node, listings);
  for (const listing of listings) {
    if (!listingToNodeId.has(listing)) listingToNodeId.set(listing, node.id);
  }
}

/** Returns what `setListings` has recorded for this node alone. */
export function ownListingsOf(node: RddNode): readonly InputListing[] {
  return nodeToListings.get(node) ?? [];
}

/** What decides the rows of a query, however it is planned. */
export interface QueryDefinition {
  /** Its text, parameters, functions and settings, and the options of its readers. They are serialized like closures. */
  readonly definition: readonly unknown[];
  /** The files that it scans, as they were listed. */
  readonly files: readonly object[];
  /** The RDDs that it reads. */
  readonly inputs: readonly RddNode[];
  /** Whether its rows depend on the time at which it runs or on random numbers, so that they cannot be compared between runs. */
  readonly variesBetweenRuns?: boolean;
}

const nodeToQuery = new WeakMap<RddNode, QueryDefinition>();

/** Records the query that a library has planned as this node. The plan's lineage depends on the slots, but the query does not. */
export function setQuery(node: RddNode, query: QueryDefinition): void {
  nodeToQuery.set(node, query);
}

/** Returns what `setQuery` has recorded, or undefined for any other node. */
export function queryOf(node: RddNode): QueryDefinition | undefined {
  return nodeToQuery.get(node);
}

/** Whether a node that was created before the one with this id has had the listing. */
export function isListedBefore(listing: InputListing, nodeId: number): boolean {
  return listingToNodeId.get(listing)! < nodeId;
}

/**
 * Returns the listings of a node and its ancestors. Only the newest listing of the same paths counts, because the job has
 * seen their later state, and because the listings of an iterative job would otherwise accumulate.
 */
export function listingsOf(root: RddNode): InputListing[] {
  const keyToListings = new Map<string | DeltaRead, InputListing[]>();
  const nodes = new Set([root]);
  for (const node of nodes) {
    for (const input of node.inputs) nodes.add(input);
    for (const listing of nodeToListings.get(node) ?? []) {
      const key =
        listing.delta ?? JSON.stringify([listing.paths, listing.subdirectories, listing.includeHidden === true]);
      const known = keyToListings.get(key);
      const age = known === undefined ? -1 : listingToNodeId.get(known[0]!)! - listingToNodeId.get(listing)!;
      if (age < 0) keyToListings.set(key, [listing]);
      else if (age === 0 && !known!.includes(listing)) known!.push(listing);
    }
  }
  return [...keyToListings.values()].flat();
}
