/** Describes jobs and their stages for the event log. */

import type { PlannedJob } from "@volley/engine/plan/planned-job.js";
import type { EventLog } from "../event-log.js";
import type { JobHooks, JobListener, ObservedJob } from "./job-listeners.js";

/** A longer stage is described by its first and last operators. */
const OPERATORS_MAX = 40;

export class JobDescriptions implements JobListener {
  readonly #events: EventLog;
  /** For each action, the number of jobs that it has run for each purpose. */
  readonly #rounds = new WeakMap<object, Map<string | undefined, number>>();
  /** The `spec` of each stage that has been posted. */
  readonly #posted = new WeakSet<object>();

  constructor(events: EventLog) {
    this.#events = events;
  }

  onJobStart({ plan, action, request, description }: ObservedJob): JobHooks {
    this.#postStages(plan);
    return { name: this.#nameOf(plan, action, request.purpose, description) };
  }

  /**
   * Returns a name that distinguishes the job from the other jobs of the same action, such as
   * `collect at a.ts:9 (preparing sortBy at a.ts:8)` or `take at a.ts:3 (round 2)`. A `prefix`, such as the
   * description of the job group, comes first.
   */
  #nameOf({ description }: PlannedJob, action: object, purpose: string | undefined, prefix?: string): string {
    const rounds = this.#rounds.get(action) ?? new Map<string | undefined, number>();
    const round = (rounds.get(purpose) ?? 0) + 1;
    this.#rounds.set(action, rounds.set(purpose, round));
    const notes = [purpose, round > 1 ? `round ${round}` : undefined].filter((note) => note !== undefined);
    const name = notes.length === 0 ? description : `${description} (${notes.join(", ")})`;
    return prefix ? `${prefix}: ${name}` : name;
  }

  /** Posts `stagePlanned` for each stage that lists its operators, unless an earlier job has posted it. */
  #postStages({ stages }: PlannedJob): void {
    const stageIdOfShuffle = new Map<number | undefined, number>();
    for (const { stageId, shuffleId, name, spec, partitions, parentShuffleIds, operators } of stages) {
      if (operators === undefined) continue;
      stageIdOfShuffle.set(shuffleId, stageId);
      if (this.#posted.has(spec)) continue;
      this.#posted.add(spec);
      this.#events.append({
        kind: "stagePlanned",
        stageId,
        name,
        tasks: partitions.length,
        parentIds: parentShuffleIds.flatMap((id) => stageIdOfShuffle.get(id) ?? []),
        operators: abbreviate(operators),
      });
    }
  }
}

function abbreviate(operators: readonly string[]): string[] {
  if (operators.length <= OPERATORS_MAX) return [...operators];
  const half = OPERATORS_MAX / 2;
  return [...operators.slice(0, half), `… ${operators.length - OPERATORS_MAX} more`, ...operators.slice(-half)];
}
