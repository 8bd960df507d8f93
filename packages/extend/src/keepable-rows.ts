/** Lets a writer read rows twice, to infer their types and to write them, without repeating calls that may cost money. */

import { isExchange, parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { ASYNC_KINDS, keptCalls } from "@volley/engine/operators/narrow/kept-calls.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf, derive } from "@volley/engine/rdd/rdd-base.js";
import { isStored } from "./merge-small-partitions.js";
import { releaseRdd, retainRdd } from "./retain.js";

export interface KeepableRows<T> {
  /** The same rows. Both inference and the writer must read this RDD. */
  readonly rdd: RDD<T>;
  /** Call before inference. Persists the rows, if evaluating them again would call an asynchronous function. */
  readonly keep: () => void;
  /** Frees the rows. Otherwise that happens when the RDD is garbage-collected. */
  readonly release: () => Promise<void>;
}

/** @example const { rdd, keep, release } = keepableRows(labels, "save") */
export function keepableRows<T>(rows: RDD<T>, method: string): KeepableRows<T> {
  const { services, node: root } = baseOf(rows);
  const isComputedOnce = (node: RddNode) => isExchange(node) || isStored(services.lineage, node);
  const stage = [...parentsFirst([root], (node) => (isComputedOnce(node) ? [] : node.inputs))];
  if (!stage.some((node) => ASYNC_KINDS.has(node.kind) && !isComputedOnce(node)))
    return { rdd: rows, keep() {}, async release() {} };
  const rdd: RDD<T> = derive(rows, new CallSite(method), keptCalls);
  return { rdd, keep: () => retainRdd(rdd, rdd), release: () => releaseRdd(rdd, rdd) };
}
