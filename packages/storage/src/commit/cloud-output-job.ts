/**
 * A save to a cloud store, in any mode. It owns the target from `begin` to its end (cloud-claim.ts). Tasks upload their
 * files without completing the uploads, so nothing is visible before the commit (cloud-commit.ts).
 */

import type { SaveMode } from "@volley/engine/rdd/rdd-context.js";
import { appendDirectoryName } from "@volley/engine/runtime/output-name.js";
import { mapBounded } from "../bounded-concurrency.js";
import { CLOUD_REQUESTS_MAX, type CloudStore } from "../cloud/cloud-store.js";
import { parseCloudUrl } from "../cloud/cloud-url.js";
import { abortUpload, JOB_OPEN, listOpenUploads, readUpload, SAVE_STATE } from "../cloud/uploads.js";
import { CloudListing } from "../listing/cloud-listing.js";
import { rejectLoggedTarget, rejectTablesBelow, tableRoot } from "../listing/table-logs.js";
import { outputExists } from "./claim-target.js";
import { CloudClaim, claimPath } from "./cloud-claim.js";
import { commitUploads, resolveCommit } from "./cloud-commit.js";
import { LEASE_WAIT } from "./lease.js";
import { SUCCESS_NAME, TEMPORARY_NAME } from "./manifest.js";
import { type CheckReplaced, leftoverOf, newJobTag, type Output, type PartFile } from "./output.js";
import { keepsFiles, planTableChange, removesFiles } from "./table-change.js";
import { startWait, type WaitTools } from "./wait.js";

const CLAIM_RETRY_MS = 250;

interface CloudOutputOptions extends WaitTools {
  readonly store: CloudStore;
  readonly target: string;
  readonly mode: SaveMode;
}

export class CloudOutputJob implements Output {
  readonly directory: string;
  readonly #options: CloudOutputOptions;
  readonly #claim: CloudClaim;

  constructor(options: CloudOutputOptions) {
    const { store, target, mode } = options;
    this.#options = options;
    this.#claim = new CloudClaim(store, target);
    this.directory = `${target}/${SAVE_STATE}/${keepsFiles(mode) ? appendDirectoryName(newJobTag()) : `job-${newJobTag()}`}`;
  }

  async begin(): Promise<void> {
    const { store, target, mode } = this.#options;
    const mustBeNew = mode === "errorIfExists" || mode === "ignore";
    const names = await store.entries(target, { limit: 1 });
    if (mode !== "overwrite" && names.length === 0 && (await isObject(store, target)))
      throw outputExists(target, "it is not a directory");
    if ((!mustBeNew && names.length > 0) || tableRoot(target) !== target || removesFiles(mode))
      await rejectLoggedTarget(target, new CloudListing(store), removesFiles(mode));
    if (removesFiles(mode) && names.length > 0) rejectTablesBelow(target, await this.#listDeep());
    if (mustBeNew && (await isObject(store, `${target}/${SUCCESS_NAME}`))) throw outputExists(target);
    const cause = mustBeNew ? LEASE_WAIT : "another save to end, or for its lease to expire";
    const pause = startWait(target, cause, this.#options);
    while (!(await this.#claim.tryAcquire())) {
      if (mustBeNew && this.#claim.isHolderRunning) throw outputExists(target, "another job is writing it");
      await pause(CLAIM_RETRY_MS * (1 + Math.random()));
    }
    try {
      await resolveCommit(store, target);
      if (mustBeNew && (await this.#hasContents())) throw outputExists(target);
      await store.write(`${this.directory}/${JOB_OPEN}`, new Uint8Array(0));
    } catch (error) {
      // The first error is the one to report. The next save repeats a cleanup that fails.
      await Promise.allSettled([this.abort()]);
      throw error;
    }
  }

  async commit(files: readonly PartFile[], check?: CheckReplaced): Promise<{ readonly leftover: unknown }> {
    const { store, target, mode } = this.#options;
    const uploads = await mapBounded(files, CLOUD_REQUESTS_MAX, ({ file, name, bytes }) =>
      readUpload(store, this.directory, file, `${target}/${name}`, bytes),
    );
    const previous = await store.read(`${target}/${SUCCESS_NAME}`);
    const change = await planTableChange(mode, files, { target, list: () => this.#listDeep(), check });
    // Only objects that have been listed are deleted, because a save to a partition directory may commit in the meantime.
    const written = new Set(files.map(({ name }) => name));
    const removed = change.removed.filter((name) => !written.has(name)).map((name) => `${target}/${name}`);
    await this.#claim.confirm();
    await commitUploads(store, target, {
      manifest: Buffer.from(change.success).toString(),
      removed: mode === "overwrite" ? [target, ...removed] : removed,
      directory: this.directory,
      isOverwrite: removesFiles(mode),
      uploads,
      previousManifest: previous && Buffer.from(previous).toString(),
    });
    return leftoverOf(this.abort());
  }

  /** Removes what is not committed, including what earlier saves have left. */
  abort(): Promise<void> {
    const { store, target } = this.#options;
    return this.#claim.release(async () => {
      await store.removeObjects([`${this.directory}/${JOB_OPEN}`]);
      await cleanTarget(store, target);
    });
  }

  async #listDeep(): Promise<string[]> {
    const entries = await this.#options.store.entries(this.#options.target, { isDeep: true });
    return entries
      .map(({ name }) => name)
      .filter((name) => name !== SUCCESS_NAME && !name.startsWith(`${SAVE_STATE}/`));
  }

  async #hasContents(): Promise<boolean> {
    // Three entries suffice, because only two names are not contents.
    const entries = await this.#options.store.entries(this.#options.target, { limit: 3 });
    return entries.some(({ name }) => name !== "" && name !== TEMPORARY_NAME);
  }
}

/** Resolves the interrupted save of a dead process. Returns false if a running save owns the target. */
export async function recoverCloudTarget(store: CloudStore, target: string): Promise<boolean> {
  const claim = new CloudClaim(store, target);
  if (!(await claim.tryAcquire())) return false;
  await claim.release(() => cleanTarget(store, target));
  return true;
}

async function cleanTarget(store: CloudStore, target: string): Promise<void> {
  await resolveCommit(store, target);
  const state = `${target}/${SAVE_STATE}`;
  const paths = (await store.entries(state, { isDeep: true })).map(({ name }) => `${state}/${name}`);
  await store.removeObjects(paths.filter((path) => path !== claimPath(target)));
  await mapBounded(await listOpenUploads(store, target), CLOUD_REQUESTS_MAX, async (upload) => {
    if (!(await hasOtherOwner(store, upload.path, target))) await abortUpload(store, upload);
  });
}

/** Whether another save may be uploading this object: one to a subdirectory, or to a parent with `partitionBy`. */
async function hasOtherOwner(store: CloudStore, path: string, target: string): Promise<boolean> {
  for (let end = path.lastIndexOf("/"); end >= parseCloudUrl(path).root.length; end = path.lastIndexOf("/", end - 1)) {
    const directory = path.slice(0, end);
    if (directory === target && !/\/[^/]+=[^/]*$/.test(target)) return false;
    if (directory !== target && (await isObject(store, claimPath(directory)))) return true;
  }
  return false;
}

async function isObject(store: CloudStore, path: string): Promise<boolean> {
  return parseCloudUrl(path).key !== "" && (await store.head(path)) !== undefined;
}
