/** Keys of different types are never equal, so a join of such keys would silently match nothing. */

import type { CollectionAccumulator, RDD, VolleyContext } from "volley";
import { typeOfKey } from "volley/internal";

type Pairs = RDD<[unknown, unknown]>;

const SAMPLED_KEYS = 100;

/** The types of the first keys that one side of a join has in a run, such as "bigint" or "[string, number]". */
export class KeySample {
  readonly #types: CollectionAccumulator<string>;

  constructor(context: VolleyContext) {
    this.#types = context.collectionAccumulator();
  }

  get types(): string[] {
    return [...new Set(this.#types.value)];
  }

  /** Returns the pairs that the join must read in place of `pairs`. */
  watch(pairs: Pairs): Pairs {
    return this.#types.value.length > 0 ? pairs : pairs.mapPartitions(sampleKeys.bind(undefined, this.#types));
  }
}

function* sampleKeys(types: CollectionAccumulator<string>, pairs: Iterable<[unknown, unknown]>) {
  const seen = new Set<string>();
  let count = 0;
  for (const pair of pairs) {
    const type = count++ < SAMPLED_KEYS ? typeOfKey(pair[0]) : undefined;
    if (type !== undefined) seen.add(type);
    yield pair;
  }
  for (const type of seen) types.add(type);
}
