/** What `durable` stores beside its rows, so that another application can tell whether they are its own. */

import * as z from "zod";

export const PLAN_FORMAT = "volley-durable/3";
/** The version of the descriptions of DataFrames in a fingerprint. */
export const QUERY_FORMAT = 1;

/** A partition in the directory of an earlier plan, with the fields of the same names that this plan has. */
const OriginSchema = z.object({
  directory: z.string().regex(/^rows-[0-9a-f-]+$/),
  partition: z.number(),
  fingerprint: z.string().optional(),
  accumulators: z.array(z.string()).optional(),
});
export type Origin = z.infer<typeof OriginSchema>;

const ChosenPartitionSchema = z.object({
  /** The index of the first piece's file. Further pieces are of the files that follow it. */
  file: z.number(),
  pieces: z.array(z.tuple([z.number(), z.number()])),
  /** Where its rows are, unless the plan's own directory has them. */
  from: OriginSchema.optional(),
});
/** Each of its `pieces` is a start and a length in bytes. */
export type ChosenPartition = z.infer<typeof ChosenPartitionSchema>;

const ReaderPlanSchema = z.object({
  /** A hash of the reader's name and of what it has settled from its files. */
  settled: z.string(),
  /** The key of each file, in the order of the listing. */
  files: z.array(z.string()),
  partitions: z.array(ChosenPartitionSchema),
});
export type ReaderPlan = z.infer<typeof ReaderPlanSchema>;

/** Format 2 lacks `fingerprint`, `accumulators`, `localFiles` and `readers`. */
const PlanSchema = z.object({
  format: z.enum(["volley-durable/2", PLAN_FORMAT]),
  /** Milliseconds since the epoch. */
  createdAt: z.number(),
  /** The user's option, or else the fingerprint of the code. */
  revision: z.string(),
  /** The key and the hint of each part of the fingerprint, which only serve to name a difference. */
  code: z.array(z.tuple([z.string(), z.string()])),
  /** The revision that the code would have had by default. */
  fingerprint: z.string().optional(),
  /** The class and the name of each accumulator that the code uses. */
  accumulators: z.array(z.string()).optional(),
  /** The first plans lack it, and describe a DataFrame by its generated SQL. */
  queryFormat: z.number().optional(),
  /** The name and the version of each input. */
  inputs: z.array(z.tuple([z.string(), z.string()])),
  /** The path, the stamp and the hash of each local input. */
  localFiles: z.array(z.tuple([z.string(), z.string(), z.string()])).optional(),
  /** The default parallelism and the number of executors that have split the inputs. */
  parallelism: z.number().int().min(1),
  executors: z.number().int().min(1).default(1),
  /**
   * A hash of the splits and of how they form partitions, or of the files of `readers` and what they have settled. It is
   * missing if the RDD is stored whole.
   */
  splits: z.string().optional(),
  /** Set if partitions can serve other inputs. The partitions of the RDD are those of all readers, in this order. */
  readers: z.array(ReaderPlanSchema).optional(),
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

/** Returns undefined unless the plan lists its partitions. */
export function partitionCountOf({ readers }: DurablePlan): number | undefined {
  return readers?.reduce((sum, { partitions }) => sum + partitions.length, 0);
}
