/**
 * Lineage as immutable data. A transformation creates a new node without computing, reading or starting anything. The
 * behavior of each operator `kind` (its partitions and its code) is defined in its own file under `operators/`.
 */

import type { CallSite } from "../lib/call-sites/call-site.js";
import type { Partitioner } from "./partitioner.js";

export interface RddNode<P = unknown> {
  /** The RDD's id, unique in the application. An exchange's id is its shuffle id too. */
  readonly id: number;
  /** The operator's key in the operator table. */
  readonly kind: string;
  /** Parents, in the operator's order. */
  readonly inputs: readonly RddNode[];
  /** The operator's own parameters: user functions, numbers, paths. */
  readonly params: P;
  readonly site: CallSite;
  /** The partitioner that assigns the RDD's keys to partitions, if known. */
  readonly partitioner: Partitioner | undefined;
}

export interface NodeOptions {
  readonly partitioner?: Partitioner | undefined;
}

/** Creates nodes. The context assigns their ids. */
export type NodeFactory = <P>(kind: string, inputs: readonly RddNode[], params: P, options?: NodeOptions) => RddNode<P>;
