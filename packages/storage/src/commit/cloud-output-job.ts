/**
 * A save to a cloud store, in any mode. Saves take turns (cloud-claim.ts), and each begins by fencing the earlier ones.
 * Tasks upload their files without completing the uploads, so nothing is visible before the commit (cloud-commit.ts).
 */

import type { SaveMode } from "@volley/engine/rdd/rdd-context.js";
import { appendDirectoryName } from "@volley/engine/runtime/files/output-name.js";
import { mapBounded } from "../bounded-concurrency.js";
import { CLOUD_REQUESTS_MAX, type CloudStore } from "../cloud/cloud-store.js";
import { parseCloudUrl } from "../cloud/cloud-url.js";
import { abortUpload, listOpenUploads, readUpload, SAVE_STATE } from "../cloud/uploads.js";
import { CloudListing } from "../listing/cloud-listing.js";
import { rejectLoggedTarget, tableRoot } from "../listing/table-logs.js";
import { basename } from "../paths.js";
import { outputExists } from "./claim-target.js";
import { CloudClaim, claimPath } from "./cloud-claim.js";
import { CloudCommit } from "./cloud-commit.js";
import { notADirectory } from "./foreign-files.js";
import { LEASE_WAIT, leaseLost } from "./lease.js";
import { SUCCESS_NAME, TEMPORARY_NAME } from "./manifest.js";
import { type CheckReplaced, leftoverOf, newJobTag, type Output, type PartFile } from "./output.js";
import { checkBeforeRemoving, planTableChange, removesFiles } from "./table-change.js";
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
  readonly #commit: CloudCommit;
  readonly #tag = newJobTag();

  constructor(options: CloudOutputOptions) {
    const { store, target } = options;
    this.#options = options;
    this.#claim = new CloudClaim(store, target);
    // In every mode the files get the tag of an append, because the commit relies on names that are never used again.
    this.directory = `${target}/${SAVE_STATE}/${appendDirectoryName(this.#tag)}`;
    this.#commit = new CloudCommit(store, target, this.directory);
  }

  async begin(): Promise<void> {
    const { store, target, mode } = this.#options;
    const mustBeNew = mode === "errorIfExists" || mode === "ignore";
    const names = await store.entries(target, { limit: 1 });
    if (names.length === 0 && (await isObject(store, target))) throw notADirectory(target);
    if ((!mustBeNew && names.length > 0) || tableRoot(target) !== target || removesFiles(mode))
      await rejectLoggedTarget(target, new CloudListing(store), removesFiles(mode));
    if (names.length > 0) await checkBeforeRemoving(mode, this.#existingFiles());
    if (mustBeNew && (await isObject(store, `${target}/${SUCCESS_NAME}`))) throw outputExists(target);
    const cause = mustBeNew ? LEASE_WAIT : "another save to end, or for its lease to expire";
    const pause = startWait(target, cause, this.#options);
    while (!(await this.#claim.tryAcquire())) {
      if (mustBeNew && this.#claim.isHolderRunning) throw outputExists(target, "another job is writing it");
      await pause(CLAIM_RETRY_MS * (1 + Math.random()));
    }
    try {
      // Each job announces itself before it looks for others, so two cannot both see none.
      await this.#commit.open();
      await settleOthers(store, target, this.#claim, this.directory);
      if (mustBeNew && (await this.#hasContents())) throw outputExists(target);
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
    const change = await planTableChange(mode, files, { ...this.#existingFiles(), check });
    // Only objects that have been listed are deleted, because a save to a partition directory may commit in the meantime.
    const removed = change.removed.map((name) => `${target}/${name}`);
    await this.#commit.commit({ uploads, removed, manifest: Buffer.from(change.success).toString() });
    return leftoverOf(this.abort());
  }

  async confirmLease(): Promise<void> {
    if (await this.#commit.isFenced()) throw leaseLost(this.#options.target);
  }

  /** Removes what is not committed, including the uploads that earlier saves have left. */
  async abort(): Promise<void> {
    const { store, target } = this.#options;
    try {
      await this.#commit.settle();
      await abortUploads(store, target, this.#claim, this.#tag);
    } finally {
      await this.#claim.release();
    }
  }

  #existingFiles() {
    const { store, target } = this.#options;
    const readSuccess = async () => (await store.readWithVersion(`${target}/${SUCCESS_NAME}`))?.bytes;
    return { target, list: () => this.#listDeep(), readSuccess };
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
  try {
    await settleOthers(store, target, claim);
    await abortUploads(store, target, claim);
  } finally {
    await claim.release();
  }
  return true;
}

/** The claim is confirmed after the listing, which therefore has no job of a later owner. */
async function settleOthers(store: CloudStore, target: string, claim: CloudClaim, own?: string): Promise<void> {
  const state = `${target}/${SAVE_STATE}`;
  const paths = (await store.list(state)).map((name) => `${state}/${name}`);
  const others = paths.filter((path) => path !== own && path !== claimPath(target));
  if (others.length > 0 && !(await claim.renew())) throw leaseLost(target);
  for (const directory of others) await new CloudCommit(store, target, directory).settle();
}

/** Aborts the uploads that have this tag and, if the claim still holds after the listing, those of earlier jobs. */
async function abortUploads(store: CloudStore, target: string, claim: CloudClaim, tag?: string): Promise<void> {
  const uploads = await listOpenUploads(store, target);
  const isOwner = uploads.length > 0 && (await claim.renew());
  await mapBounded(uploads, CLOUD_REQUESTS_MAX, async (upload) => {
    const isOwn = tag !== undefined && basename(upload.path).includes(tag);
    if (isOwn || (isOwner && !(await hasOtherOwner(store, upload.path, target)))) await abortUpload(store, upload);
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
