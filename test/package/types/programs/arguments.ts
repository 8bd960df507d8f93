/** Optional arguments that must compile, and the types that they infer. */

import type { RDD } from "@volley/engine/rdd/rdd.js";

declare function format(price: number, currency?: string): string;

export function optionalArguments(prices: RDD<number>, pairs: RDD<[string, number]>): void {
  prices.map(format) satisfies RDD<string>;
  pairs.mapValues(format) satisfies RDD<[string, string]>;
  pairs.partitionBy(4) satisfies RDD<[string, number]>;
  pairs.repartitionAndSortWithinPartitions(4, { compare: (a, b) => a.localeCompare(b), ascending: false });
  pairs.zipPartitions(prices, (rows, _prices) => rows, true) satisfies RDD<[string, number]>;
}
