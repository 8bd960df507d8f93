/**
 * The output of a save to a table that has a log, such as a Delta table. Files get unique names, and only the log makes
 * them visible, so saves need no claim or journal and can run at the same time.
 *
 * The job's directory exists from before the first file has its final name until after the log has the commit. That is how
 * table-files.ts tells the files of an unfinished save from any others.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import type { TableLog } from "@volley/engine/rdd/rdd-context.js";
import { appendDirectoryName } from "@volley/engine/runtime/files/output-name.js";
import { requireUnderRoots } from "../allowed-roots.js";
import { mapBounded } from "../bounded-concurrency.js";
import { CLOUD_REQUESTS_MAX, type CloudStore } from "../cloud/cloud-store.js";
import { abortUpload, completeUpload, JOB_OPEN, listOpenUploads, readUpload, SAVE_STATE } from "../cloud/uploads.js";
import { CloudListing } from "../listing/cloud-listing.js";
import { joinPath } from "../listing/input-paths.js";
import { rejectLoggedTarget, rejectTargetInLog, tableRoot } from "../listing/table-logs.js";
import { errorCode, type ListingStore } from "../local/file-store.js";
import { removeDeadJobs } from "../local/leftovers.js";
import { localFileStore } from "../local/local-file-store.js";
import type { ObjectStore } from "../object-store.js";
import { basename, dirname } from "../paths.js";
import type { Stores } from "../stores.js";
import { createDirectories } from "./create-directories.js";
import { requireExactNames } from "./exact-names.js";
import { leftoverOf, newJobTag, type Output, type PartFile } from "./output.js";
import { newOwnerName } from "./owner.js";
import { checkSize, OPERATIONS_MAX, outputStep } from "./part-files.js";
import { tagOfDataFile } from "./table-files.js";

/** After these errors, the log certainly lacks the commit. After any other, it may refer to the files. */
const REJECTIONS = ["TABLE_CONFLICT", "OUTPUT_EXISTS", "INVALID_DATA", "FILE_UNSUPPORTED", "CANCELLED"];

/** Another save may remove an empty directory just after this one has found it. */
const DIRECTORY_ATTEMPTS = 8;

interface Job {
  readonly target: string;
  readonly directory: string;
  readonly tag: string;
}

/** The steps that depend on the kind of storage. */
interface Placement {
  readonly listing: ListingStore;
  /** Creates the job's directory. */
  open(): Promise<void>;
  /** Gives the files their final names, durably. */
  place(files: readonly PartFile[]): Promise<void>;
  /** Removes the job's directory, and the files of attempts that were not accepted. */
  close(): Promise<void>;
}

export class TableFilesJob implements Output {
  readonly directory: string;
  readonly #job: Job;
  readonly #log: TableLog;
  readonly #store: ObjectStore;
  readonly #placement: Placement;
  #placed: readonly PartFile[] = [];
  #mayBeCommitted = false;

  /** `target` is an absolute path or a normalized URL. */
  constructor(target: string, log: TableLog, stores: Stores) {
    const tag = newJobTag();
    this.directory = joinPath(target, `${SAVE_STATE}/${appendDirectoryName(tag)}`);
    this.#job = { target, directory: this.directory, tag };
    this.#log = log;
    this.#store = stores.storeOf(target);
    this.#placement = isRemote(target) ? uploads(this.#job, stores.cloud) : renames(this.#job, this.#store);
  }

