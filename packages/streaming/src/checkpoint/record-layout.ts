/**
 * Translates between the log records of a running query and those in its checkpoint. A stored record has one element for
 * each source or stateful operator that the checkpoint had ever had when it was written, and null for the removed ones.
 */

import type { BatchCommit, BatchPlan, Offset } from "../core/log-records.js";
import { liveIds, type PartIdentity } from "./match-parts.js";

/** A record of format 3 lacks the optional fields. */
export type StoredPlan = BatchPlan & {
  /** Whether the query that planned the batch creates `writes/<batchId>` before it calls a sink. */
  readonly logsWrite?: true;
};

export type StoredCommit = Omit<BatchCommit, "states"> & {
  readonly states: readonly (BatchCommit["states"][number] | null)[];
  /** For each of `inputs`, the ids of its sources. */
  readonly inputSources?: readonly string[];
};

interface Parts {
  readonly sources: readonly PartIdentity[];
  readonly operators: readonly PartIdentity[];
  readonly initialOffsets: readonly Offset[];
}

export class RecordLayout {
  readonly #parts: Parts;
  readonly #sourceIds: readonly number[];
  readonly #operatorIds: readonly number[];
  readonly #inputSources: readonly string[];

  /** `inputs` has the indexes of the sources of each `withWatermark`. */
  constructor(parts: Parts, inputs: readonly (readonly number[])[]) {
    this.#parts = parts;
    this.#sourceIds = liveIds(parts.sources);
    this.#operatorIds = liveIds(parts.operators);
    this.#inputSources = inputs.map((indexes) => String(indexes.map((index) => this.#sourceIds[index]).sort()));
  }

  get initialOffsets(): Offset[] {
    return this.#offsets([]);
  }

  storePlan(plan: BatchPlan): StoredPlan {
    const start = spread(plan.start, this.#sourceIds, this.#parts.sources);
    const lateWatermarks = spread(plan.lateWatermarks, this.#operatorIds, this.#parts.operators);
    return { ...plan, ...this.#store(plan), start, lateWatermarks, logsWrite: true };
  }

  storeCommit(commit: BatchCommit): StoredCommit {
    const states = spread(commit.states, this.#operatorIds, this.#parts.operators);
    return { ...commit, ...this.#store(commit), states, inputSources: this.#inputSources };
  }

  loadPlan({ logsWrite: _, ...plan }: StoredPlan): BatchPlan {
    const lateWatermarks = this.#operatorIds.map((id) => plan.lateWatermarks[id] ?? null);
    return { ...plan, ...this.#load(plan), start: this.#offsets(plan.start), lateWatermarks };
  }

  loadCommit(commit: StoredCommit): BatchCommit {
    const states = this.#operatorIds.map((id) => commit.states[id] ?? undefined);
    return { ...commit, ...this.#load(commit), states, inputs: this.#inputs(commit) };
  }

  #store({ end, stateWatermarks }: BatchPlan | BatchCommit) {
    const { sources, operators } = this.#parts;
    return {
      end: spread(end, this.#sourceIds, sources),
      stateWatermarks: spread(stateWatermarks, this.#operatorIds, operators),
    };
  }

  #load({ end, stateWatermarks }: StoredPlan | StoredCommit) {
    return {
      end: this.#offsets(end),
      stateWatermarks: this.#operatorIds.map((id) => stateWatermarks[id] ?? null),
    };
  }

  /** A source that is newer than the record is at its initial offset. */
  #offsets(stored: readonly Offset[]): Offset[] {
    return this.#sourceIds.map((id) => (id < stored.length ? stored : this.#parts.initialOffsets)[id]);
  }

  /** An input must not get the progress of another, which could move the watermark past its rows. */
  #inputs({ inputs, inputSources, end }: StoredCommit): BatchCommit["inputs"] {
    if (inputSources === undefined) {
      const hasSameSources = [this.#sourceIds, this.#parts.sources].every(({ length }) => length === end.length);
      return hasSameSources && inputs.length === this.#inputSources.length ? inputs : [];
    }
    const placesOf = (keys: readonly string[], key: string) => keys.flatMap((other, at) => (other === key ? at : []));
    return this.#inputSources.map((key, index) => {
      const before = placesOf(inputSources, key);
      const now = placesOf(this.#inputSources, key);
      return before.length === now.length ? inputs[before[now.indexOf(index)]!] : undefined;
    });
  }
}

function spread<T>(values: readonly T[], ids: readonly number[], parts: readonly PartIdentity[]): (T | null)[] {
  return parts.map((_, id) => values[ids.indexOf(id)] ?? null);
}
