/**
 * An overwrite of, or an append to, a local directory. The directory's next state is built next to it and swapped in by two
 * renames (see staging.ts), so that no reader, Volley or other, sees a mixture of the two states. The next state has
 * hard links to the existing files that stay.
 */

import { appendDirectoryName } from "@volley/engine/runtime/files/output-name.js";
import { mapBounded } from "../bounded-concurrency.js";
import { rejectLoggedTarget } from "../listing/table-logs.js";
import { errorCode } from "../local/file-store.js";
import { dirname, join, resolve } from "../paths.js";
import { deadOwner, removeDirectories } from "./claim-target.js";
import { acquireLock, EXCLUSIVE_LOCK } from "./commit-lock.js";
import { createDirectories } from "./create-directories.js";
import { requireExactNames } from "./exact-names.js";
import { GIT_PLACEHOLDER, notADirectory } from "./foreign-files.js";
import { MANIFEST_BYTES_MAX, SUCCESS_NAME, TEMPORARY_NAME } from "./manifest.js";
import { type CheckReplaced, newJobTag, type Output, type PartFile } from "./output.js";
import type { OutputJobOptions } from "./output-job.js";
import { hiddenSibling, isOutputName, jobDirectory } from "./output-names.js";
import { fencedName } from "./owner.js";
import { moveParts, OPERATIONS_MAX, outputStep, subdirectoriesOf } from "./part-files.js";
import { removeTree } from "./remove-tree.js";
import { discardStaging, NEW_NAME, OLD_NAME, recoverTarget, renameIfPresent, WORK_NAME } from "./staging.js";
import { checkBeforeRemoving, type KeepingMode, keepsFiles, planTableChange, removesFiles } from "./table-change.js";
import type { WaitTools } from "./wait.js";

interface ReplaceJobOptions extends OutputJobOptions, WaitTools {
  readonly mode: "overwrite" | KeepingMode;
}

export class ReplaceJob implements Output {
  readonly directory: string;
  readonly #options: ReplaceJobOptions;
  readonly #staging: string;
  readonly #work: string;
  readonly #createdParents: string[] = [];

