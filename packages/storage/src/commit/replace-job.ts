/**
 * An overwrite of, or an append to, a local directory. The directory's next state is built next to it and swapped in by two
 * renames (see staging.ts), so that no reader, Volley or other, sees a mixture of the two states. The next state has
 * hard links to the existing files that stay.
 */

import { basename, dirname, join } from "node:path";
import { appendDirectoryName } from "@volley/engine/runtime/output-name.js";
import { mapBounded } from "../bounded-concurrency.js";
import { errorCode } from "../file-store.js";
import { isPartitionDirectory } from "../listing/partition-directories.js";
import { rejectLoggedTarget } from "../listing/table-logs.js";
import { deadOwner, outputExists, removeDirectories } from "./claim-target.js";
import { acquireLock, EXCLUSIVE_LOCK } from "./commit-lock.js";
import { createDirectories } from "./create-directories.js";
import { encodeManifest, MANIFEST_BYTES_MAX, SUCCESS_NAME, TEMPORARY_NAME } from "./manifest.js";
import { newJobTag, type Output, type PartFile } from "./output.js";
import type { OutputJobOptions } from "./output-job.js";
import { hiddenSibling, isOutputName } from "./output-names.js";
import { moveParts, OPERATIONS_MAX, outputStep } from "./part-files.js";
import { removeTree } from "./remove-tree.js";
import { discardStaging, NEW_NAME, OLD_NAME, recoverTarget } from "./staging.js";
import { type KeepingMode, keepsFiles, planTableChange, type TableChange } from "./table-change.js";

interface ReplaceJobOptions extends OutputJobOptions {
  readonly mode: "overwrite" | KeepingMode;
  /** Throws if the save should stop waiting for another save. */
  readonly checkCancelled: () => void;
}

export class ReplaceJob implements Output {
  readonly directory: string;
  readonly #options: ReplaceJobOptions;
  readonly #staging: string;
  readonly #createdParents: string[] = [];

  constructor(options: ReplaceJobOptions) {
    this.#options = options;
    this.#staging = hiddenSibling(options.target, options.owner);
    this.directory = join(this.#staging, keepsFiles(options.mode) ? appendDirectoryName(newJobTag()) : "tasks");
  }

  begin(): Promise<void> {
    const { target, store } = this.#options;
    return outputStep(target, async () => {
      try {
        await recoverTarget(target, this.#options);
        await rejectLoggedTarget(target, store);
        await this.#existingNames();
        await createDirectories(dirname(target), store, this.#createdParents);
        await store.mkdir(this.#staging);
        await store.mkdir(this.directory);
      } catch (error) {
        await this.abort();
        throw error;
      }
    });
  }

  async commit(files: readonly PartFile[]): Promise<{ readonly leftover: unknown }> {
    const { target, store } = this.#options;
    await outputStep(target, () => this.#publish(files));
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

  async #publish(files: readonly PartFile[]): Promise<void> {
    const { target, store, mode } = this.#options;
    const next = join(this.#staging, NEW_NAME);
    await store.mkdir(next);
    await moveParts(files, this.directory, next, store);
    await acquireLock(target, EXCLUSIVE_LOCK, this.#options);
    const names = await this.#existingNames();
    const { replaced, manifests } = await this.#planChange(files, names);
    const skipped = new Set([...replaced].map((directory) => join(target, directory)));
    for (const [directory, manifest] of manifests) {
      await store.createExclusive(join(next, directory, SUCCESS_NAME), manifest);
      await store.syncFile(join(next, directory, SUCCESS_NAME));
      skipped.add(join(target, directory, SUCCESS_NAME));
    }
    await this.#linkEntries(target, keepsFiles(mode) ? names : [], next, skipped);
    if ((await store.stat(target))?.kind === "directory") await store.copyPermissions(target, next);
    await store.syncDirectory(this.#staging);
    await store.syncDirectory(dirname(target));
    const moveAway = (await store.occupied(target)) ? [[target, join(this.#staging, OLD_NAME)] as const] : [];
    await store.renameInSequence([...moveAway, [next, target]]);
  }

  async #planChange(files: readonly PartFile[], entries: readonly string[]): Promise<TableChange> {
    const { target, store, mode } = this.#options;
    if (!keepsFiles(mode)) return { replaced: new Set(), manifests: new Map([["", encodeManifest(files)]]) };
    const names = [...entries];
    for (let at = 0; at < names.length; at++) {
      const name = names[at]!;
      if (!isPartitionDirectory(basename(name)) || (await store.stat(join(target, name)))?.kind !== "directory")
        continue;
      names[at] = `${name}/`;
      for (const child of await store.list(join(target, name))) names.push(`${name}/${child}`);
    }
    const read = (name: string) => store.read(join(target, name), MANIFEST_BYTES_MAX);
    return planTableChange(mode, files, { target, names, read });
  }

  /** Lists the target, without what a crashed save left in it. Rejects if a running save is creating the target. */
  async #existingNames(): Promise<readonly string[]> {
    const { target, store, mode } = this.#options;
    const kind = (await store.stat(target))?.kind;
    if (kind === undefined || (kind === "file" && mode === "overwrite")) return [];
    if (kind !== "directory") throw outputExists(target, "it is not a directory");
    const names = await store.list(target);
    if (!names.includes(TEMPORARY_NAME)) return names;
    const isComplete = names.includes(SUCCESS_NAME);
    if (isComplete) return names.filter((name) => name !== TEMPORARY_NAME);
    const dead = await deadOwner(target, this.#options);
    return dead === undefined || dead === "none" ? names : names.filter((name) => !isOutputName(name));
  }

  /** Links the named entries of a directory into another, recursively, and syncs the directories that it changes. */
  async #linkEntries(from: string, names: readonly string[], to: string, skipped: ReadonlySet<string>): Promise<void> {
    const { store } = this.#options;
    const kept = names.filter((name) => !skipped.has(join(from, name)));
    const directories: string[] = [];
    await mapBounded(kept, OPERATIONS_MAX, (name) =>
      store.linkOrCopy(join(from, name), join(to, name)).catch((error: unknown) => {
        if (errorCode(error) !== "EISDIR") throw error;
        directories.push(name);
      }),
    );
    for (const name of directories) {
      const [source, copy] = [join(from, name), join(to, name)];
      if (!(await store.occupied(copy))) await store.mkdir(copy);
      await this.#linkEntries(source, await store.list(source), copy, skipped);
      await store.copyPermissions(source, copy);
    }
    await store.syncDirectory(to);
  }
}
