/**
 * The directory of `rdd.durable`. Every object in it is created on the condition that it does not exist, and none is
 * replaced, so drivers that overlap need no lease.
 *
 * `_plan` comes first and `_SUCCESS` last. Between them, either each partition is published as soon as its task is
 * accepted, or an ordinary save writes all of them to a subdirectory of its own, which `_SUCCESS` then names.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import { mapBounded } from "../bounded-concurrency.js";
import { CLOUD_REQUESTS_MAX } from "../cloud/cloud-store.js";
import { abortUpload, completeUpload, JOB_OPEN, listOpenUploads, readUpload, SAVE_STATE } from "../cloud/uploads.js";
import { CloudListing } from "../listing/cloud-listing.js";
import { rejectLoggedTarget, rejectTargetInLog } from "../listing/table-logs.js";
import { errorCode } from "../local/file-store.js";
import { localFileStore } from "../local/local-file-store.js";
import type { ObjectStore } from "../object-store.js";
import type { Stores } from "../stores.js";
import { PLAN_NAME, SUCCESS_NAME, TEMPORARY_NAME } from "./manifest.js";
import { newJobTag } from "./output.js";
import { checkSize, outputStep } from "./part-files.js";
import { partFile } from "./save-output.js";

const PART = /^part-(\d{5,})$/;
/** A subdirectory with all partitions. */
const RUN = /^run-[a-z0-9]+$/;
/** An empty object for each version of the functions that has computed rows. */
const FUNCTIONS = /^_functions-([0-9a-f]+)$/;

export interface DurableContents {
  /** The contents of `_plan`, or undefined if the directory is new. */
  readonly plan: string | undefined;
  /** The partitions that have been published singly. */
  readonly partitions: ReadonlySet<number>;
  readonly fingerprints: readonly string[];
  /** The directory that has the rows, if `_SUCCESS` exists. */
  readonly completed: string | undefined;
  /** Whether some run has left temporary files. */
  readonly hasLeftovers: boolean;
}

export class DurableDirectory {
  readonly path: string;
  /** Where the tasks of this run write single partitions. */
  readonly jobDirectory: string;
  /** Where this run saves an RDD that is stored whole. */
  readonly runDirectory: string;
  readonly #stores: Stores;
  readonly #store: ObjectStore;

  /** `path` is an absolute path or a normalized URL. */
  constructor(path: string, stores: Stores) {
    rejectTargetInLog(path);
    const tag = newJobTag();
    this.path = path;
    this.jobDirectory = `${path}/${SAVE_STATE}/durable-${tag}`;
    this.runDirectory = `${path}/run-${tag}`;
    this.#stores = stores;
    this.#store = stores.storeOf(path);
  }

