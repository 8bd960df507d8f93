/**
 * Chooses the stored partitions that a reader keeps: those whose files are unchanged, and still follow each other in its
 * listing. Each byte of a file that has such a partition ends up in exactly one chosen partition.
 */

import type { ChosenPartition, Origin } from "./durable-plan.js";

export interface ListedFile {
  readonly path: string;
  /** A hash of the file's path and contents, and of all else in its description, such as a table's deletes. */
  readonly key: string;
  /** The range of bytes that is read. */
  readonly start: number;
  readonly end: number;
}

/** A partition that an earlier run has planned for the same reader. */
export interface Candidate {
  /** The key of each piece's file. */
  readonly keys: readonly string[];
  readonly pieces: ChosenPartition["pieces"];
  readonly rows: Origin | "missing" | "byIndex" | "settledOtherwise";
}

export type Reason = Exclude<Candidate["rows"], Origin> | "regrouped" | "unknown";

export interface Kept {
  /** The kept partitions, and those for the rest of their files, in order. */
  readonly partitions: ChosenPartition[];
  /** The indexes of the files that have none of these partitions. */
  readonly others: Set<number>;
  /** Why a file is read, for each that is. */
  readonly fileToReason: Map<ListedFile, Reason>;
}

/** Of two candidates that begin at the same byte, the first is preferred. */
export function keepPartitions(files: readonly ListedFile[], candidates: readonly Candidate[]): Kept {
  const keyToCandidates = new Map<string, Candidate[]>();
  for (const candidate of candidates) {
    for (const key of candidate.keys) keyToCandidates.getOrInsert(key, []).push(candidate);
  }
  const kept: Kept = { partitions: [], others: new Set(), fileToReason: new Map() };
  // A file that is listed twice is computed twice, because its rows may have random ids.
  const used = new Set<string>();
  const idOf = ({ directory, partition }: Origin) => `${directory}/${partition}`;
  for (let index = 0; index < files.length;) {
    const file = files[index] as ListedFile;
    const known = keyToCandidates.get(file.key) ?? [];
    const fitting = known.filter(({ keys }) => keys.every((key, at) => files[index + at]?.key === key));
    const startToStored = new Map<number, ChosenPartition>();
    for (const { pieces, rows } of fitting) {
      if (typeof rows !== "string" && !used.has(idOf(rows)))
        startToStored.getOrInsert(pieces[0]?.[0] as number, { file: index, pieces, from: rows });
    }
    const chosen = startToStored.size === 0 ? [] : cover(file, index, startToStored, fitting);
    for (const partition of chosen) {
      kept.partitions.push(partition);
      if (partition.from !== undefined) used.add(idOf(partition.from));
    }
    if (chosen.length === 0) kept.others.add(index);
    if (chosen.length === 0 || chosen.some(({ from }) => from === undefined))
      kept.fileToReason.set(
        file,
        reasonAmong(fitting) ?? reasonAmong(known) ?? (known.length > 0 ? "regrouped" : "unknown"),
      );
    index += chosen[0]?.pieces.length ?? 1;
  }
  return kept;
}

/** The gaps between stored partitions are cut where the candidates begin, because a record is known to begin there. */
function cover(
  { start, end }: ListedFile,
  file: number,
  startToStored: ReadonlyMap<number, ChosenPartition>,
  candidates: readonly Candidate[],
): ChosenPartition[] {
  const comparable = candidates.filter(({ rows }) => rows !== "settledOtherwise");
  const starts = new Set([start, ...comparable.map(({ pieces }) => pieces[0]?.[0] as number)]);
  const boundaries = [...starts].sort((a, b) => a - b);
  const partitions: ChosenPartition[] = [];
  let covered = start;
  for (const [at, boundary] of boundaries.entries()) {
    if (boundary < covered) continue;
    const gap: ChosenPartition = { file, pieces: [[covered, (boundaries[at + 1] ?? end) - covered]] };
    const partition = startToStored.get(covered) ?? gap;
    partitions.push(partition);
    covered += partition.pieces[0]?.[1] as number;
  }
  return partitions;
}

function reasonAmong(candidates: readonly Candidate[]): Reason | undefined {
  return candidates.map(({ rows }) => rows).find((rows) => typeof rows === "string");
}
