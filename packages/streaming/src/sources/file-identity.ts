/** Tells a new file from one that was read before under the same name. */

import { createHash } from "node:crypto";
import { type FileHandle, open } from "node:fs/promises";
import type { InputFile } from "volley/extend";

/** What the log of a file source records about a file. */
export interface ReadFile {
  readonly path: string;
  /** Changes with every write. */
  readonly version: string;
  /** The inode and the creation time of a local file, which stay the same when it is written in place. */
  readonly inode?: string | undefined;
  /** The size and a hash of the contents, which a copy of the file has too. */
  readonly contents?: string | undefined;
}

/** The driver hashes a larger file only in this many evenly spaced blocks, which include the first and the last. */
const SAMPLED_BLOCKS = 16;
const BLOCK_BYTES = 16 << 10;
const OPEN_FILES_MAX = 32;

export function versionOf({ version, modifiedMs }: InputFile): string {
  return `${version} ${modifiedMs}`;
}

export async function identify(file: InputFile): Promise<ReadFile> {
  const { path, size } = file;
  const read = { path, version: versionOf(file) };
  // An object in S3 can only be replaced, and its version is a hash of its contents.
  if (path.includes("://")) return { ...read, contents: `${size} ${file.version}` };
  // A local file that cannot be opened fails when it is read.
  const handle = await open(path).catch(() => undefined);
  if (handle === undefined) return read;
  try {
    const { ino, birthtimeNs } = await handle.stat({ bigint: true });
    return { ...read, inode: `${ino} ${birthtimeNs}`, contents: `${size} ${await hashSample(handle, size)}` };
  } finally {
    await handle.close();
  }
}

export async function identifyAll(files: readonly InputFile[]): Promise<ReadFile[]> {
  const identified: ReadFile[] = [];
  for (let at = 0; at < files.length; at += OPEN_FILES_MAX)
    identified.push(...(await Promise.all(files.slice(at, at + OPEN_FILES_MAX).map(identify))));
  return identified;
}

/** Whether a file is longer than the one that was read, and begins like it. Of a cloud object, only the size is compared. */
export async function mayExtend(file: InputFile, read: ReadFile): Promise<boolean> {
  const size = Number.parseInt(read.contents ?? "", 10);
  if (!(size < file.size)) return false;
  return file.path.includes("://") || (await identify({ ...file, size })).contents === read.contents;
}

async function hashSample(handle: FileHandle, size: number): Promise<string> {
  const hash = createHash("sha256");
  const block = Buffer.alloc(BLOCK_BYTES);
  const step = Math.max(BLOCK_BYTES, (size - BLOCK_BYTES) / (SAMPLED_BLOCKS - 1));
  for (let index = 0; index < SAMPLED_BLOCKS && index * step < size; index++) {
    const position = Math.round(index * step);
    const { bytesRead } = await handle.read(block, 0, Math.min(BLOCK_BYTES, size - position), position);
    hash.update(block.subarray(0, bytesRead));
  }
  return hash.digest("base64url").slice(0, 22);
}
