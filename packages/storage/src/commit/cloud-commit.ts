/**
 * Publishes a save in a cloud store, which cannot change several objects at once. `_SUCCESS` is absent for as long as the target is
 * between two states, and a journal records the change, so that the next owner of the target can resolve an interrupted
 * commit. An overwrite replaces objects, so it is finished. Any other save only adds objects, so it is undone.
 */

import { requireUnderRoots } from "../allowed-roots.js";
import { mapBounded } from "../bounded-concurrency.js";
import type { PendingUpload } from "../cloud/cloud-client.js";
import { CLOUD_REQUESTS_MAX, type CloudStore } from "../cloud/cloud-store.js";
import { abortUpload, completeUpload, SAVE_STATE } from "../cloud/uploads.js";
import { SUCCESS_NAME } from "./manifest.js";

export interface CommitJournal {
  /** The job's directory. */
  readonly directory: string;
  readonly isOverwrite: boolean;
  readonly uploads: readonly PendingUpload[];
  /** The objects that the commit deletes. */
  readonly removed?: readonly string[];
  /** The contents of `_SUCCESS` after and before the commit. */
  readonly manifest: string;
  readonly previousManifest: string | undefined;
}

export function journalPath(target: string): string {
  return `${target}/${SAVE_STATE}/journal`;
}

/** The caller must own the target, and must call `resolveCommit` afterwards, whatever the outcome. */
export async function commitUploads(store: CloudStore, target: string, journal: CommitJournal): Promise<void> {
  await store.write(journalPath(target), Buffer.from(JSON.stringify(journal)));
  await store.removeObjects([`${target}/${SUCCESS_NAME}`]);
  await finish(store, target, journal);
}

/** Finishes or undoes an interrupted commit, if there is one, and removes the journal. */
export async function resolveCommit(store: CloudStore, target: string): Promise<void> {
  const bytes = await store.read(journalPath(target));
  if (bytes === undefined) return;
  const journal = JSON.parse(Buffer.from(bytes).toString()) as CommitJournal;
  // Anyone who can write to the target can plant a journal, and even a reader of the target resolves it.
  const uploaded = journal.uploads.flatMap(({ path }) => [path, journal.directory]);
  await requireUnderRoots([...(journal.removed ?? []), ...uploaded], [target]);
  // With `_SUCCESS`, the commit has either not started or ended.
  if ((await store.head(`${target}/${SUCCESS_NAME}`)) === undefined)
    await (journal.isOverwrite ? finish : undo)(store, target, journal);
  await store.removeObjects([journalPath(target)]);
}

async function finish(store: CloudStore, target: string, journal: CommitJournal) {
  const { directory, uploads, removed = [], manifest } = journal;
  await mapBounded(uploads, CLOUD_REQUESTS_MAX, (upload) => completeUpload(store, directory, upload));
  await store.removeObjects(removed);
  await store.write(`${target}/${SUCCESS_NAME}`, Buffer.from(manifest));
}

async function undo(store: CloudStore, target: string, journal: CommitJournal): Promise<void> {
  const { uploads, previousManifest } = journal;
  // Abort first, because a request of the interrupted commit may still be on its way.
  await mapBounded(uploads, CLOUD_REQUESTS_MAX, (upload) => abortUpload(store, upload));
  await store.removeObjects(uploads.map(({ path }) => path));
  if (previousManifest !== undefined) await store.write(`${target}/${SUCCESS_NAME}`, Buffer.from(previousManifest));
}