  async begin(): Promise<void> {
    const { target } = this.#job;
    rejectTargetInLog(target);
    if (tableRoot(target) !== target) await rejectLoggedTarget(tableRoot(target), this.#placement.listing);
    await this.#log.begin();
    try {
      await this.#placement.open();
    } catch (error) {
      // The first error is the one to report.
      await Promise.allSettled([this.#placement.close()]);
      throw error;
    }
  }

  async commit(files: readonly PartFile[]): Promise<{ readonly leftover: unknown }> {
    // The names come from executors, which must not replace the log or the files of other saves.
    const foreign = files.find(({ name }) => tagOfDataFile(name) !== this.#job.tag);
    if (foreign !== undefined)
      throw new VolleyError("OUTPUT_FAILED", `a task reported ${foreign.name}, which is not a data file of this save`);
    this.#placed = files;
    await this.#placement.place(files);
    try {
      this.#mayBeCommitted = true;
      await this.#log.commit(files);
    } catch (error) {
      this.#mayBeCommitted = !(VolleyError.is(error) && REJECTIONS.includes(error.code));
      throw error;
    }
    return leftoverOf(this.#placement.close());
  }

  async abort(): Promise<void> {
    if (this.#mayBeCommitted) return;
    await this.#store.removeObjects(this.#placed.map(({ name }) => joinPath(this.#job.target, name)));
    await this.#placement.close();
  }
}

function renames({ target, directory }: Job, objects: ObjectStore): Placement {
  const store = localFileStore;
  const created: string[] = [];
  const inDirectory = async (path: string, step: () => Promise<void>) => {
    for (let attempt = 1; ; attempt++) {
      try {
        await createDirectories(path, store, created);
        return await step();
      } catch (error) {
        if (errorCode(error) !== "ENOENT" || attempt === DIRECTORY_ATTEMPTS) throw error;
      }
    }
  };
  return {
    listing: store,
    open: () =>
      outputStep(target, async () => {
        await removeDeadJobs(dirname(directory));
        const owner = Buffer.from(newOwnerName());
        await inDirectory(directory, () => store.createExclusive(joinPath(directory, JOB_OPEN), owner));
      }),
    place: (files) =>
      outputStep(target, async () => {
        const parentOf = ({ name }: PartFile) => dirname(joinPath(target, name));
        const parents = [...new Set(files.map(parentOf))];
        const directories = [...new Set(parents.flatMap((parent) => ancestorsBelow(target, parent)))];
        await requireUnderRoots(directories, [target]);
        await mapBounded(files, OPERATIONS_MAX, async (file) => {
          const path = joinPath(directory, file.file);
          await checkSize(path, file.bytes, store);
          await inDirectory(parentOf(file), () => store.rename(path, joinPath(target, file.name)));
        });
        // A log that names a directory by another spelling breaks when the table is copied to other storage.
        await requireExactNames(directories, target, store);
        await mapBounded(parents, OPERATIONS_MAX, (parent) => store.syncDirectory(parent));
      }),
    async close() {
      await objects.remove(directory);
      const emptied = new Set([...ancestorsBelow(target, dirname(directory)), ...created]);
      for (const path of [...emptied].sort((a, b) => b.length - a.length)) {
        await store.removeDirectory(path).catch((error: unknown) => {
          if (!["ENOTEMPTY", "EEXIST", "ENOENT"].includes(errorCode(error) ?? "")) throw error;
        });
      }
    },
  };
}

/** Returns the path and its ancestors that are inside `root`. */
function ancestorsBelow(root: string, path: string): string[] {
  return path.length <= root.length ? [] : [path, ...ancestorsBelow(root, dirname(path))];
}

function uploads({ target, directory, tag }: Job, store: CloudStore): Placement {
  return {
    listing: new CloudListing(store),
    open: () => store.write(`${directory}/${JOB_OPEN}`, new Uint8Array(0)),
    async place(files) {
      await mapBounded(files, CLOUD_REQUESTS_MAX, async ({ file, name, bytes }) => {
        await completeUpload(store, directory, await readUpload(store, directory, file, `${target}/${name}`, bytes));
      });
    },
    async close() {
      // Without the marker, tasks that are still running record no further uploads.
      await store.removeObjects([`${directory}/${JOB_OPEN}`]);
      await store.remove(directory);
      await store.removeEmptyDirectories(dirname(directory), target);
      const open = (await listOpenUploads(store, target)).filter(({ path }) => tagOfDataFile(basename(path)) === tag);
      await mapBounded(open, CLOUD_REQUESTS_MAX, (upload) => abortUpload(store, upload));
    },
  };
}
