/** Stratified sampling of key-value RDDs, with a sampling fraction for each key. */

import { CallSite } from "../lib/call-sites/call-site.js";
import { KeyMap } from "../lib/keys/key-map.js";
import { sampleByKey } from "../operators/narrow/sample.js";
import { sampleByKeyExact } from "../operators/narrow/sample-by-key-exact.js";
import { requireNumber, throwInvalid } from "./arguments.js";
import type { RDD } from "./rdd.js";
import { baseOf, derive, RddBase } from "./rdd-base.js";
import type { KeyOf, PairsOnly } from "./row-types.js";

export abstract class KeySampling<T> extends RddBase {
  /**
   * Returns a stratified random sample with a fraction for each key. Without replacement, the fraction is the
   * probability of keeping a pair (0 to 1). With replacement, it is the expected number of copies. Preserves the
   * partitioner.
   *
   * @example pairs.sampleByKey(false, new Map([["a", 0.5], ["b", 1]]))
   * @throws INVALID_ARGUMENT if a fraction is negative, or (from the task) if a key has no fraction
   * @see Spark's PairRDDFunctions.sampleByKey
   */
  sampleByKey(
    this: PairsOnly<T>,
    withReplacement: boolean,
    fractions: ReadonlyMap<KeyOf<T>, number>,
    seed: number = baseOf(this).services.nextSeed(),
  ): RDD<T> {
    const params = { withReplacement, fractions: checkedFractions(withReplacement, fractions, "sampleByKey"), seed };
    requireNumber(seed, "sampleByKey", "seed", Number.NEGATIVE_INFINITY);
    return derive(this, new CallSite("sampleByKey"), (make, parent) => sampleByKey(make, parent, params));
  }

  /**
   * Like `sampleByKey`, but samples exactly ceil(fraction * n) pairs for a key with n pairs. An action counts the pairs
   * first.
   *
   * @example pairs.sampleByKeyExact(false, new Map([["a", 0.5], ["b", 1]]), 42)
   * @see Spark's PairRDDFunctions.sampleByKeyExact
   */
  sampleByKeyExact(
    this: PairsOnly<T>,
    withReplacement: boolean,
    fractions: ReadonlyMap<KeyOf<T>, number>,
    seed: number = baseOf(this).services.nextSeed(),
  ): RDD<T> {
    const params = {
      withReplacement,
      fractions: checkedFractions(withReplacement, fractions, "sampleByKeyExact"),
      seed,
    };
    requireNumber(seed, "sampleByKeyExact", "seed", Number.NEGATIVE_INFINITY);
    return derive(this, new CallSite("sampleByKeyExact"), (make, parent) => sampleByKeyExact(make, parent, params));
  }
}

/** Validates the fractions and returns them as a Map that compares keys by value. */
function checkedFractions(
  withReplacement: boolean,
  fractions: ReadonlyMap<unknown, number>,
  method: string,
): KeyMap<unknown, number> {
  if (typeof withReplacement !== "boolean") throwInvalid(`${method}: withReplacement must be true or false`);
  if (!(fractions instanceof Map)) throwInvalid(`${method} takes the fractions as a Map`);
  for (const fraction of fractions.values())
    requireNumber(fraction, method, "a fraction", 0, withReplacement ? Number.MAX_SAFE_INTEGER : 1);
  return new KeyMap(fractions);
}