  /** Rejects with OUTPUT_EXISTS if the directory has anything that `durable` did not write. */
  async read(): Promise<DurableContents> {
    const listing = isRemote(this.path) ? new CloudListing(this.#stores.cloud) : localFileStore;
    const kind = (await listing.stat(this.path))?.kind;
    if (kind !== undefined && kind !== "directory") throw this.conflict("it is not a directory");
    // Only Volley's drafts and the files of tools such as Finder have such names, and readers skip them.
    const names = (await this.#store.list(this.path)).filter((name) => name !== "" && !name.startsWith("."));
    if (names.length === 0) await rejectLoggedTarget(this.path, listing);
    const plan = names.length === 0 ? undefined : await this.#readText(PLAN_NAME);
    const isOwn = (name: string) =>
      [PLAN_NAME, SUCCESS_NAME, TEMPORARY_NAME].includes(name) || [PART, RUN, FUNCTIONS].some((own) => own.test(name));
    const foreign = names.find((name) => plan === undefined || !isOwn(name));
    if (foreign !== undefined) throw this.conflict(`it has ${foreign}, which durable did not write`);
    const success = names.includes(SUCCESS_NAME) ? await this.#readText(SUCCESS_NAME) : undefined;
    const captured = (pattern: RegExp) => names.flatMap((name) => pattern.exec(name)?.[1] ?? []);
    const directoryOf = (name: string) => (RUN.test(name) ? `${this.path}/${name}` : this.path);
    return {
      plan,
      partitions: new Set(captured(PART).map(Number)),
      fingerprints: captured(FUNCTIONS),
      completed: success === undefined ? undefined : directoryOf(success),
      hasLeftovers: names.some((name) => name === TEMPORARY_NAME || (RUN.test(name) && name !== success)),
    };
  }

  conflict(problem: string): VolleyError {
    const message = `durable cannot use ${this.path}: ${problem}. Choose a new path, or remove this one`;
    return new VolleyError("OUTPUT_EXISTS", message, { details: { path: this.path } });
  }

  /** Returns false if another driver has been faster. */
  createPlan(plan: string): Promise<boolean> {
    return this.#store.create(`${this.path}/${PLAN_NAME}`, Buffer.from(plan));
  }

  /** Must be called before functions with this fingerprint store any rows. */
  recordFunctions(fingerprint: string): Promise<void> {
    return this.#store.write(`${this.path}/_functions-${fingerprint}`, new Uint8Array(0));
  }

  openJob(): Promise<void> {
    return this.#store.write(`${this.jobDirectory}/${JOB_OPEN}`, new Uint8Array(0));
  }

  /** Publishes the file that a task's `row` describes, unless the partition exists. */
  async publish(partition: number, row: unknown): Promise<void> {
    const { file, name, bytes } = partFile(row, this.jobDirectory);
    if (Number(PART.exec(name)?.[1]) !== partition)
      throw new VolleyError(
        "OUTPUT_FAILED",
        `a task reported ${name}, which is not the file of partition ${partition}`,
      );
    const path = `${this.path}/${name}`;
    if (!isRemote(path)) return outputStep(path, () => link(`${this.jobDirectory}/${file}`, path, bytes));
    const { cloud } = this.#stores;
    const upload = await readUpload(cloud, this.jobDirectory, file, path, bytes);
    await completeUpload(cloud, this.jobDirectory, upload, { version: undefined }).catch(async (error: unknown) => {
      if ((await cloud.head(path)) === undefined) throw error;
      await abortUpload(cloud, upload);
    });
  }

  /** Removes the files of this run's tasks that were not published. */
  async closeJob(): Promise<void> {
    // Without the marker, tasks that are still running record no further uploads.
    await this.#store.removeObjects([`${this.jobDirectory}/${JOB_OPEN}`]);
    await this.#store.remove(this.jobDirectory);
  }

  /** Creates `_SUCCESS`, unless another driver has. */
  async complete(isWhole: boolean): Promise<void> {
    if (!isRemote(this.path)) await outputStep(this.path, () => localFileStore.syncDirectory(this.path));
    const contents = isWhole ? this.runDirectory.slice(this.path.length + 1) : "";
    await this.#store.create(`${this.path}/${SUCCESS_NAME}`, Buffer.from(contents));
  }

  /** Removes what all runs have left in a complete directory. A run that is still writing then fails, and finds the rows. */
  async removeLeftovers(completed: string): Promise<void> {
    for (const name of await this.#store.list(this.path)) {
      const path = `${this.path}/${name}`;
      if (name === TEMPORARY_NAME || (RUN.test(name) && path !== completed)) await this.#store.remove(path);
    }
    if (!isRemote(this.path)) return;
    const { cloud } = this.#stores;
    await mapBounded(await listOpenUploads(cloud, this.path), CLOUD_REQUESTS_MAX, (open) => abortUpload(cloud, open));
  }

  async #readText(name: string): Promise<string | undefined> {
    const bytes = await this.#store.read(`${this.path}/${name}`);
    return bytes && Buffer.from(bytes).toString();
  }
}

async function link(from: string, to: string, bytes: number): Promise<void> {
  await checkSize(from, bytes, localFileStore);
  try {
    await localFileStore.link(from, to);
  } catch (error) {
    if (errorCode(error) !== "EEXIST" && errorCode(error) !== "ENOTSUP") throw error;
    // Without hard links, an overlapping driver can at worst replace the file by another one of the same partition.
    if (!(await localFileStore.occupied(to))) await localFileStore.rename(from, to);
  }
}
