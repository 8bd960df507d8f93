/**
 * The path of `rdd.durable` has one directory for each revision and set of inputs. Every object in such a directory is
 * created on the condition that it does not exist, and none is replaced, so drivers that overlap need no lease.
 *
 * `_plan` comes first and `_SUCCESS` last. Between them, either each partition is published as soon as its task is
 * accepted, or an ordinary save writes all of them to a subdirectory of its own, which `_SUCCESS` then names.
 *
 * The names of the directories end in rising numbers. A plan may name partitions in directories with lower numbers, so the
 * name of a removed directory is not used again while such a plan exists.
 */

import { createHash } from "node:crypto";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import { partName } from "@volley/engine/runtime/text/text-output.js";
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
/** A note on a partition, or on all. It is created before the rows appear. */
const NOTE = /^_(counts|by-index|bad-records)-(\d+|all)$/;
/** Format 1 had such an object for each version of the functions. */
const FUNCTIONS = /^_functions-[0-9a-f]+$/;
/** Captures the hashes of the revision and of the inputs, and the directory's number. */
const DIRECTORY = /^rows-([0-9a-f]{12})-([0-9a-f]{12})-(\d+)$/;

/**
 * - `counts`: what the tasks have added to accumulators.
 * - `by-index`: an empty object, which says that the rows depend on the index of their partition.
 * - `bad-records`: the counts of format 2, which had only those of the option `badRecords`.
 */
export type Note = "counts" | "by-index" | "bad-records";

export interface PublishedParts {
  /** The partitions that have been published singly. */
  readonly partitions: ReadonlySet<number>;
  /** `partition` is undefined for an RDD that is stored whole, here and in the other methods for notes. */
  hasNote(note: Note, partition: number | undefined): boolean;
}

export interface DurableContents extends PublishedParts {
  /** The contents of `_plan`, or undefined if the directory is new. */
  readonly plan: string | undefined;
  /** The directory that has the rows, if `_SUCCESS` exists. */
  readonly completed: string | undefined;
  /** Whether some run has left temporary files. */
  readonly hasLeftovers: boolean;
}

export class DurableStore {
  readonly path: string;
  readonly #stores: Stores;

  /** `path` is an absolute path or a normalized URL. */
  constructor(path: string, stores: Stores) {
    rejectTargetInLog(path);
    this.path = path;
    this.#stores = stores;
  }

