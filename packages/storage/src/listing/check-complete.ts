/** Rejects incomplete saved output, which would otherwise silently produce a truncated result. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isCloudUrl } from "@volley/engine/lib/files/locations.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import { LOOKUPS_MAX, mapBounded } from "../bounded-concurrency.js";
import { claimPath } from "../commit/cloud-claim.js";
import { isMixture, readJournals } from "../commit/cloud-commit.js";
import { isOwnerAlive } from "../commit/lease.js";
import {
  decodeManifest,
  isPartitioned,
  MANIFEST_BYTES_MAX,
  type Manifest,
  PLAN_NAME,
  SUCCESS_NAME,
  TEMPORARY_NAME,
} from "../commit/manifest.js";
import { parseOwnerName } from "../commit/owner.js";
import { errorCode, type ListingStore } from "../local/file-store.js";
import { dirname } from "../paths.js";
import { joinPath } from "./input-paths.js";
import { type ListedLogs, tableRoot, unlessDenied } from "./table-logs.js";

const NAMED_MAX = 3;

/** `names` lists every entry in the directory, and `files` those that will be read. Rejects with INPUT_INCOMPLETE. */
export async function checkComplete(
  directory: string,
  names: readonly string[],
  files: readonly InputFile[],
  store: ListingStore,
): Promise<void> {
  const hasSaves = names.includes(TEMPORARY_NAME);
  if (hasSaves && isCloudUrl(directory)) await rejectUnfinishedInCloud(directory, names, files, store);
  if (names.includes(SUCCESS_NAME)) {
    const manifest = await readManifest(joinPath(directory, SUCCESS_NAME), store);
    // A table may have started without rows, or with a version of Volley that listed its partitions.
    if (manifest !== undefined && !isPartitioned(directory, manifest.files)) compare(directory, manifest, files);
  } else if (names.includes(PLAN_NAME)) {
    throw unfinished(directory);
  } else if (hasSaves && !isCloudUrl(directory)) {
    await rejectUnfinished(directory, store);
  }
}

/** Returns undefined if the file is not a Volley manifest. */
async function readManifest(path: string, store: ListingStore): Promise<Manifest | undefined> {
  try {
    return decodeManifest(await store.read(path, MANIFEST_BYTES_MAX), path);
  } catch (error) {
    // The path is a directory, or the file is too large to be a Volley manifest.
    if (errorCode(error) === "EISDIR" || errorCode(error) === "EFBIG") return undefined;
    throw error;
  }
}

function compare(directory: string, manifest: Manifest, files: readonly InputFile[]): void {
  const nameToBytes = new Map(manifest.files.map((file) => [file.name, file.bytes]));
  const problems: string[] = [];
  for (const { path, size } of files) {
    const name = path.slice(joinPath(directory, "/").length);
    const bytes = nameToBytes.get(name);
    if (bytes === undefined) problems.push(`${name} is not part of the saved output`);
    else if (bytes !== size) problems.push(`${name} has ${size} bytes instead of ${bytes}`);
    nameToBytes.delete(name);
  }
  for (const name of nameToBytes.keys()) problems.push(`${name} is missing`);
  if (problems.length === 0) return;
  const more = problems.length > NAMED_MAX ? `; and ${problems.length - NAMED_MAX} more` : "";
  throw new VolleyError(
    "INPUT_INCOMPLETE",
    `${directory} has changed since it was saved: ${problems.slice(0, NAMED_MAX).join("; ")}${more}. ` +
      `To read its files as they are, use a pattern such as ${joinPath(directory, "*")}`,
    { details: { path: directory } },
  );
}

/** Existing files stay readable while a save runs, until it starts to commit. */
async function rejectUnfinishedInCloud(
  directory: string,
  names: readonly string[],
  files: readonly InputFile[],
  store: ListingStore,
): Promise<void> {
  const listed = new Set(files.map(({ path }) => path));
  const isCommitting = (await readJournals(directory, store)).some((journal) => isMixture(listed, journal));
  const isNew = files.length === 0 && !names.includes(SUCCESS_NAME);
  if (!isCommitting && !(isNew && (await store.occupied(claimPath(directory))))) return;
  throw unfinished(directory);
}

/**
 * Rejects with INPUT_INCOMPLETE if files that a pattern or a partition directory selects in a cloud store belong to two
 * states of their table. All of them are below `start`.
 */
export async function rejectMixtures(
  start: string,
  files: readonly InputFile[],
  listed: ListedLogs,
  store: ListingStore,
): Promise<void> {
  const paths = new Set(files.map(({ path }) => path));
  const targets = new Set([start, ...Array.from(paths, (path) => dirname(path))]);
  for (const directory of targets) {
    if (tableRoot(directory) !== directory) targets.add(dirname(directory));
  }
  const suspects = [...targets].filter((directory) => listed.get(directory)?.includes(TEMPORARY_NAME) ?? true);
  await mapBounded(suspects, LOOKUPS_MAX, async (target) => {
    for (const journal of (await readJournals(target, store).catch(unlessDenied)) ?? []) {
      const uploads = journal.uploads.filter(({ path }) => path.startsWith(`${start}/`));
      if (isMixture(paths, { ...journal, uploads })) throw unfinished(target);
    }
  });
}

function unfinished(directory: string): VolleyError {
  return new VolleyError("INPUT_INCOMPLETE", `${directory} is not finished: its save is running or was interrupted`, {
    details: { path: directory },
  });
}

async function rejectUnfinished(directory: string, store: ListingStore): Promise<void> {
  const temporary = joinPath(directory, TEMPORARY_NAME);
  if ((await store.stat(temporary))?.kind !== "directory") return;
  const name = (await store.list(temporary)).find((each) => parseOwnerName(each) !== undefined);
  if (name === undefined) return;
  const owner = parseOwnerName(name)!;
  const state = (await isOwnerAlive(owner, joinPath(temporary, name)))
    ? `process ${owner.pid} is still writing it`
    : "the process that wrote it ended before it was done";
  throw new VolleyError("INPUT_INCOMPLETE", `${directory} is not finished: ${state}`, { details: { path: directory } });
}
