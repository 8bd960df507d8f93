/** What `durable` stores beside its rows, so that another application can tell whether they are its own. */

import { z } from "zod";

export const PLAN_FORMAT = "volley-durable/2";
/** The version of the descriptions of DataFrames in a fingerprint. */
export const QUERY_FORMAT = 1;

const PlanSchema = z.object({
  format: z.literal(PLAN_FORMAT),
  /** Milliseconds since the epoch. */
  createdAt: z.number(),
  /** The user's option, or else the fingerprint of the code. */
  revision: z.string(),
  /** The key and the hint of each part of the fingerprint, which only serve to name a difference. */
  code: z.array(z.tuple([z.string(), z.string()])),
  /** The first plans lack it, and describe a DataFrame by its generated SQL. */
  queryFormat: z.number().optional(),
  /** The name and the version of each input. */
  inputs: z.array(z.tuple([z.string(), z.string()])),
  /** The default parallelism and the number of executors that have split the inputs. */
  parallelism: z.number().int().min(1),
  executors: z.number().int().min(1).default(1),
  /** A hash of the splits and of how they form partitions. It is missing if the RDD is stored whole. */
  splits: z.string().optional(),
});
export type DurablePlan = z.infer<typeof PlanSchema>;

/** Returns undefined for a plan that is damaged, or that another version has written. */
export function parsePlan(text: string): DurablePlan | undefined {
  try {
    return PlanSchema.parse(JSON.parse(text));
  } catch {
    // Rows without a plan are never used.
    return undefined;
  }
}

/** Whether a later version of Volley has written a plan. */
export function isNewerPlan(text: string): boolean {
  const versionIn = (some: string) => Number(/volley-durable\/(\d+)/.exec(some)?.[1]);
  return versionIn(text) > versionIn(PLAN_FORMAT);
}

/** Whether rows that were stored under one plan can be used under the other. */
export function areEqualPlans(stored: DurablePlan, current: DurablePlan): boolean {
  const isSameJob = stored.revision === current.revision && stored.splits === current.splits;
  return isSameJob && changedInput(stored, current) === undefined;
}

export function changedInput(stored: DurablePlan, current: DurablePlan): string | undefined {
  const before = new Map(stored.inputs);
  const now = new Map(current.inputs);
  for (const [name, version] of now) {
    if (!before.has(name)) return `the input ${name} is new`;
    if (before.get(name) !== version) return `the input ${name} has changed`;
  }
  const removed = [...before.keys()].find((name) => !now.has(name));
  return removed === undefined ? undefined : `the input ${removed} is no longer read`;
}

/** Returns the index of the first part of the current code that the stored code lacks, or -1. */
export function changedCodeIndex(stored: DurablePlan, current: DurablePlan): number {
  const before = new Set(stored.code.map(String));
  return current.code.findIndex((part) => !before.has(String(part)));
}
