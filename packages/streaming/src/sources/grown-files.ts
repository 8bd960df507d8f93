/** Continues a local file that has grown since a stream read it, such as a log. */

import { open } from "node:fs/promises";
import type { RDD, VolleyContext } from "volley";
import { createSource, type FileRange, type InputFile, splitFiles } from "volley/extend";
import { hashContents, readFileLines } from "volley/internal";
import { sizeOf } from "./file-identity.js";

/** As in `textFile`. */
const RANGE_BYTES_MAX = 32 << 20;

/** Whether a file is longer than the version with these `ReadFile.contents`, and begins with it. */
export async function hasGrown({ path, size }: InputFile, contents: string | undefined): Promise<boolean> {
  const oldSize = sizeOf({ contents });
  if (path.includes("://") || !(oldSize < size)) return false;
  return contents === `${oldSize} ${await hashContents({ path, size: oldSize })}`;
}

/** Returns the offset of the first line after `oldSize` bytes, or undefined if the last line before it has become longer. */
export async function firstNewLine(path: string, oldSize: number): Promise<number | undefined> {
  const handle = await open(path);
  try {
    const { buffer } = await handle.read(Buffer.alloc(3), 0, 3, oldSize - 1);
    // The line break is the last old byte, or the first new one.
    const lineBreak = /^(?:\r\n|[\r\n])|^.(?:\r\n|[\r\n])/s.exec(buffer.toString("latin1"));
    return lineBreak === null ? undefined : oldSize - 1 + lineBreak[0].length;
  } finally {
    await handle.close();
  }
}

/** Like `textFile`, for files of which some have a `firstByte`. */
export function remainingLines(
  context: VolleyContext,
  files: readonly InputFile[],
  minPartitions: number,
): RDD<string> {
  const bytes = files.reduce((sum, { size, firstByte = 0 }) => sum + size - firstByte, 0);
  const ranges = splitFiles(files, Math.min(RANGE_BYTES_MAX, bytes / minPartitions));
  const partitions = ranges.map((range) => ({ ranges: [range] }));
  return createSource(context, partitions, linesOfPartition, { name: "fileSource" });
}

function* linesOfPartition({ ranges }: { readonly ranges: readonly FileRange[] }): Generator<string> {
  for (const range of ranges) yield* readFileLines(range);
}
