/**
 * The manifest in Volley's `_SUCCESS` file, which lists the files of one unpartitioned save, and against which readers
 * validate the directory. Other saves leave `_SUCCESS` empty, as Spark does, because other writers may add to a table.
 * The file is written last, so its presence means that the save completed.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isPartitionDirectory, partitionOf } from "../listing/partition-directories.js";
import { basename } from "../paths.js";

export const SUCCESS_NAME = "_SUCCESS";
export const TEMPORARY_NAME = "_temporary";
/** Describes the RDD in a directory of `durable`, which is incomplete until it also has `_SUCCESS`. */
export const PLAN_NAME = "_plan";

/** A manifest line is under 200 bytes: room for half a million parts, and a bound on what a reader loads. */
export const MANIFEST_BYTES_MAX = 100 * 1024 * 1024;

const FORMAT = "volley-output/1";

export interface ManifestFile {
  readonly name: string;
  readonly bytes: number;
  readonly crc32: number;
  readonly rows: number;
}

export interface Manifest {
  readonly files: readonly ManifestFile[];
  readonly rows: number;
  readonly bytes: number;
}

/** Whether the directory is a partition of a table, or its files are all in partition directories. */
export function isPartitioned(directory: string, files: readonly ManifestFile[]): boolean {
  return isPartitionDirectory(basename(directory)) || files.every(({ name }) => partitionOf(name) !== undefined);
}

/** Returns the contents of `_SUCCESS` for a directory that has only these files. */
export function successContents(directory: string, files: readonly ManifestFile[]): Uint8Array {
  return files.length > 0 && isPartitioned(directory, files) ? new Uint8Array(0) : encodeManifest(files);
}

export function encodeManifest(files: readonly ManifestFile[]): Uint8Array {
  const rows = files.reduce((sum, file) => sum + file.rows, 0);
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  const lines = files.map(({ name, bytes, crc32, rows }) => `    ${JSON.stringify({ name, bytes, crc32, rows })}`);
  const text = `{\n  "format": "${FORMAT}",\n  "rows": ${rows},\n  "bytes": ${bytes},\n  "files": [\n${lines.join(",\n")}\n  ]\n}\n`;
  return Buffer.from(text, "utf8");
}

/**
 * Returns undefined if Volley did not write the `_SUCCESS` file. Throws INPUT_INCOMPLETE if the manifest is corrupt.
 */
export function decodeManifest(bytes: Uint8Array, path: string): Manifest | undefined {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("utf8");
  if (!text.includes('"format": "volley-output/')) return undefined;
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw damaged(path, cause);
  }
  if (!isRecord(value) || !Array.isArray(value["files"]) || !value["files"].every(isManifestFile)) throw damaged(path);
  const { format, rows, bytes: total } = value;
  if (format !== FORMAT)
    throw new VolleyError(
      "VERSION_MISMATCH",
      `${path} has a format that this version does not support: ${String(format)}`,
    );
  if (!isCount(rows) || !isCount(total)) throw damaged(path);
  return { files: value["files"], rows, bytes: total };
}

function isManifestFile(value: unknown): value is ManifestFile {
  if (!isRecord(value) || typeof value["name"] !== "string") return false;
  return isCount(value["bytes"]) && isCount(value["rows"]) && isCount(value["crc32"]);
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

function damaged(path: string, cause?: unknown): VolleyError {
  return new VolleyError("INPUT_INCOMPLETE", `${path} is damaged; the directory must be saved again`, { cause });
}
