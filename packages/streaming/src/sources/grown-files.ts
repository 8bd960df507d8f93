/** Continues a local file that has grown since a stream read it, such as a log. */

import { open } from "node:fs/promises";
import type { EncodingOptions, RDD, VolleyContext } from "volley";
import { createSource, type FileRange, fileSystem, type InputFile, splitFiles } from "volley/extend";
import { canonicalEncoding, hashContents, openText, readFileLines, type TextDecoding } from "volley/internal";
import { sizeOf } from "./file-identity.js";

/** As in `textFile`. */
const RANGE_BYTES_MAX = 32 << 20;

/** Whether a file is longer than the version with these `ReadFile.contents`, and begins with it. */
export async function hasGrown({ path, size }: InputFile, contents: string | undefined): Promise<boolean> {
  const oldSize = sizeOf({ contents });
  if (path.includes("://") || !(oldSize < size)) return false;
  return contents === `${oldSize} ${await hashContents({ path, size: oldSize })}`;
}

/** Returns the offset of the first line after `oldSize` bytes, or undefined if the last line before it has become longer. A file in UTF-16 has none. */
export async function firstNewLine(path: string, oldSize: number): Promise<number | undefined> {
  const handle = await open(path);
  try {
    const { buffer: start } = await handle.read(Buffer.alloc(4), 0, 4, 0);
    if (openText([start], path).isTranscoded) return undefined;
    const { buffer } = await handle.read(Buffer.alloc(3), 0, 3, oldSize - 1);
    // The line break is the last old byte, or the first new one.
    const lineBreak = /^(?:\r\n|[\r\n])|^.(?:\r\n|[\r\n])/s.exec(buffer.toString("latin1"));
    return lineBreak === null ? undefined : oldSize - 1 + lineBreak[0].length;
  } finally {
    await handle.close();
  }
}

/** Whether a file has only got further lines since it had these `ReadFile.contents`. */
export async function hasMoreLines(file: InputFile, contents: string | undefined): Promise<boolean> {
  return (await hasGrown(file, contents)) && (await firstNewLine(file.path, sizeOf({ contents }))) !== undefined;
}

/** Returns the part of a file that has these `ReadFile.contents`. Tasks can read it even while the file grows. */
export function loggedPart(context: VolleyContext, file: InputFile, contents: string | undefined): InputFile {
  const hash = contents?.split(" ")[1];
  if (hash === undefined || file.path.includes("://")) return file;
  return fileSystem(context).prefixOf(file, sizeOf({ contents }), hash);
}

/** Like `textFile`, for files of which some have a `firstByte`. */
export function remainingLines(
  context: VolleyContext,
  files: readonly InputFile[],
  minPartitions: number,
  { encoding = "utf-8", invalidBytes }: EncodingOptions,
): RDD<string> {
  const bytes = files.reduce((sum, { size, firstByte = 0 }) => sum + size - firstByte, 0);
  const ranges = splitFiles(files, Math.min(RANGE_BYTES_MAX, bytes / minPartitions));
  const partitions = ranges.map((range) => ({ ranges: [range] }));
  const decoding = { encoding: canonicalEncoding(encoding) as string, replacesInvalid: invalidBytes === "replace" };
  return createSource(context, partitions, linesOfPartition.bind(undefined, decoding), { name: "fileSource" });
}

function* linesOfPartition(
  decoding: TextDecoding,
  { ranges }: { readonly ranges: readonly FileRange[] },
): Generator<string> {
  for (const range of ranges) yield* readFileLines(range, decoding);
}
