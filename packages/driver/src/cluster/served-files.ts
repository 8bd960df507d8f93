/**
 * Serves the driver's local files to executors that cannot see them. An executor can read only files that a job has
 * listed, and write only into the directory of a running save or a storage directory that the program has opened.
 *
 * A long-running application can list any number of files, so the driver does not remember them. It signs each path
 * with a key that never leaves this process, sends the signature to tasks with the path, and checks it in each request.
 */

import { createHmac, generateKeySync, timingSafeEqual } from "node:crypto";
import { constants, existsSync, realpathSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { dirname, join, resolve, sep } from "node:path";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { WarningCode } from "@volley/engine/lib/warning-codes.js";
import type { FileRequest } from "@volley/engine/wire/cluster.js";
import type { StoreId } from "@volley/engine/wire/store-settings.js";
import { storeKey } from "@volley/storage/cloud/cloud-url.js";
import { isModulePath } from "@volley/storage/commit/output-names.js";
import type { FileGrants, PathKind } from "@volley/storage/driver-file-system.js";
import { outputError } from "@volley/storage/file-errors.js";
import { localStore } from "@volley/storage/local/local-store.js";

const WARNING_BYTES = 1 << 30;
const FILE_MODE = 0o644;
const SIGNATURE_BYTES = 16;
/** Each ancestor of an object is checked, so one request with a very deep path would block the driver for seconds. */
const SEGMENTS_MAX = 128;

export class ServedFiles implements FileGrants {
  readonly #key = generateKeySync("hmac", { length: 256 });
  readonly #outputDirectories = new Set<string>();
  #servedBytes = 0;
  readonly #allowedStores = new Set<string>();

  /** The version of a directory is its real path, so the signature is void once a link has replaced the directory. */
  sign(kind: PathKind, path: string, version = kind === "directory" ? realPathOf(path) : ""): string {
    // File names that are not valid UTF-8 contain lone surrogates, which UTF-8 would encode alike.
    const digest = createHmac("sha256", this.#key).update(`${kind}:${version}\0${path}`, "utf16le").digest();
    return digest.toString("base64url", 0, SIGNATURE_BYTES);
  }

  allowStore(store: StoreId): void {
    this.#allowedStores.add(storeKey(store));
  }

  isStoreAllowed(store: StoreId): boolean {
    return this.#allowedStores.has(storeKey(store));
  }

  allowOutput(directory: string): () => void {
    this.#outputDirectories.add(directory);
    return () => this.#outputDirectories.delete(directory);
  }

  /** Returns the bytes that were read, if any. Rejects with the storage's errors, or UNAUTHORIZED for other paths. */
  async serve(
    request: FileRequest,
    bytes: Uint8Array,
    warn: (code: WarningCode, message: string) => void,
  ): Promise<Uint8Array | undefined> {
    if (!this.#allows(request)) throw new VolleyError("UNAUTHORIZED", `no running job uses ${request.path}`);
    const result = await perform(request, bytes);
    const before = this.#servedBytes;
    this.#servedBytes += bytes.byteLength + (result?.byteLength ?? 0);
    if (before < WARNING_BYTES && this.#servedBytes >= WARNING_BYTES)
      warn(
        "FILES_THROUGH_DRIVER",
        "more than 1 GiB of local files has passed through the driver, because the executors cannot see them. Use an object store such as S3, or a shared file system, so that executors read and write directly",
      );
    return result;
  }

  #allows(request: FileRequest): boolean {
    const { op, path } = request;
    if (op === "read") {
      // The version ties the permission to the listed contents. Only an empty file has none.
      const { signature, version, length } = request;
      return (version !== undefined || length === 0) && this.#verify("input", path, signature, version);
    }
    if (resolve(path) !== path || (op.startsWith("write") && isModulePath(path))) return false;
    if (op === "write" || op === "discard") return this.#outputDirectories.has(dirname(path));
    if (path.split(sep).length > SEGMENTS_MAX) return false;
    // A host that shares the directory could create a link to a file that only the driver can see. The real path then
    // has another ancestor than the one that was signed.
    let real = realPathOf(path);
    for (let directory = dirname(path); directory !== dirname(directory); directory = dirname(directory)) {
      real = dirname(real);
      if (this.#verify("directory", directory, request.signature, real)) return true;
    }
    return false;
  }

  #verify(kind: PathKind, path: string, signature = "", version?: string): boolean {
    const actual = Buffer.from(signature);
    const expected = Buffer.from(this.sign(kind, path, version));
    return actual.length === expected.length && timingSafeEqual(actual, expected);
  }
}

/** Resolves the links in the part of an absolute path that exists. */
function realPathOf(path: string): string {
  let end = 0;
  while (end < path.length) {
    const next = `${path}${sep}`.indexOf(sep, end + 1);
    if (!existsSync(path.slice(0, next))) break;
    end = next;
  }
  return join(realpathSync(path.slice(0, end) || sep), path.slice(end));
}

async function perform(request: FileRequest, bytes: Uint8Array): Promise<Uint8Array | undefined> {
  const { path } = request;
  if (request.op === "read") {
    const { version, start, length } = request;
    return localStore.readRange({ path, version, size: start + length }, start, length);
  }
  if (request.op === "readObject") return localStore.read(path);
  if (request.op === "writeObject") await localStore.write(path, bytes);
  else {
    const done = request.op === "discard" ? rm(path, { force: true }) : writeRange(request, bytes);
    await done.catch((cause: unknown) => {
      throw outputError(path, cause);
    });
  }
  return undefined;
}

async function writeRange({ path, start, isLast }: FileRequest & { op: "write" }, bytes: Uint8Array): Promise<void> {
  // Only the first range creates the file, so that a file that was removed in between cannot come back with a hole.
  const file = await open(
    path,
    constants.O_WRONLY | constants.O_NOFOLLOW | (start === 0 ? constants.O_CREAT : 0),
    FILE_MODE,
  );
  try {
    for (let at = 0; at < bytes.byteLength;)
      at += (await file.write(bytes, at, bytes.byteLength - at, start + at)).bytesWritten;
    if (isLast) await file.sync();
  } finally {
    await file.close();
  }
}
