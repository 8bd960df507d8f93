/**
 * Uploads in parts, which are invisible until they are completed. A task uploads the parts and records the upload in
 * the job's directory, and the driver completes the uploads of the accepted attempts.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { committedName } from "@volley/engine/runtime/files/output-name.js";
import type { OpenUpload, PendingUpload, VersionCondition } from "./cloud-client.js";
import type { CloudStore } from "./cloud-store.js";

/** The directory in a target that holds the state of saves. Each job has a directory in it. */
export const SAVE_STATE = "_temporary/volley";
/** The object in a job's directory that exists for as long as the job accepts files. */
export const JOB_OPEN = "open";

const SINGLE_FILE_ROOT = /\/\.([^/]+)\.volley-file-[a-z0-9]+$/;

/** Returns the job's directory for a save of one file, and the hidden directory next to the file that contains it. */
export function singleFileDirectory(file: string, tag: string): { root: string; directory: string } {
  const root = file.replace(/[^/]+$/, (name) => `.${name}.volley-file-${tag}`);
  return { root, directory: `${root}/${SAVE_STATE}/job-${tag}` };
}

/** `name` is the file's path in the target of the job that writes to `directory`. */
export async function startUpload(store: CloudStore, directory: string, name: string): Promise<OpenUpload> {
  const target = directory.slice(0, directory.lastIndexOf(`/${SAVE_STATE}/`));
  const path = SINGLE_FILE_ROOT.test(target)
    ? target.replace(SINGLE_FILE_ROOT, "/$1")
    : `${target}/${committedName(directory, name)}`;
  return { path, uploadId: await store.clientOf(path).startUpload(path, directory) };
}

/** Stores an upload as `file` in the job's directory. Rejects if the job has ended, and then leaves no record. */
export async function recordUpload(
  store: CloudStore,
  directory: string,
  file: string,
  upload: PendingUpload,
): Promise<void> {
  await store.clientOf(directory).sealUpload?.(upload, directory);
  await store.write(`${directory}/${file}`, Buffer.from(JSON.stringify(upload)));
  if (await removeIfEnded(store, directory))
    throw new VolleyError("OUTPUT_FAILED", `cannot write ${upload.path}: the save has already ended`);
}

/**
 * Removes what a task has added to the directory of a job that has ended, and returns whether it has. The driver removes
 * the job's marker before it cleans up, so either it sees the task's objects or the task sees no marker.
 */
export async function removeIfEnded(store: CloudStore, directory: string): Promise<boolean> {
  if ((await store.head(`${directory}/${JOB_OPEN}`)) !== undefined) return false;
  await store.remove(directory);
  return true;
}

/** Rejects with OUTPUT_FAILED unless a task has recorded, as `file`, an upload of this size to this path. */
export async function readUpload(
  store: CloudStore,
  directory: string,
  file: string,
  path: string,
  size: number,
): Promise<PendingUpload> {
  const bytes = await store.read(`${directory}/${file}`);
  const upload = bytes && (JSON.parse(Buffer.from(bytes).toString()) as PendingUpload);
  if (upload?.path === path && upload.bytes === size) return upload;
  throw new VolleyError("OUTPUT_FAILED", `cannot write ${path}: the record of its upload is missing or does not match`);
}

/** Makes the object visible. It succeeds again if the job that writes to `directory` has already completed the upload. */
export async function completeUpload(
  store: CloudStore,
  directory: string,
  upload: PendingUpload,
  condition?: VersionCondition,
): Promise<void> {
  // The id comes from an executor, and some clients make it a part of the keys that they copy from.
  const isPlain = !upload.uploadId.split(/[/\\]/).includes("..");
  if (isPlain && (await store.clientOf(upload.path).completeUpload(upload, directory, condition))) return;
  const conflict = condition === undefined ? "" : "another writer has just changed it, or ";
  throw new VolleyError(
    "OUTPUT_FAILED",
    `cannot write ${upload.path}: ${conflict}its upload has been aborted or has expired`,
  );
}

export async function abortUpload(store: CloudStore, upload: OpenUpload): Promise<void> {
  await store.clientOf(upload.path).abortUpload?.(upload);
}

/** Lists the uploads under a directory that have been neither completed nor aborted, and need to be. */
export async function listOpenUploads(store: CloudStore, directory: string): Promise<OpenUpload[]> {
  return (await store.clientOf(directory).listOpenUploads?.(directory)) ?? [];
}
