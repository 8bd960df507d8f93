/**
 * Warns of a join whose inputs have keys of different types, which would silently match nothing. A task cannot decide that,
 * because `7` and `7n` may be in different partitions.
 */

import { placesThatCheckKeyTypes, type SourceLocation } from "@volley/engine/lib/call-sites/call-site.js";
import { type KeyType, MANY_TYPES } from "@volley/engine/lib/keys/key-types.js";
import type { PlannedJob } from "@volley/engine/plan/planned-job.js";
import type { Warnings } from "../warnings.js";
import type { JobHooks, JobListener, ObservedJob } from "./job-listeners.js";

interface Join {
  readonly operator: string;
  readonly place: SourceLocation;
  readonly inputToTypes: Map<number, Set<string>>;
}

export class JoinKeyTypes implements JobListener {
  readonly #warnings: Warnings;
  /** The types outlive a job, because `take` runs one job for each group of partitions. */
  readonly #placeToJoins = new WeakMap<SourceLocation, Map<number, Join>>();
  readonly #jobToJoins = new WeakMap<PlannedJob, Set<Join>>();

  constructor(warnings: Warnings) {
    this.#warnings = warnings;
  }

  onJobStart({ plan }: ObservedJob): JobHooks {
    return { onKeyTypes: (stageId, types) => this.#add(plan, stageId, types) };
  }

  #add(job: PlannedJob, stageId: number, types: readonly KeyType[]): void {
    const stage = job.stages.find((each) => each.stageId === stageId);
    if (stage === undefined) return;
    for (const { site, input, type } of types) {
      const { operator, place } = stage.site(site);
      if (placesThatCheckKeyTypes.has(place)) continue;
      const siteToJoin = this.#placeToJoins.get(place) ?? new Map<number, Join>();
      const join = siteToJoin.get(site) ?? { operator, place, inputToTypes: new Map<number, Set<string>>() };
      this.#placeToJoins.set(place, siteToJoin.set(site, join));
      join.inputToTypes.set(input, (join.inputToTypes.get(input) ?? new Set<string>()).add(type));
      this.#jobToJoins.set(job, (this.#jobToJoins.get(job) ?? new Set<Join>()).add(join));
    }
  }

  /** Warns of each join that has two inputs without a common key type. */
  onJobEnd({ plan }: ObservedJob, hasSucceeded: boolean): void {
    if (!hasSucceeded) return;
    for (const join of this.#jobToJoins.get(plan) ?? []) {
      const warning = warningOf(join);
      if (warning !== undefined) this.#warnings.once("TYPES_DIFFER", warning);
    }
  }
}

function warningOf({ operator, place, inputToTypes }: Join): string | undefined {
  const inputs = [...inputToTypes]
    .sort(([a], [b]) => a - b)
    .flatMap(([, types]) => (types.has(MANY_TYPES) ? [] : [[...types].sort()]));
  for (const [index, left] of inputs.entries()) {
    const right = inputs.slice(index + 1).find((types) => !types.some((type) => left.includes(type)));
    if (right === undefined) continue;
    return (
      `${operator} compares keys of the type ${left[0]} with keys of the type ${right[0]}, and those never match. ` +
      `Convert the keys of one side${conversion(`${left[0]} ${right[0]}`)} (${place.file}:${place.line})`
    );
  }
  return undefined;
}

function conversion(types: string): string {
  if (/\bbigint\b/.test(types))
    return ", as in BigInt(id). A 64-bit integer is a bigint in parquetFile, and a number in SQL";
  if (/\b(Instant|PlainDate(Time)?)\b/.test(types))
    return ", or read them as that class, with a schema such as z.instanceof(Temporal.PlainDate)";
  if (/\bDate\b/.test(types)) return ", as in new Date(day)";
  return /\bstring\b/.test(types) ? ", as in String(id)" : "";
}
