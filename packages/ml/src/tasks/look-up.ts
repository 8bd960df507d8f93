import { type RDD, VolleyError } from "volley";
import { defaultHashPartitioner } from "volley/extend";
import { applyKernel, type Consumer } from "./kernel.js";

export type Found<Value, Match> = [key: number, value: Value, match: Match | undefined];
type Tagged<Value, Match> = [key: number, tagged: { value: Value } | { match: Match }];

/**
 * A left outer join with a table that has at most one row per key. Unlike `leftOuterJoin`, it never holds the values of
 * a key together: the sort is stable, so a key's match comes before them.
 */
export function lookUp<Value, Match>(
  name: string,
  table: RDD<[number, Match]>,
  pairs: RDD<[number, Value]>,
): RDD<Found<Value, Match>> {
  const tagged = pairs.context.union([table.map(asMatch<Value, Match>), pairs.map(asValue<Value, Match>)]) as RDD<
    Tagged<unknown, unknown>
  >;
  const sorted = tagged.repartitionAndSortWithinPartitions(defaultHashPartitioner(pairs));
  return applyKernel(name, sorted, attachMatches, undefined) as RDD<Found<Value, Match>>;
}

function asMatch<Value, Match>([key, match]: [number, Match]): Tagged<Value, Match> {
  return [key, { match }];
}

function asValue<Value, Match>([key, value]: [number, Value]): Tagged<Value, Match> {
  return [key, { value }];
}

function attachMatches(
  _: undefined,
  emit: (found: Found<unknown, unknown>) => void,
): Consumer<Tagged<unknown, unknown>> {
  let previousKey: number | undefined;
  let match: unknown;
  return {
    add([key, tagged]) {
      const isFirst = key !== previousKey;
      previousKey = key;
      if (isFirst) match = "match" in tagged ? tagged.match : undefined;
      if ("value" in tagged) emit([key, tagged.value, match]);
      else if (!isFirst) throw new VolleyError("INTERNAL", "a sort changed the order of equal keys");
    },
  };
}
