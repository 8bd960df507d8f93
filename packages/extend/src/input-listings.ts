import {
  type InputListing,
  isListedBefore,
  listingsOf,
  setListings,
  setQuery,
} from "@volley/engine/lineage/input-listings.js";
import { type Findings, setFindings } from "@volley/engine/lineage/source-findings.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf } from "@volley/engine/rdd/rdd-base.js";

/**
 * Records the listings from which an RDD is computed. A save of its rows then fails with TABLE_CONFLICT instead of
 * replacing files that have changed since. If the RDD is the plan of a query, `durable` compares `query` between runs
 * instead of the functions in its lineage.
 *
 * @example declareListings(rows, [{ paths: ["sales"], subdirectories: "partitions", files }])
 */
export function declareListings(
  rdd: RDD<unknown>,
  listings: readonly InputListing[],
  query?: {
    /** Values that can be captured, such as the text, the parameters and the functions. */
    readonly definition: readonly unknown[];
    /** The files that the query scans, as `listFiles` returns them. */
    readonly files: readonly object[];
    readonly inputs: readonly RDD<unknown>[];
    /** Whether its rows depend on the time at which it runs or on random numbers, so that they cannot be compared between runs. */
    readonly variesBetweenRuns?: boolean;
  },
): void {
  if (query !== undefined)
    setQuery(baseOf(rdd).node, { ...query, inputs: query.inputs.map((input) => baseOf(input).node) });
  setListings(baseOf(rdd).node, listings);
}

/**
 * Returns the listings of the sources of an RDD that have been planned. With `olderThan`, it returns only those of
 * sources that were created before that RDD.
 *
 * @example declareListings(result, listingsOfRdd(input))
 */
export function listingsOfRdd(rdd: RDD<unknown>, olderThan?: RDD<unknown>): InputListing[] {
  const listings = listingsOf(baseOf(rdd).node);
  return listings.filter((listing) => olderThan === undefined || isListedBefore(listing, baseOf(olderThan).node.id));
}

/** @internal Lets `explain()` show what a source has found out about its files. */
export function declareFindings(rdd: RDD<unknown>, findings: Findings): void {
  setFindings(baseOf(rdd).node, findings);
}
