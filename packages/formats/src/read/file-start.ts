/** Reads the start of a text file on the driver, to describe the whole read by it. */

import type { RDD, VolleyContext } from "volley";
import { createSource, fileSystem, type InputFile, readFile } from "volley/extend";
import { type OpenText, openText, toUtf8 } from "volley/internal";

/** @internal */
export interface SampleCall {
  readonly context: VolleyContext;
  /** Runs a job as part of the caller's action. */
  collect<T>(rdd: RDD<T>): Promise<T[]>;
}

/**
 * Returns about the first `length` bytes as text, and whether they are all.
 *
 * @param encoding a stated single-byte encoding, which the text keeps
 * @internal
 */
export async function readFileStart(
  file: InputFile,
  length: number,
  { context, collect }: SampleCall,
  encoding = "utf-8",
): Promise<{ text: OpenText; isWhole: boolean }> {
  const stored = { ...file, encoding: undefined };
  // Only tasks can decompress.
  const chunks =
    (file.codec ?? file.compressed) === undefined
      ? [await fileSystem(context).readRange(stored, 0, length)]
      : await collect(
          createSource(context, [stored], decompressStart.bind(undefined, length), { name: "inferSchema" }),
        );
  const isWhole = (chunks[0]?.length ?? 0) < length;
  // A part of a file may end inside a character.
  const replacesInvalid = isWhole ? undefined : true;
  const bytes =
    file.encoding === undefined ? chunks : toUtf8(chunks, file.path, { encoding: file.encoding, replacesInvalid });
  return { text: openText(bytes, file.path, { encoding, replacesInvalid }), isWhole };
}

function decompressStart(length: number, file: InputFile): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  let total = 0;
  for (const chunk of readFile(file, { expectedLength: length })) {
    chunks.push(chunk);
    total += chunk.length;
    if (total >= length) break;
  }
  return [new Uint8Array(Buffer.concat(chunks, Math.min(total, length)))];
}
