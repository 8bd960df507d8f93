/** The moments of the features that occur. Their size does not depend on the size of sparse vectors. */

import { type Block, forEachValue, isDense } from "../data/block.js";
import { addValue, emptyMoments, type Moments, mergeMoments } from "./moments.js";

export interface FeatureMoments {
  /** The variables are numbered in the order of this map. */
  readonly featureToVariable: Map<number, number>;
  /** It may have more variables than are in use. */
  moments: Moments;
}

export function emptyFeatureMoments(): FeatureMoments {
  return { featureToVariable: new Map(), moments: emptyMoments(0) };
}

/** A missing value counts as 1, so that its feature occurs. Trees, which accept missing values, use no other statistic. */
export function addBlock(state: FeatureMoments, block: Block): void {
  const hasAll = isDense(block);
  const variables = variablesOf(state, hasAll ? new Int32Array(block.size).map((_, j) => j) : block.indices);
  const { moments } = state;
  forEachValue(block, (feature, value, position, row) =>
    addValue(moments, variables[hasAll ? feature : position]!, Number.isNaN(value) ? 1 : value, block.weights[row]!),
  );
}

export function mergeFeatureMoments(a: FeatureMoments, b: FeatureMoments): void {
  const variables = variablesOf(a, Int32Array.from(b.featureToVariable.keys()));
  mergeMoments(a.moments, b.moments, variables);
}

/** Returns the features that are not zero in every row. */
export function occurringFeatures({ featureToVariable, moments }: FeatureMoments): number[] {
  return [...featureToVariable.keys()].filter((_, variable) => moments.nonZeros[variable]! > 0);
}

/** Returns moments with `size` variables, in which a feature is the variable `positionOf(feature)`. */
export function arrangeMoments(state: FeatureMoments, size: number, positionOf: (feature: number) => number): Moments {
  return mergeMoments(emptyMoments(size), state.moments, Array.from(state.featureToVariable.keys(), positionOf));
}

function variablesOf(state: FeatureMoments, features: Int32Array): Int32Array {
  const known = state.featureToVariable;
  const variables = features.map((feature) => known.get(feature) ?? known.set(feature, known.size).size - 1);
  const capacity = state.moments.mean.length;
  if (known.size > capacity)
    state.moments = mergeMoments(emptyMoments(Math.max(known.size, Math.ceil(1.25 * capacity))), state.moments);
  return variables;
}
