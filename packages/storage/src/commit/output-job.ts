/**
 * A save to a local directory that does not exist yet.
 * Tasks write files into `directory` under names unique to each attempt, and the driver passes those of the accepted
 * attempts to `commit`.
 *
 * Crash safety depends on the order in `commit`: move the parts, sync the directory's entries, and finally publish
 * `_SUCCESS` atomically. Until then, the owner's directory in `_temporary` marks the target as incomplete.
 */

import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { rejectLoggedTarget, tableRoot } from "../listing/table-logs.js";
import { basename, join } from "../paths.js";
import { claimTarget, releaseTarget } from "./claim-target.js";
import { SUCCESS_NAME, successContents, TEMPORARY_NAME } from "./manifest.js";
import type { Output, PartFile } from "./output.js";
import { isPartName, jobDirectory } from "./output-names.js";
import type { OwnerName } from "./owner.js";
import { moveParts, outputStep } from "./part-files.js";
import { removeTree } from "./remove-tree.js";
import type { ClaimTools } from "./staging.js";

export interface OutputJobOptions extends ClaimTools {
  /** Absolute. */
  readonly target: string;
  readonly owner: OwnerName;
  /** Called just before the commit. Rejects if the save has lost a lock on a table that contains the target. */
  readonly confirmLocks?: () => Promise<void>;
}

type State = "new" | "beginning" | "open" | "committing" | "committed" | "aborted";

export class OutputJob implements Output {
  readonly #options: OutputJobOptions;
  /** The absolute path that tasks write to. It is known before `begin`, and exists after it. */
  readonly directory: string;
  #state: State = "new";
  /** The ancestor directories created for the target, outermost first. */
  #createdParents: readonly string[] = [];

  /** Does not touch the file system. */
  constructor(options: OutputJobOptions) {
    this.#options = options;
    this.directory = jobDirectory(options.target, options.owner);
  }

  /**
   * Creates and claims the target. Rejects with OUTPUT_EXISTS if the path exists, even as an empty directory (as Spark
   * does), unless it was left by a save whose process died, in which case it is cleaned up first. Rejects with
   * OUTPUT_FAILED if the target cannot be created. Leaves nothing behind on failure.
   */
  async begin(): Promise<void> {
    assert(this.#state === "new", `an output is begun once (it is ${this.#state})`);
    this.#state = "beginning";
    await outputStep(this.#options.target, async () => {
      const { target, owner, store } = this.#options;
      if (tableRoot(target) !== target) await rejectLoggedTarget(target, store);
      this.#createdParents = await claimTarget(target, owner, this.#options);
    });
    this.#state = "open";
  }

  /**
   * Atomically commits the parts as the target's contents. Rejects with OUTPUT_FAILED, after which the caller must call
   * `abort`. If only the removal of temporary files fails, the output is complete and the error is returned as
   * `leftover`.
   */
  async commit(files: readonly PartFile[]): Promise<{ readonly leftover: unknown }> {
    assert(this.#state === "open", `an output is committed once (it is ${this.#state})`);
    assert(
      files.every((file) => isPartName(basename(file.name)) && !file.name.split("/").includes("..")),
      "parts are named part-00000 and so on",
    );
    assert(new Set(files.map((file) => file.name)).size === files.length, "no two parts share a name");
    this.#state = "committing";
    await outputStep(this.#options.target, () => this.#publish(files));
    this.#state = "committed";
    try {
      await removeTree(join(this.#options.target, TEMPORARY_NAME), this.#options.store);
      return { leftover: undefined };
    } catch (leftover) {
      return { leftover };
    }
  }

  /**
   * Removes everything that the job created, if it was begun. Idempotent. Rejects with OUTPUT_FAILED if removal fails.
   */
  async abort(): Promise<void> {
    assert(this.#state !== "committed", "a committed output is not aborted");
    const exists = this.#state === "open" || this.#state === "committing";
    this.#state = "aborted";
    if (!exists) return;
    const { target, owner, store } = this.#options;
    await outputStep(target, () => releaseTarget(target, owner, this.#createdParents, store));
  }

  async #publish(files: readonly PartFile[]): Promise<void> {
    const { store, target } = this.#options;
    await moveParts(files, this.directory, target, store);
    await this.#rejectForeignFiles(files);
    await store.syncDirectory(target);
    const draft = join(this.directory, SUCCESS_NAME);
    await store.createExclusive(draft, successContents(target, files));
    await store.syncFile(draft);
    await this.#options.confirmLocks?.();
    await store.rename(draft, join(target, SUCCESS_NAME));
    await store.syncDirectory(target);
  }

  /** Fails if something else has added files to the target, because they would be read as part of the output. */
  async #rejectForeignFiles(files: readonly PartFile[]): Promise<void> {
    const { store, target } = this.#options;
    const own = new Set([TEMPORARY_NAME, ...files.map((file) => file.name.split("/")[0])]);
    const foreign = (await store.list(target)).find((name) => !own.has(name));
    if (foreign === undefined) return;
    throw new VolleyError("OUTPUT_FAILED", `${join(target, foreign)} appeared while the directory was being written`);
  }
}
