/** Small objects on a file system, such as the log entries of a checkpoint. Writes are atomic and durable. */

import { randomBytes } from "node:crypto";
import { dirname, join } from "node:path";
import { LOOKUPS_MAX, mapBounded } from "./bounded-concurrency.js";
import { createDirectories } from "./commit/create-directories.js";
import { removeTree } from "./commit/remove-tree.js";
import { inputError, outputError } from "./file-errors.js";
import { errorCode, type FileStore } from "./file-store.js";
import type { FileReader, ObjectStore } from "./object-store.js";

const DRAFT_PREFIX = ".volley-draft-";

/** Returns the operations of an `ObjectStore` on whole objects, implemented with those of a file system. */
export function fileObjects(store: FileStore): Required<Omit<ObjectStore, keyof FileReader | "lock" | "listDeep">> {
  /** Writes a draft and gives it its final name with `move`, which returns false if the name is taken. */
  function publish(path: string, bytes: Uint8Array, move: (draft: string) => Promise<boolean>): Promise<boolean> {
    return writing(path, async () => {
      const directory = dirname(path);
      const draft = join(directory, DRAFT_PREFIX + randomBytes(8).toString("hex"));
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
          throw error;
        }
      }),
    async list(directory) {
      const names = (await unlessMissing(directory, store.list(directory))) ?? [];
      return names.filter((name) => !name.startsWith(DRAFT_PREFIX)).sort();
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
