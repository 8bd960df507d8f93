/** The stored results that one running action reads or writes. It turns the action's beginning and end into their events. */

import { assert } from "@volley/engine/lib/assert.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { userPartitionerOf } from "@volley/engine/operators/shuffle/partitioning.js";
import { type CapturedValues, nodeOf, type Origin, type StoredResult } from "./stored-result.js";
import type { StoredResults } from "./stored-results.js";
import { awaitsOutcome, type ResultEvent } from "./transitions.js";

export type Outcome =
  | "succeeded"
  /** It has succeeded without running a job of its own, as `getNumPartitions` and `explain` do. */
  | "onlyPrepared"
  /** It has failed, or was cancelled by its user. */
  | "failed"
  /** A warning has failed it. What it has stored is dropped, or the next action would read that without the warning. */
  | "rejected"
  /** The action no longer needs this job, which says nothing about its functions. */
  | "abandoned";

export class ResultUse<Capture extends CapturedValues> {
  /** Tasks must wait for these, because a removal that arrived late would also take the new partitions of its RDD. */
  readonly removals: Promise<unknown>[] = [];
  readonly #stored: StoredResults<Capture>;
  readonly #capture: Capture;
  /** Set if the action has several jobs, each of which has a use of its own. */
  readonly #action: object | undefined;
  /** The number of partitions that were cached when the use began. */
  readonly #resultToCachedCount = new Map<StoredResult<Capture>, number>();

  /** Must be followed by `end`. */
  constructor(stored: StoredResults<Capture>, capture: Capture, action: object | undefined) {
    this.#stored = stored;
    this.#capture = capture;
    this.#action = action;
    stored.holdCapture(capture);
    if (action !== undefined) stored.keep(capture);
  }

  /** Begins to use a result. An empty one gets the origin `claim`. Returns the origin that the result has then. */
  add(subject: RddNode | Partitioner, claim?: Origin<Capture>): Origin<Capture> {
    const result = this.#stored.records.of(subject);
    result.origin ??= claim;
    const { origin } = result;
    assert(origin !== undefined, "an empty result is used with a claim");
    if (origin.capture !== this.#capture) this.#stored.keep(origin.capture);
    if (!this.#resultToCachedCount.has(result)) this.#resultToCachedCount.set(result, this.#stored.cachedCount(result));
    result.users.add(this);
    void this.#stored.apply(result, "used");
    return origin;
  }

  /** Drops a provisional result that other functions or values have made. */
  drop(subject: RddNode | Partitioner): void {
    this.removals.push(this.#stored.apply(this.#stored.records.of(subject), "changed"));
  }

  end(outcome: Outcome): void {
    // `unpersist` ends all uses of the origin that it forgets.
    const results = [...this.#resultToCachedCount.keys()].filter(({ users }) => users.has(this));
    const withData = this.#findData(results, outcome);
    for (const result of results) {
      const hasData = outcome !== "rejected" && withData.has(result.subject);
      if (outcome === "rejected") this.#dropNewPartitions(result);
      const verdict = this.#verdict(result, outcome, hasData);
      if (verdict !== undefined) void this.#stored.apply(result, verdict);
      if (verdict === "roundSucceeded") result.tentativeFor = this.#action;
      result.users.delete(this);
      if (result.users.size === 0) void this.#stored.apply(result, hasData ? "leftWithData" : "leftWithoutData");
    }
    this.#stored.releaseCapture(this.#capture);
  }

  /** An earlier action, such as `take`, may have filled only a part of a cache. */
  #dropNewPartitions(result: StoredResult<Capture>): void {
    const hasChanged = this.#stored.cachedCount(result) !== this.#resultToCachedCount.get(result);
    if (hasChanged && result.state !== "retired") void this.#stored.apply(result, "uncached");
  }

  /** Returns the nodes that have stored something, and the partitioners that have placed their rows. */
  #findData(results: readonly StoredResult<Capture>[], outcome: Outcome): Set<RddNode | Partitioner> {
    const stored = this.#stored;
    const found = new Set<RddNode | Partitioner>();
    for (const result of results) {
      const node = nodeOf(result);
      if (node === undefined || !awaitsOutcome(result.state)) continue;
      // Whether the partitions that a successful job has computed then fitted in memory does not matter.
      const wasPlanned = result.origin?.version !== undefined || stored.isStoredByAnyJob(node);
      const wasComputed = result.state === "tentative" || (outcome === "succeeded" && wasPlanned);
      if (!wasComputed && !stored.hasData(node)) continue;
      found.add(node);
      const partitioner = userPartitionerOf(node);
      if (partitioner !== undefined) found.add(partitioner);
    }
    return found;
  }

  #verdict(
    { state, tentativeFor }: StoredResult<Capture>,
    outcome: Outcome,
    hasData: boolean,
  ): ResultEvent | undefined {
    const isOthers = state === "tentative" && tentativeFor !== this.#action;
    if (outcome === "failed" || outcome === "rejected")
      return state === "tentative" && !isOthers ? "roundFailed" : undefined;
    if (outcome === "abandoned" || !hasData) return undefined;
    return this.#action === undefined || isOthers ? "actionSucceeded" : "roundSucceeded";
  }
}
