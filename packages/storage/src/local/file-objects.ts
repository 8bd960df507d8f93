/** Small objects on a file system, such as the log entries of a checkpoint. Writes are atomic and durable. */

import { createHash, randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { LOOKUPS_MAX, mapBounded } from "../bounded-concurrency.js";
import { createDirectories } from "../commit/create-directories.js";
import { newOwnerName } from "../commit/owner.js";
import { removeTree } from "../commit/remove-tree.js";
import { renameIfPresent } from "../commit/staging.js";
import { inputError, outputError } from "../file-errors.js";
import type { FileReader, ObjectStore } from "../object-store.js";
import { basename, dirname, join } from "../paths.js";
import { errorCode, type FileStore } from "./file-store.js";

export const DRAFT_PREFIX = ".volley-draft-";
/** Writers that have fenced each other try again after a random part of this time. */
const CREATE_RETRY_MS = 100;

/** Returns the operations of an `ObjectStore` on whole objects, implemented with those of a file system. */
export function fileObjects(store: FileStore): Required<Omit<ObjectStore, keyof FileReader | "lock" | "listDeep">> {
  /** Writes a draft and gives it its final name with `move`, which returns false if the name is taken. */
  function publish(path: string, bytes: Uint8Array, move: (draft: string) => Promise<boolean>): Promise<boolean> {
    return writing(path, async () => {
      const directory = dirname(path);
      const draft = join(directory, DRAFT_PREFIX + newOwnerName());
      await createDirectories(directory, store);
      let isPublished: boolean;
      try {
        await store.createExclusive(draft, bytes);
        await store.syncFile(draft);
        isPublished = await move(draft);
      } finally {
        await removeTree(draft, store);
      }
      await store.syncDirectory(directory);
      return isPublished;
    });
  }

  return {
    read: (path) => unlessMissing(path, store.read(path, Number.POSITIVE_INFINITY)),
    async write(path, bytes) {
      await publish(path, bytes, async (draft) => {
        await store.rename(draft, path);
        return true;
      });
    },
    create: (path, bytes) =>
      publish(path, bytes, async (draft) => {
        try {
          // Unlike a rename, a link fails if its name is taken.
          await store.link(draft, path);
          return true;
        } catch (error) {
          if (errorCode(error) === "EEXIST") return false;
          if (errorCode(error) === "ENOTSUP") return createWithoutLink(path, bytes, store);
          throw error;
        }
      }),
    async list(directory, after = "") {
      const names = (await unlessMissing(directory, store.list(directory))) ?? [];
      return names.filter((name) => name > after && !name.startsWith(DRAFT_PREFIX)).sort();
    },
    remove: (path) => writing(path, () => removeTree(path, store)),
    async removeObjects(paths) {
      await mapBounded(paths, LOOKUPS_MAX, (path) =>
        store.removeFile(path).catch((cause: unknown) => {
          if (errorCode(cause) !== "ENOENT" && errorCode(cause) !== "ENAMETOOLONG") throw outputError(path, cause);
        }),
      );
    },
    rename: (from, to) =>
      writing(to, async () => {
        await store.rename(from, to);
        await store.syncDirectory(dirname(to));
      }),
  };
}

function uniquePath(directory: string, prefix: string): string {
  return join(directory, prefix + randomBytes(8).toString("hex"));
}

/**
 * Creates an object unless it exists, on a file system without hard links, such as exFAT. A writer puts its draft in a
 * directory that is named after the object, removes the directories of all other writers, checks that the object is
 * missing, and renames its draft. Of two writers, at least one sees the other's directory. The other has then either
 * renamed its draft, which the check finds, or it no longer can. There is no lock that a killed writer could leave.
 */
async function createWithoutLink(path: string, bytes: Uint8Array, store: FileStore): Promise<boolean> {
  const directory = dirname(path);
  const prefix = `${DRAFT_PREFIX}${createHash("sha256").update(basename(path)).digest("hex").slice(0, 16)}-`;
  const fence = async (other: string) => {
    // Windows deletes a file through a handle, so deleting the draft in place could delete the object that it becomes.
    const fenced = uniquePath(directory, prefix);
    if (await renameIfPresent(other, fenced, store)) await removeTree(fenced, store);
  };
  for (;;) {
    const own = uniquePath(directory, prefix);
    const draft = join(own, "object");
    await store.mkdir(own);
    try {
      await store.createExclusive(draft, bytes);
      await store.syncFile(draft);
      const others = (await store.list(directory)).filter((name) => name.startsWith(prefix) && name !== basename(own));
      for (const name of others) await fence(join(directory, name));
      if (await store.occupied(path)) return false;
      // Only a writer that had no rival goes on, because a third one may still be removing a rival's draft.
      if (others.length === 0 && (await renameIfPresent(draft, path, store))) return true;
    } catch (error) {
      // This writer has been fenced.
      if (errorCode(error) !== "ENOENT") throw error;
    } finally {
      await removeTree(own, store);
    }
    await delay(Math.random() * CREATE_RETRY_MS);
  }
}

async function writing<T>(path: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (cause) {
    throw outputError(path, cause);
  }
}

export async function unlessMissing<T>(path: string, reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (cause) {
    if (errorCode(cause) === "ENOENT") return undefined;
    throw inputError(path, cause);
  }
}
