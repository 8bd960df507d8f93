/** The `ObjectStore` for the local file system. */

import { type FileHandle, lstat, open } from "node:fs/promises";
import { systemPath } from "@volley/engine/lib/files/file-names.js";
import type { StoredObject } from "@volley/engine/rdd/file-system.js";
import { LOOKUPS_MAX, mapBounded } from "../bounded-concurrency.js";
import { createDirectories } from "../commit/create-directories.js";
import { fileChanged, inputError, outputError } from "../file-errors.js";
import type { ObjectStore } from "../object-store.js";
import { dirname } from "../paths.js";
import { lockDirectory } from "./directory-lock.js";
import { fileObjects, unlessMissing } from "./file-objects.js";
import { removeDrafts } from "./leftovers.js";
import { localFileStore } from "./local-file-store.js";
import { hasVersion, parseVersion } from "./versions.js";

/** Node rejects single reads of 2 GiB or more. */
const READ_BYTES_MAX = 1 << 30;
const CHUNK_BYTES = 1 << 20;

const objects = fileObjects(localFileStore);

export const localStore: ObjectStore = {
  ...objects,
  write: (path, bytes) => removeDrafts(dirname(path)).then(() => objects.write(path, bytes)),
  create: (path, bytes) => removeDrafts(dirname(path)).then(() => objects.create(path, bytes)),
  async readRange({ path, version }, start, length) {
    try {
      return await readVersion(path, version, start, length);
    } catch (cause) {
      throw inputError(path, cause);
    }
  },
  async *stream({ file: { path, version }, start }) {
    const { end } = parseVersion(version);
    if (start >= end) return;
    let file: FileHandle | undefined;
    try {
      file = await open(systemPath(path), "r");
      const chunks = file.createReadStream({ start, end: end - 1, highWaterMark: CHUNK_BYTES, autoClose: false });
      for await (const chunk of chunks) {
        await checkVersion(file, path, version);
        yield chunk as Buffer;
      }
      await checkVersion(file, path, version);
    } catch (cause) {
      throw inputError(path, cause);
    } finally {
      await file?.close();
    }
  },
  async listDeep(directory) {
    const listed: StoredObject[] = [];
    const prefixes = [""];
    for (const prefix of prefixes) {
      const parent = `${directory}/${prefix}`;
      const names = (await unlessMissing(parent, localFileStore.list(parent))) ?? [];
      await mapBounded(names, LOOKUPS_MAX, async (name) => {
        const found = await unlessMissing(parent + name, lstat(systemPath(parent + name)));
        if (found === undefined) return;
        if (found.isDirectory()) prefixes.push(`${prefix}${name}/`);
        else listed.push({ name: prefix + name, size: found.size, modifiedMs: found.mtimeMs, isLink: !found.isFile() });
      });
    }
    return listed;
  },
  async lock(directory) {
    try {
      await createDirectories(directory, localFileStore);
      return await lockDirectory(directory);
    } catch (cause) {
      throw outputError(directory, cause);
    }
  },
};

async function readVersion(path: string, version: string | undefined, start: number, length: number) {
  const file = await open(systemPath(path), "r");
  try {
    const bytes = new Uint8Array(length);
    for (let filled = 0; filled < length;) {
      const { bytesRead } = await file.read(bytes, filled, Math.min(length - filled, READ_BYTES_MAX), start + filled);
      if (bytesRead === 0) throw fileChanged(path);
      filled += bytesRead;
    }
    await checkVersion(file, path, version);
    return bytes;
  } finally {
    await file.close();
  }
}

async function checkVersion(file: FileHandle, path: string, version: string | undefined): Promise<void> {
  if (version !== undefined && !hasVersion(file.fd, await file.stat(), version)) throw fileChanged(path);
}
