/** Dependencies between an RDD and its parents. */

import { operatorOf } from "../compiler/operator-registry.js";
import type { RDD } from "./rdd.js";
import { derive, type RddBase } from "./rdd-base.js";

/**
 * The dependency of an RDD on one of its parents.
 *
 * @see Spark's Dependency
 */
export interface Dependency {
  /** In a narrow dependency, a partition reads a few parent partitions. In a shuffle, it may read all of them. */
  readonly kind: "narrow" | "shuffle";
  /** The parent. */
  readonly rdd: RDD<unknown>;
  /** Set only for shuffle dependencies. */
  readonly shuffleId?: number | undefined;
}

export function dependenciesOf(rdd: RddBase): readonly Dependency[] {
  const { node } = rdd;
  const isShuffle = operatorOf(node).shape === "exchange" && !rdd.services.lineage.settingsOf(node).isLineageTruncated;
  return node.inputs.map((input) => {
    const parent = derive<unknown>(rdd, node.site, () => input);
    return isShuffle ? { kind: "shuffle", rdd: parent, shuffleId: node.id } : { kind: "narrow", rdd: parent };
  });
}
