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
import { basename, dirname, join, relative, resolve } from "node:path";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { FileRequest } from "@volley/engine/wire/cluster.js";
import type { FileGrants, PathKind } from "@volley/storage/driver-file-system.js";
import { outputError } from "@volley/storage/file-errors.js";
import { localStore } from "@volley/storage/local-store.js";

const WARNING_BYTES = 1 << 30;
const FILE_MODE = 0o644;
const SIGNATURE_BYTES = 16;
/** The driver could load such a file, or send what it imports. */
const MODULE_NAME = /\.([cm]?[jt]sx?|node)$|^package\.json$/i;

export class ServedFiles implements FileGrants {
  readonly #key = generateKeySync("hmac", { length: 256 });
  readonly #outputDirectories = new Set<string>();
  #servedBytes = 0;
  isS3Allowed = false;

  sign(kind: PathKind, path: string, version = ""): string {
    // File names that are not valid UTF-8 contain lone surrogates, which UTF-8 would encode alike.
    const digest = createHmac("sha256", this.#key).update(`${kind}:${version}\0${path}`, "utf16le").digest();
    return digest.toString("base64url", 0, SIGNATURE_BYTES);
  }

  allowS3(): void {
    this.isS3Allowed = true;
  }

  allowOutput(directory: string): () => void {
    this.#outputDirectories.add(directory);
    return () => this.#outputDirectories.delete(directory);
  }

  /** Returns the bytes that were read, if any. Rejects with the storage's errors, or UNAUTHORIZED for other paths. */
  async serve(
    request: FileRequest,
    bytes: Uint8Array,
    warn: (message: string) => void,
  ): Promise<Uint8Array | undefined> {
    if (!this.#allows(request)) throw new VolleyError("UNAUTHORIZED", `no running job uses ${request.path}`);
    const result = await perform(request, bytes);
    const before = this.#servedBytes;
    this.#servedBytes += bytes.byteLength + (result?.byteLength ?? 0);
    if (before < WARNING_BYTES && this.#servedBytes >= WARNING_BYTES)
      warn(
        "more than 1 GiB of local files has passed through the driver, because the executors cannot see them. Use s3:// URLs or a shared file system, so that executors read and write directly",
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
    if (resolve(path) !== path || (op.startsWith("write") && MODULE_NAME.test(basename(path)))) return false;
    if (op === "write" || op === "discard") return this.#outputDirectories.has(dirname(path));
    for (let directory = dirname(path); directory !== dirname(directory); directory = dirname(directory))
      if (this.#verify("directory", directory, request.signature)) return !leavesThroughLink(path, directory);
    return false;
  }

  #verify(kind: PathKind, path: string, signature = "", version?: string): boolean {
    const [actual, expected] = [Buffer.from(signature), Buffer.from(this.sign(kind, path, version))];
    return actual.length === expected.length && timingSafeEqual(actual, expected);
  }
}

/** A host that shares the directory could create a link to a file that only the driver can see. */
function leavesThroughLink(path: string, directory: string): boolean {
  const realPath = (each: string): string =>
    existsSync(each) ? realpathSync(each) : join(realPath(dirname(each)), basename(each));
  return realPath(path) !== join(realPath(directory), relative(directory, path));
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
    for (let at = 0; at < bytes.byteLength; )
      at += (await file.write(bytes, at, bytes.byteLength - at, start + at)).bytesWritten;
    if (isLast) await file.sync();
  } finally {
    await file.close();
  }
}
