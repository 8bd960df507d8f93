/**
 * Publishes a save in a cloud store, which cannot change several objects at once.
 *
 * Each job has a journal, which changes only by conditional writes. The job records its plan as
 * "prepared", completes its uploads, and changes the state to "committed". That one write is the commit. A later job
 * first changes a missing or uncommitted journal to "aborted", so the two cannot both succeed.
 *
 * A late write can bring a removed journal back, because some versions of MinIO ignore If-Match for a missing object. A
 * journal therefore counts only if the job's marker, which is removed before it, is found after it was read or written.
 *
 * When changing this, assume that any request arrives after other saves have finished. A late deletion is harmless only
 * because no two saves use the same name, and `_SUCCESS` is never deleted because they all use that one.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { requireKnownFormat } from "@volley/engine/lib/stored-format.js";
import { requireUnderRoots } from "../allowed-roots.js";
import { mapBounded } from "../bounded-concurrency.js";
import type { PendingUpload } from "../cloud/cloud-client.js";
import { CLOUD_REQUESTS_MAX, type CloudStore } from "../cloud/cloud-store.js";
import { abortUpload, completeUpload, JOB_OPEN, SAVE_STATE } from "../cloud/uploads.js";
import type { ListingStore } from "../local/file-store.js";
import { basename, dirname } from "../paths.js";
import { leaseLost } from "./lease.js";
import { MANIFEST_BYTES_MAX, SUCCESS_NAME } from "./manifest.js";

interface CommitPlan {
  readonly uploads: readonly PendingUpload[];
  /** The objects that the commit replaces. */
  readonly removed: readonly string[];
  /** The contents of `_SUCCESS` after the commit. */
  readonly manifest: string;
}

interface Journal extends CommitPlan {
  readonly state: "prepared" | "committed" | "aborted";
  /** The version of `_SUCCESS` that the manifest replaces, if there is one. */
  readonly successVersion?: string | undefined;
}

const JOURNAL = "journal";
const FORMAT = 1;
const NO_PLAN: Journal = { state: "prepared", uploads: [], removed: [], manifest: "" };

/** The commit of the job that writes to `directory`, which may be that of another process. */
export class CloudCommit {
  readonly #store: CloudStore;
  readonly #target: string;
  readonly #directory: string;
  readonly #path: string;
  readonly #marker: string;
  /** The version of the journal that this process has last written. */
  #version: string | undefined;
  #progress: "open" | "committed" | "finished" = "open";

  constructor(store: CloudStore, target: string, directory: string) {
    this.#store = store;
    this.#target = target;
    this.#directory = directory;
    this.#path = `${directory}/${JOURNAL}`;
    this.#marker = `${directory}/${JOB_OPEN}`;
  }

  async open(): Promise<void> {
    await this.#store.write(this.#marker, new Uint8Array(0));
  }