  constructor(options: ReplaceJobOptions) {
    this.#options = options;
    this.#staging = hiddenSibling(options.target, options.owner);
    this.#work = join(this.#staging, WORK_NAME);
    this.directory = join(this.#work, keepsFiles(options.mode) ? appendDirectoryName(newJobTag()) : "tasks");
  }

  begin(): Promise<void> {
    const { target, store, mode } = this.#options;
    return outputStep(target, async () => {
      try {
        await recoverTarget(target, this.#options);
        await rejectLoggedTarget(target, store, removesFiles(mode));
        await checkBeforeRemoving(mode, this.#existingFiles());
        await this.#existingNames();
        await createDirectories(dirname(target), store, this.#createdParents);
        await store.mkdir(this.#staging);
        await store.mkdir(this.#work);
        // The staged rows are as private as the target's, and inherit its group and its default access control list.
        await this.#protect(this.#work, []);
        await store.mkdir(this.directory);
      } catch (error) {
        await this.abort();
        throw error;
      }
    });
  }

  async commit(files: readonly PartFile[], check?: CheckReplaced): Promise<{ readonly leftover: unknown }> {
    const { target, store } = this.#options;
    await outputStep(target, () => this.#publish(files, check));
    try {
      await store.syncDirectory(dirname(target));
      await store.removeDirectory(join(this.#staging, EXCLUSIVE_LOCK));
      await removeTree(this.#staging, store);
      return { leftover: undefined };
    } catch (leftover) {
      return { leftover };
    }
  }

  abort(): Promise<void> {
    const { target, store } = this.#options;
    return outputStep(target, async () => {
      await discardStaging(this.#staging, target, store);
      await removeDirectories(this.#createdParents, store);
    });
  }

  async #publish(files: readonly PartFile[], check: CheckReplaced | undefined): Promise<void> {
    const { target, store, mode } = this.#options;
    const next = join(this.#work, NEW_NAME);
    await store.mkdir(next);
    await moveParts(files, this.directory, next, store, target);
    await acquireLock(target, EXCLUSIVE_LOCK, this.#options);
    const names = await this.#existingNames();
    const { removed, success } = await planTableChange(mode, files, { ...this.#existingFiles(), check });
    await store.createExclusive(join(next, SUCCESS_NAME), success);
    await store.syncFile(join(next, SUCCESS_NAME));
    const skipped = new Set([SUCCESS_NAME, ...removed].map((name) => resolve(target, name)));
    const kept = await this.#linkEntries(
      target,
      keepsFiles(mode) ? names : names.filter((name) => name === GIT_PLACEHOLDER),
      next,
      skipped,
    );
    await this.#protect(next, [...new Set([...kept, ...subdirectoriesOf(files)])]);
    await store.syncDirectory(this.#work);
    await store.syncDirectory(this.#staging);
    await store.syncDirectory(dirname(target));
    const moveAway = (await store.occupied(target)) ? [[target, join(this.#work, OLD_NAME)] as const] : [];
    await this.#options.confirmLocks?.();
    await store.renameInSequence([...moveAway, [next, target]]);
  }

  /** Gives a directory, and those of its subdirectories that the target has too, the permissions that they have there. */
  async #protect(directory: string, subdirectories: readonly string[]): Promise<void> {
    const { target, store } = this.#options;
    if ((await store.stat(target))?.kind !== "directory") return;
    const existing: string[] = [];
    for (const name of subdirectories) {
      if ((await store.stat(join(target, name)))?.kind !== "directory") continue;
      await store.copyPermissions(join(target, name), join(directory, name));
      // Only the mode of a link's destination is copied, because an archive would have the link itself.
      if ((await store.realPath(join(target, name))) === join(await store.realPath(target), name)) existing.push(name);
    }
    // The commit repeats this for the result, and one warning is enough.
    const warn = directory === this.#work ? undefined : this.#options.warn;
    await store.copyPermissions(target, directory, warn);
    await store.copyAccessLists?.(target, directory, existing, warn);
  }

  #existingFiles() {
    const { target, store } = this.#options;
    const success = join(target, SUCCESS_NAME);
    return {
      target,
      list: () => this.#listDeep(),
      readSuccess: async () =>
        (await store.stat(success))?.kind === "file" ? store.read(success, MANIFEST_BYTES_MAX) : undefined,
    };
  }

  /** Lists the target at any depth. Symbolic links are not followed, because a save removes only the links. */
  async #listDeep(): Promise<string[]> {
    const { target, store } = this.#options;
    const names: string[] = [];
    if ((await store.stat(target))?.kind !== "directory") return names;
    const directories = [""];
    for (const directory of directories) {
      try {
        const real = await store.realPath(join(target, directory));
        await mapBounded(await store.list(real), OPERATIONS_MAX, async (name) => {
          const path = join(real, name);
          const isDirectory = (await store.stat(path))?.kind === "directory";
          names.push(`${directory}${name}${isDirectory ? "/" : ""}`);
          if (isDirectory && (await store.realPath(path)) === path) directories.push(`${directory}${name}/`);
        });
      } catch (error) {
        // A running save may remove its own temporary directories at any time.
        if (errorCode(error) !== "ENOENT") throw error;
      }
    }
    return names;
  }

  /** Lists the target, without what a crashed save left in it. Rejects if a running save is creating the target. */
  async #existingNames(): Promise<readonly string[]> {
    const { target, store } = this.#options;
    const kind = (await store.stat(target))?.kind;
    if (kind === undefined) return [];
    if (kind !== "directory") throw notADirectory(target);
    const names = await store.list(target);
    if (!names.includes(TEMPORARY_NAME)) return names;
    const isComplete = names.includes(SUCCESS_NAME);
    if (isComplete) return names.filter((name) => name !== TEMPORARY_NAME);
    const dead = await deadOwner(target, this.#options);
    if (dead === undefined || dead === "none") return names;
    // An owner that was only paused may go on, and even commit, until it is fenced.
    const isFenced = await renameIfPresent(jobDirectory(target, dead), jobDirectory(target, fencedName(dead)), store);
    if (!isFenced || (await store.occupied(join(target, SUCCESS_NAME)))) return this.#existingNames();
    return names.filter((name) => !isOutputName(name));
  }

  /**
   * Links the named entries of a directory into another, recursively, and syncs the directories that it changes. Returns
   * the relative paths of the subdirectories.
   */
  async #linkEntries(
    from: string,
    names: readonly string[],
    to: string,
    skipped: ReadonlySet<string>,
  ): Promise<string[]> {
    const { store, target } = this.#options;
    const kept = names.filter((name) => !skipped.has(join(from, name)));
    const directories: string[] = [];
    await mapBounded(kept, OPERATIONS_MAX, (name) =>
      store.linkOrCopy(join(from, name), join(to, name)).catch((error: unknown) => {
        if (errorCode(error) !== "EISDIR") throw error;
        directories.push(name);
      }),
    );
    await requireExactNames(
      directories.map((name) => join(to, name)),
      target,
      store,
    );
    const nested: string[] = [];
    for (const name of directories) {
      const source = join(from, name);
      const copy = join(to, name);
      if (!(await store.occupied(copy))) await store.mkdir(copy);
      for (const inner of await this.#linkEntries(source, await store.list(source), copy, skipped))
        nested.push(`${name}/${inner}`);
    }
    await store.syncDirectory(to);
    return [...directories, ...nested];
  }
}
