/** Continues a local file that has grown since a stream read it, such as a log. */

import { open } from "node:fs/promises";
import { type EncodingOptions, type RDD, type VolleyContext, VolleyError } from "volley";
import { createSource, type FileRange, fileSystem, type InputFile, readFile, splitFiles } from "volley/extend";
import {
  canonicalEncoding,
  collectStep,
  hashChunks,
  hashContents,
  openText,
  readFileLines,
  systemPath,
  type TextDecoding,
} from "volley/internal";
import { type Rest, sizeOf } from "./file-identity.js";
import type { ReaderContext } from "./source.js";

/** As in `textFile`. */
const RANGE_BYTES_MAX = 32 << 20;
/** Enough to recognize UTF-16. */
const HEAD_BYTES = 4;
/** The last byte that was read, and a line break of two bytes. */
const SEAM_BYTES = 3;

/** Whether a file is longer than the version with these `ReadFile.contents`, and begins with it. */
export async function hasGrown({ path, size }: InputFile, contents: string | undefined): Promise<boolean> {
  const oldSize = sizeOf({ contents });
  if (path.includes("://") || !(oldSize < size)) return false;
  return contents === `${oldSize} ${await hashContents({ path, size: oldSize })}`;
}

/** Returns undefined unless a local file begins with these `ReadFile.contents`. A compressed one is decompressed by a job. */
export async function findRest(
  query: ReaderContext,
  file: InputFile,
  contents: string | undefined,
): Promise<Rest | undefined> {
  const oldSize = sizeOf({ contents });
  if (contents === undefined || file.path.includes("://") || (file.codec === undefined && file.size < oldSize))
    return undefined;
  const start = await readStart(query, file, oldSize);
  return start?.contents === contents ? start : undefined;
}

/** Describes the first `oldSize` bytes of a local file, or else all of them. Returns undefined if it cannot be read. */
export async function readStart(
  { context, signal }: ReaderContext,
  file: InputFile,
  oldSize?: number,
): Promise<Rest | undefined> {
  const { path, size } = file;
  if (file.codec !== undefined) {
    const job = createSource(context, [file], readCompressedStart.bind(undefined, oldSize), { name: "fileSource" });
    return (await collectStep(job, signal))[0];
  }
  const end = oldSize ?? size;
  const hash = await hashContents({ path, size: end });
  await using handle = await open(systemPath(path)).catch(() => undefined);
  if (hash === undefined || handle === undefined) return undefined;
  const { buffer: head } = await handle.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
  const { buffer: seam } = await handle.read(Buffer.alloc(SEAM_BYTES), 0, SEAM_BYTES, Math.max(0, end - 1));
  return { contents: `${end} ${hash}`, firstByte: end === size ? size : nextLine(path, head, seam, end), size };
}

function* readCompressedStart(oldSize: number | undefined, file: InputFile): Generator<Rest> {
  try {
    const end = oldSize ?? readFile(file).reduce((sum, chunk) => sum + chunk.length, 0);
    const head = Buffer.alloc(HEAD_BYTES);
    const seam = Buffer.alloc(SEAM_BYTES);
    let size = 0;
    const chunks = readFile(file).map((chunk) => {
      for (const [bytes, offset] of [
        [head, 0],
        [seam, end - 1],
      ] as const)
        for (let at = 0; at < bytes.length; at++) bytes[at] ||= chunk[offset + at - size] ?? 0;
      size += chunk.length;
      return chunk;
    });
    const contents = `${end} ${hashChunks(chunks, end)}`;
    yield { contents, firstByte: end === size ? size : nextLine(file.path, head, seam, end), size };
  } catch (error) {
    // The file may still be being written. If it is not, the batch that reads it reports the error.
    if (!VolleyError.is(error) || !error.code.startsWith("FILE_")) throw error;
  }
}

/** Returns `Rest.firstByte`. `seam` begins with the last of the `oldSize` bytes that were read. */
function nextLine(path: string, head: Buffer, seam: Buffer, oldSize: number): number | undefined {
  // The line break is the last old byte, or the first new one.
  const lineBreak = /^(?:\r\n|[\r\n])|^.(?:\r\n|[\r\n])/s.exec(seam.toString("latin1"));
  return lineBreak === null || openText([head], path).isTranscoded ? undefined : oldSize - 1 + lineBreak[0].length;
}

/** Returns the part of a file that has these `ReadFile.contents`. Tasks can read it even while the file grows. */
export function loggedPart(context: VolleyContext, file: InputFile, contents: string | undefined): InputFile {
  const hash = contents?.split(" ")[1];
  if (hash === undefined || file.path.includes("://")) return file;
  return fileSystem(context).prefixOf(file, sizeOf({ contents }), hash);
}

/** Returns the first `size` decompressed bytes of a file as a plain file, which tasks can read from the middle. */
export function decompressedPart({ codec, ...file }: InputFile, size: number): InputFile {
  return { ...file, size, isSequential: true, compressed: codec && { codec, size: file.size } };
}

/** Like `textFile`, for files of which some have a `firstByte` or are a `decompressedPart`. */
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
