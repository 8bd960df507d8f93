/**
 * Assigns files to partitions, producing the same partition counts as Apache Spark. It follows Hadoop's
 * FileInputFormat.getSplits for splittable files (Spark's textFile), and CombineFileInputFormat for whole files that
 * share partitions (Spark's wholeTextFiles and binaryFiles).
 */

import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";

/**
 * Hadoop's local block size (fs.local.block.size), in bytes. It caps the split size, however few partitions are
 * requested.
 */
const BLOCK_BYTES = 32 * 1024 * 1024;
/** The last split of a file may be larger by this factor, to avoid a tiny final split. */
const SPLIT_SLOP = 1.1;
/** Spark's spark.files.maxPartitionBytes. */
const STREAM_PARTITION_BYTES_MAX = 128 * 1024 * 1024;

/** Returns one split per partition. An empty file is skipped, or is one empty split if `minPartitions` is 0. */
export function splitFiles(files: readonly InputFile[], minPartitions: number): FileSplit[][] {
  const total = files.reduce((sum, file) => sum + file.size, 0);
  const goalSize = Math.floor(total / Math.max(1, minPartitions));
  const splitSize = Math.max(1, Math.min(goalSize, BLOCK_BYTES));
  return files.flatMap((file) => {
    // Spark omits empty splits (spark.hadoopRDD.ignoreEmptySplits).
    if (minPartitions > 0 && file.size === 0) return [];
    const splittable = minPartitions > 0 && file.codec === undefined && file.isSequential !== true;
    return (splittable ? splitFile(file, splitSize) : [wholeFile(file)]).map((split) => [split]);
  });
}

function splitFile({ path, url, size, version }: InputFile, splitSize: number): FileSplit[] {
  const splits: FileSplit[] = [];
  let remaining = size;
  while (remaining / splitSize > SPLIT_SLOP) {
    splits.push({ path, start: size - remaining, length: splitSize, fileLength: size, version, url });
    remaining -= splitSize;
  }
  if (remaining > 0) splits.push({ path, start: size - remaining, length: remaining, fileLength: size, version, url });
  return splits;
}

function wholeFile({ path, url, size, codec, version, isSequential, copy }: InputFile): FileSplit {
  return { path, start: 0, length: size, codec, fileLength: size, version, url, isSequential, copy };
}

/**
 * Packs whole files into partitions, closing each partition once it reaches a size limit. The limit is total /
 * minPartitions (wholeTextFiles). With `openCostBytes` it follows binaryFiles, which adds that cost to each file's size
 * when computing the limit.
 */
export function combineFiles(
  files: readonly InputFile[],
  minPartitions: number,
  openCostBytes?: number,
): FileSplit[][] {
  const limit = partitionLimit(files, Math.max(1, minPartitions), openCostBytes);
  const groups: InputFile[][] = [];
  let group: InputFile[] = [];
  let bytes = 0;
  for (const file of files) {
    group.push(file);
    bytes += file.size;
    if (limit > 0 && bytes >= limit) {
      groups.push(group);
      group = [];
      bytes = 0;
    }
  }
  if (group.length > 0) groups.push(group);
  return withEmptyFilesCounted(groups, bytes > 0).map((each) => each.map(wholeFile));
}

function partitionLimit(files: readonly InputFile[], minPartitions: number, openCostBytes: number | undefined): number {
  const total = files.reduce((sum, file) => sum + file.size, 0);
  if (openCostBytes === undefined) return Math.ceil(total / minPartitions);
  const bytesPerCore = Math.floor((total + files.length * openCostBytes) / minPartitions);
  return Math.min(STREAM_PARTITION_BYTES_MAX, Math.max(openCostBytes, bytesPerCore));
}

/**
 * Hadoop puts empty files, which have no host, in their own partition when there are no leftover files to join. We keep
 * files in name order, and match Hadoop's partition count by separating the file that closed a group from the empty
 * files before it.
 */
function withEmptyFilesCounted(groups: InputFile[][], hasRest: boolean): InputFile[][] {
  const isEmpty = (file: InputFile): boolean => file.size === 0;
  if (hasRest || groups.at(-1)?.every(isEmpty)) return groups;
  const at = groups.findIndex((group) => group.some(isEmpty));
  if (at < 0) return groups;
  const group = groups[at]!;
  return [...groups.slice(0, at), group.slice(0, -1), group.slice(-1), ...groups.slice(at + 1)];
}
