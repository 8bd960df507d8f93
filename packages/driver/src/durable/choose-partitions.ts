/** Plans the partitions of a new directory from those of the latest runs, and says why any are computed. */

import type { DurableDirectory } from "@volley/storage/commit/durable-directory.js";
import { type DurablePlan, partitionCountOf, type ReaderPlan } from "./durable-plan.js";
import { type Candidate, keepPartitions, type Reason } from "./keep-partitions.js";
import type { ListedReader } from "./listed-reader.js";
import type { StoredPartitions } from "./stored-partitions.js";

export interface EarlierRun {
  readonly directory: DurableDirectory;
  readonly plan: DurablePlan;
}

export type IdentifiedReader = ReturnType<ListedReader["identify"]> & { readonly reader: ListedReader };

const REASON_TO_TEXT: Record<Exclude<Reason, "unknown"> | "new" | "changed", string> = {
  new: "is new",
  changed: "has changed",
  regrouped: "shared a partition with a file that has changed, or no longer follows it",
  missing: "has rows that were not finished, or have been removed",
  byIndex: "was read by a task that used partitionId, or Math.random under a seed",
  settledOtherwise: "is now read with other columns or formats",
};

/** `runs` are of the same revision, the newest first. `why` is undefined if there is nothing to compute or to compare. */
export async function choosePartitions(
  readers: readonly IdentifiedReader[],
  runs: readonly EarlierRun[],
  stored: StoredPartitions,
): Promise<{ readers: ReaderPlan[]; why: string | undefined }> {
  const candidates: Candidate[][] = readers.map(() => []);
  for (const run of runs) await addCandidates(candidates, readers, run, stored);
  const knownPaths = new Set(runs.flatMap(({ plan }) => plan.inputs.map(([name]) => name)));
  const textToPaths = new Map<string, string[]>();
  const plans: ReaderPlan[] = [];
  for (const [place, { reader, files, settled }] of readers.entries()) {
    const kept = keepPartitions(files, candidates[place] as Candidate[]);
    plans.push({ settled, files: files.map(({ key }) => key), partitions: await reader.complete(kept) });
    for (const [{ path }, reason] of kept.fileToReason) {
      const ofUnknown = knownPaths.has(path) ? "changed" : "new";
      textToPaths.getOrInsert(REASON_TO_TEXT[reason === "unknown" ? ofUnknown : reason], []).push(path);
    }
  }
  const reasons = Array.from(textToPaths, ([text, [path, ...more]]) => {
    return `the input ${path} ${text}${more.length === 0 ? "" : ` (and ${more.length} more like it)`}`;
  });
  return { readers: plans, why: runs.length === 0 || reasons.length === 0 ? undefined : reasons.join(", and ") };
}

/** Adds the partitions of a run to the list of the reader in the same place. */
async function addCandidates(
  candidates: readonly Candidate[][],
  readers: readonly IdentifiedReader[],
  { directory, plan }: EarlierRun,
  stored: StoredPartitions,
): Promise<void> {
  const locations = await stored.locate(plan, directory, await directory.readParts(), partitionCountOf(plan) ?? 0);
  const rowsOf = (index: number): Candidate["rows"] => {
    const location = locations.get(index);
    if (location === undefined) return "missing";
    const { partition, parts, fingerprint, accumulators } = location;
    if (parts.hasNote("by-index", partition)) return "byIndex";
    return { directory: location.directory.name, partition, fingerprint, accumulators };
  };
  let first = 0;
  for (const [place, { settled, files, partitions }] of (plan.readers ?? []).entries()) {
    for (const [at, { file, pieces }] of partitions.entries()) {
      const keys = files.slice(file, file + pieces.length);
      const rows = readers[place]?.agreesWith(settled, keys[0]) ? rowsOf(first + at) : "settledOtherwise";
      candidates[place]?.push({ keys, pieces, rows });
    }
    first += partitions.length;
  }
}