  /** Lists the directories, the newest first. Rejects with OUTPUT_EXISTS if there is anything that `durable` did not write. */
  async names(): Promise<string[]> {
    const { path } = this;
    const listing = isRemote(path) ? new CloudListing(this.#stores.cloud) : localFileStore;
    const kind = (await listing.stat(path))?.kind;
    if (kind !== undefined && kind !== "directory") throw conflict(path, "it is not a directory");
    const names = await visibleNames(this.#stores.storeOf(path), path);
    if (names.length === 0) await rejectLoggedTarget(path, listing);
    const hasFirstFormat = names.includes(PLAN_NAME) && (await this.hasFirstFormat());
    const isOfFirstFormat = (name: string) => hasFirstFormat && (isOwn(name) || FUNCTIONS.test(name));
    const foreign = names.find((name) => !DIRECTORY.test(name) && !isOfFirstFormat(name));
    if (foreign !== undefined) throw conflict(path, `it has ${foreign}, which durable did not write`);
    return names.filter((name) => DIRECTORY.test(name)).sort((a, b) => numberOf(b) - numberOf(a));
  }

  /** Whether the path has rows of format 1, which had no directories for revisions. They are never read. */
  async hasFirstFormat(): Promise<boolean> {
    const plan = await this.#stores.storeOf(this.path).read(`${this.path}/${PLAN_NAME}`);
    return plan !== undefined && Buffer.from(plan).includes('"volley-durable/1"');
  }

  directory(name: string): DurableDirectory {
    return new DurableDirectory(this.path, name, this.#stores);
  }
}

/** Returns the start of the names of a revision's directories. With `inputs`, only their number is missing. */
export function namePrefix(revision: string, inputs?: string): string {
  const hashOf = (text: string) => createHash("sha256").update(text).digest("hex").slice(0, 12);
  return `rows-${hashOf(revision)}-${inputs === undefined ? "" : `${hashOf(inputs)}-`}`;
}

/** Returns the number of a directory, or -1 for none. */
export function numberOf(name = ""): number {
  return Number(DIRECTORY.exec(name)?.[3] ?? -1);
}

export class DurableDirectory {
  readonly path: string;
  readonly name: string;
  /** Where the tasks of this run write single partitions. */
  readonly jobDirectory: string;
  /** Where this run saves an RDD that is stored whole. */
  readonly runDirectory: string;
  readonly #stores: Stores;
  readonly #store: ObjectStore;

  constructor(parent: string, name: string, stores: Stores) {
    const path = `${parent}/${name}`;
    const tag = newJobTag();
    this.path = path;
    this.name = name;
    this.jobDirectory = `${path}/${SAVE_STATE}/durable-${tag}`;
    this.runDirectory = `${path}/run-${tag}`;
    this.#stores = stores;
    this.#store = stores.storeOf(path);
  }

  /** Rejects with OUTPUT_EXISTS if the directory has anything that `durable` did not write. */
  async read(): Promise<DurableContents> {
    const names = await visibleNames(this.#store, this.path);
    const plan = names.length === 0 ? undefined : await this.readPlan();
    const foreign = names.find((name) => plan === undefined || !isOwn(name));
    if (foreign !== undefined) throw conflict(this.path, `it has ${foreign}, which durable did not write`);
    const success = names.includes(SUCCESS_NAME) ? await this.#readText(SUCCESS_NAME) : undefined;
    const directoryOf = (name: string) => (RUN.test(name) ? `${this.path}/${name}` : this.path);
    return {
      plan,
      ...partsAmong(names),
      completed: success === undefined ? undefined : directoryOf(success),
      hasLeftovers: names.some((name) => name === TEMPORARY_NAME || (RUN.test(name) && name !== success)),
    };
  }

  /** Unlike `read`, this and `readPlan` accept a directory of which a lifecycle rule has removed any part. */
  async readParts(): Promise<PublishedParts> {
    return partsAmong(await visibleNames(this.#store, this.path));
  }

  readPlan(): Promise<string | undefined> {
    return this.#readText(PLAN_NAME);
  }

  pathOf(partition: number): string {
    return `${this.path}/${partName(partition)}`;
  }

  damaged(problem: string): VolleyError {
    const message = `durable cannot use ${this.path}: ${problem}. Remove that directory, and its rows are computed again`;
    return new VolleyError("FILE_DAMAGED", message, { details: { path: this.path } });
  }

  newer(): VolleyError {
    const message = `the rows in ${this.path} were stored by a newer version of Volley. Upgrade Volley, or give durable a new path`;
    return new VolleyError("FILE_UNSUPPORTED", message, { details: { path: this.path } });
  }

  /** Returns the text that binds the files in `rows`, which is this directory or one of its runs, to their place. */
  labelOf(rows: string): string {
    return this.name + rows.slice(this.path.length);
  }

  /** Returns the other directories among `names`: first those of the same inputs, and then those of the same revision. */
  mostSimilarFirst(names: readonly string[]): string[] {
    const [, revision, inputs] = DIRECTORY.exec(this.name) ?? [];
    const similarity = (name: string) =>
      2 * Number(name.includes(`-${inputs}-`)) + Number(name.includes(`-${revision}-`));
    return names.filter((name) => name !== this.name).sort((a, b) => similarity(b) - similarity(a));
  }

  /** Returns false if another driver has been faster. */
  createPlan(plan: string): Promise<boolean> {
    return this.#store.create(`${this.path}/${PLAN_NAME}`, Buffer.from(plan));
  }

  /** Must be called before the partition is published. */
  async storeNote(note: Note, partition: number | undefined, bytes: Uint8Array): Promise<void> {
    await this.#store.create(`${this.path}/${noteName(note, partition)}`, bytes);
  }

  async readNote(note: Note, partition: number | undefined): Promise<Uint8Array> {
    const bytes = await this.#store.read(`${this.path}/${noteName(note, partition)}`);
    if (bytes === undefined) throw this.damaged("some of its files were removed while it was read");
    return bytes;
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

  /** Removes published partitions and then their counts, unless another driver has completed the directory. */
  async withdraw(partitions: ReadonlySet<number>): Promise<void> {
    const names = await visibleNames(this.#store, this.path);
    if (names.includes(SUCCESS_NAME)) return;
    for (const pattern of [PART, /^_counts-(\d+)$/]) {
      const withdrawn = names.filter((name) => partitions.has(Number(pattern.exec(name)?.[1])));
      await this.#store.removeObjects(withdrawn.map((name) => `${this.path}/${name}`));
    }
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

function noteName(note: Note, partition: number | undefined): string {
  return `_${note}-${partition ?? "all"}`;
}

function partsAmong(names: readonly string[]): PublishedParts {
  const all = new Set(names);
  return {
    partitions: new Set(names.flatMap((name) => PART.exec(name)?.[1] ?? []).map(Number)),
    hasNote: (note, partition) => all.has(noteName(note, partition)),
  };
}

function isOwn(name: string): boolean {
  return [PLAN_NAME, SUCCESS_NAME, TEMPORARY_NAME].includes(name) || [PART, RUN, NOTE].some((own) => own.test(name));
}

function conflict(path: string, problem: string): VolleyError {
  const message = `durable cannot use ${path}: ${problem}. Choose a new path, or remove this one`;
  return new VolleyError("OUTPUT_EXISTS", message, { details: { path } });
}

/** Only Volley's drafts and the files of tools such as Finder have names that begin with a dot, and readers skip them. */
async function visibleNames(store: ObjectStore, path: string): Promise<string[]> {
  return (await store.list(path)).filter((name) => name !== "" && !name.startsWith("."));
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
