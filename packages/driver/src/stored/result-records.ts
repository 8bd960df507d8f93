/**
 * Finds the record of an RDD or a partitioner.
 *
 * `unpersist` gives an RDD a new record, and must not change the RDDs that were derived before it. So each node holds the
 * records that its inputs had when it was created. A retired record lives exactly as long as one of those nodes does.
 */

import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { emptyResult, type Origin, type StoredResult } from "./stored-result.js";

export class ResultRecords<Capture> {
  readonly #subjectToResult = new WeakMap<RddNode | Partitioner, StoredResult<Capture>>();
  readonly #nodeToInputResults = new WeakMap<RddNode, readonly StoredResult<Capture>[]>();
  readonly #nodeToVersionCount = new WeakMap<RddNode, number>();

  /** Returns the record that an action on the RDD itself uses. */
  of(subject: RddNode | Partitioner): StoredResult<Capture> {
    return this.#subjectToResult.get(subject) ?? this.replace(subject);
  }

  replace(subject: RddNode | Partitioner): StoredResult<Capture> {
    const result = emptyResult<Capture>(subject);
    this.#subjectToResult.set(subject, result);
    return result;
  }

  /** Called when a node is created, and when a checkpoint has replaced its inputs. */
  bindInputs(node: RddNode): void {
    const results = node.inputs.map((input) => this.of(input));
    this.#nodeToInputResults.set(node, results);
  }

  /** Returns the origin of the node's input with this index, if the input was unpersisted after the node was derived. */
  retiredOrigin(node: RddNode, index: number): Origin<Capture> | undefined {
    const result = this.#nodeToInputResults.get(node)?.[index];
    return result?.state === "retired" ? result.origin : undefined;
  }

  /** Returns the inputs that the node reads as an action on them would. */
  currentInputs(node: RddNode): readonly RddNode[] {
    return node.inputs.filter((_, index) => this.retiredOrigin(node, index) === undefined);
  }

  /** Returns the version of the partitions that an origin caches for a node. The first origin has the version 0. */
  versionOf(node: RddNode, origin: Origin<Capture>): number {
    if (origin.version === undefined) {
      origin.version = this.#nodeToVersionCount.get(node) ?? 0;
      this.#nodeToVersionCount.set(node, origin.version + 1);
    }
    return origin.version;
  }
}
