/** Plans the partitions of a file source: large files are cut into ranges, and small ones share a partition. */

import type { ContextOfRdds } from "@volley/engine/rdd/rdd-context.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import type { Planner } from "./planner.js";
import { createSource } from "./source.js";
import { alignSplits, type FileRange, type QuoteScan, scanTextRange } from "./task/csv-boundaries.js";
import type { CsvDialect } from "./task/csv-quotes.js";

/** The last range of a file may be larger by this factor, to avoid a tiny final range (Hadoop's SPLIT_SLOP). */
const SLOP = 1.1;

/**
 * Cuts files into consecutive ranges of about `rangeBytes`. A compressed, sequential or empty file is one range.
 *
 * @example const ranges = splitFiles(await fileSystem(vc).listFiles("logs"), 32 << 20)
 */
export function splitFiles(files: readonly InputFile[], rangeBytes: number): FileRange[] {
  const length = Math.max(1, Math.floor(rangeBytes));
  return files.flatMap((file) => {
    const ranges: FileRange[] = [];
    const isSplittable = file.codec === undefined && file.encoding === undefined && file.isSequential !== true;
    let start = file.firstByte ?? 0;
    for (; isSplittable && file.size - start > length * SLOP; start += length) ranges.push({ file, start, length });
    ranges.push({ file, start, length: file.size - start });
    return ranges;
  });
}

/**
 * Groups consecutive whole files into partitions of at most `partitionBytes`, counting `openCostBytes` more for each
 * file. A part of a file always has its own partition.
 *
 * @see Spark's FilePartition.getFilePartitions
 */
export function packRanges(ranges: readonly FileRange[], partitionBytes: number, openCostBytes = 0): FileRange[][] {
  const partitions: FileRange[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const range of ranges) {
    const cost = isWholeFile(range) ? range.length + openCostBytes : Number.POSITIVE_INFINITY;
    if (bytes + cost > partitionBytes) {
      partitions.push([]);
      bytes = 0;
    }
    partitions.at(-1)?.push(range);
    bytes += cost;
  }
  return partitions;
}

/**
 * Moves the boundaries of the ranges that `splitFiles` returned to the starts of CSV records, exactly, even if quoted
 * fields contain line breaks. A range in which no record begins is merged into the one before it. Runs one job, which
 * reads the files that have more than one range. A quote that is never closed is left for the reader to report.
 *
 * @param planner runs the job as part of an action; without it, the job is an action of its own
 * @example await alignCsvRanges(vc, splitFiles(files, 32 << 20), { sep: ",", quote: '"' })
 */
export async function alignCsvRanges(
  context: ContextOfRdds,
  ranges: readonly FileRange[],
  { sep, quote, escape: escapeCharacter, allowsSpaces = false }: CsvDialect,
  planner?: Pick<Planner, "collect">,
): Promise<FileRange[]> {
  const scan = scanTextRange.bind(undefined, { sep, quote, escape: escapeCharacter, allowsSpaces });
  return alignRanges(context, ranges, scan, planner);
}

/** @internal Like `alignCsvRanges`, for a task that finds the dialect of each file and then calls `scanFileRange`. */
export async function alignRanges(
  context: ContextOfRdds,
  ranges: readonly FileRange[],
  scan: (range: FileRange) => [QuoteScan],
  planner?: Pick<Planner, "collect">,
): Promise<FileRange[]> {
  const parts = ranges.filter((range) => !isWholeFile(range));
  if (parts.length === 0) return [...ranges];
  const job = createSource(context, parts, scan, { name: "scanCsvQuotes" });
  const scans = await (planner?.collect(job) ?? job.collect());
  const scanByRange = new Map(parts.map((range, index) => [range, scans[index]]));
  return alignSplits(
    ranges,
    (range) => scanByRange.get(range) ?? {},
    ({ file }) => file.firstByte ?? 0,
  );
}

function isWholeFile({ file, length }: FileRange): boolean {
  return length === file.size;
}