  /** Whether another save has aborted this job. */
  async isFenced(): Promise<boolean> {
    if (this.#progress !== "open") return false;
    return (await this.#store.head(this.#path))?.version !== this.#version || (await this.#isSettled());
  }

  /** Rejects with OUTPUT_FAILED if the job has been fenced. The caller must call `settle` afterwards, in any case. */
  async commit(plan: CommitPlan): Promise<void> {
    const prepared: Journal = { ...plan, state: "prepared", successVersion: await this.#pinSuccess(plan.manifest) };
    await this.#write(encode(prepared));
    if (await this.#isSettled()) throw leaseLost(this.#target);
    await mapBounded(plan.uploads, CLOUD_REQUESTS_MAX, (upload) =>
      completeUpload(this.#store, this.#directory, upload),
    );
    const committed: Journal = { ...prepared, state: "committed" };
    await this.#write(encode(committed));
    this.#progress = "committed";
    const isConfirmed = await this.#confirm(committed).catch((cause: Error) => {
      throw new VolleyError(
        "OUTPUT_FAILED",
        `${cause.message}. The save to ${this.#target} is committed, so do not repeat it: the next save or read finishes it`,
        { cause, details: { path: this.#target } },
      );
    });
    this.#progress = "finished";
    if (isConfirmed) return;
    throw new VolleyError(
      "OUTPUT_FAILED",
      `another save took over ${this.#target} while this one was committing, and has either undone it or replaced its ` +
        "files. Check the directory's rows before you repeat this save",
      { details: { path: this.#target } },
    );
  }

  /** Finishes the commit. If another process has settled the job, only its files show that it was not undone. */
  async #confirm(journal: Journal): Promise<boolean> {
    if (!(await this.#isSettled())) {
      await this.#finish(journal);
      return true;
    }
    for (const { path } of journal.uploads) {
      if ((await this.#store.head(path)) !== undefined) return true;
    }
    return false;
  }

  async #isSettled(): Promise<boolean> {
    return (await this.#store.head(this.#marker)) === undefined;
  }

  /** Finishes the job if it has committed, and otherwise fences and undoes it. Then removes its directory. */
  async settle(): Promise<void> {
    const journal = this.#progress === "finished" ? undefined : await this.#decide();
    if (journal?.state === "committed") await this.#finish(journal);
    if (journal?.state === "aborted" && journal.uploads.length > 0) await this.#undo(journal);
    // Without the marker, tasks that are still running record no further uploads.
    await this.#store.removeObjects([this.#marker]);
    await this.#store.remove(this.#directory);
  }

  async #write(bytes: Uint8Array): Promise<void> {
    const version = await this.#store.replace(this.#path, this.#version, bytes);
    if (version === undefined) throw leaseLost(this.#target);
    this.#version = version;
  }

  /**
   * Returns a version of `_SUCCESS` on which the manifest can depend. S3 derives a version from the contents, so that of
   * an empty object returns after later saves, and a late request would replace their `_SUCCESS`.
   */
  async #pinSuccess(manifest: string): Promise<string | undefined> {
    const path = `${this.#target}/${SUCCESS_NAME}`;
    const current = await this.#store.readWithVersion(path);
    if (current === undefined || manifest === "" || Buffer.from(current.bytes).includes('"crc32"'))
      return current?.version;
    const pinned = await this.#store.replace(path, current.version, Buffer.from(`${basename(this.#directory)}\n`));
    return pinned ?? this.#pinSuccess(manifest);
  }

  /** Returns the journal in its final state, or undefined if the job has been settled. */
  async #decide(): Promise<Journal | undefined> {
    for (;;) {
      const stored = await this.#store.readWithVersion(this.#path);
      if (await this.#isSettled()) return undefined;
      const journal = stored === undefined ? NO_PLAN : decode(this.#path, stored.bytes);
      // Anyone who can write to the target can plant a journal, and even a reader of the target settles it.
      await requireUnderRoots([...journal.removed, ...journal.uploads.map(({ path }) => path)], [this.#target]);
      if (journal.state !== "prepared") return journal;
      await this.#store.replace(this.#path, stored?.version, encode({ ...journal, state: "aborted" }));
    }
  }

  async #finish({ removed, manifest, successVersion }: Journal): Promise<void> {
    await this.#store.removeObjects(removed);
    // If the condition does not hold, another process has finished this commit.
    await this.#store.replace(`${this.#target}/${SUCCESS_NAME}`, successVersion, Buffer.from(manifest));
  }

  async #undo({ uploads }: Journal): Promise<void> {
    // The parts go first, because a request that completes an upload may still be on its way.
    await mapBounded(uploads, CLOUD_REQUESTS_MAX, (upload) => abortUpload(this.#store, upload));
    const parts = (await this.#store.list(this.#directory)).filter((name) => name !== JOB_OPEN && name !== JOURNAL);
    await this.#store.removeObjects(parts.map((name) => `${this.#directory}/${name}`));
    await this.#store.removeObjects(uploads.map(({ path }) => path));
    // An empty partition directory would make the target count as existing.
    for (const directory of new Set(uploads.map(({ path }) => dirname(path))))
      await this.#store.removeEmptyDirectories(directory, this.#target);
  }
}

/** Returns the journals of the jobs that have begun to commit to the target. */
export async function readJournals(target: string, store: ListingStore): Promise<Journal[]> {
  const journals: Journal[] = [];
  for (const name of await store.list(`${target}/${SAVE_STATE}`)) {
    const path = `${target}/${SAVE_STATE}/${name}/${JOURNAL}`;
    if (((await store.stat(path))?.size ?? 0) > 0)
      journals.push(decode(path, await store.read(path, MANIFEST_BYTES_MAX)));
  }
  return journals;
}

/** Whether the listed files are neither the state before a commit nor the one after it. */
export function isMixture(listed: ReadonlySet<string>, { state, uploads, removed }: Journal): boolean {
  const added = uploads.filter(({ path }) => listed.has(path)).length;
  if (state !== "committed") return added > 0;
  return (added > 0 && added < uploads.length) || removed.some((path) => listed.has(path));
}

function encode(journal: Journal): Uint8Array {
  return Buffer.from(JSON.stringify({ ...journal, format: FORMAT }));
}

function decode(path: string, bytes: Uint8Array): Journal {
  if (bytes.length === 0) return NO_PLAN;
  const journal = JSON.parse(Buffer.from(bytes).toString()) as Journal & { format?: number };
  requireKnownFormat(`the journal ${path}`, journal.format, FORMAT);
  return journal;
}
