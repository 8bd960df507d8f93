/** Copies packages, modules and added files from the driver, for all slots of an executor on a cluster host. */

import { createHash } from "node:crypto";
import {
  createReadStream,
  createWriteStream,
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  rmSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { fileURLToPath } from "node:url";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { CodeReply, CodeRequest } from "@volley/engine/wire/cluster.js";
import { localDiskError } from "../io/local-disk-error.js";
import type { FetchedCode } from "../shared/slot-messages.js";
import type { DriverClient } from "./driver-client.js";

export class CodeFetcher {
  readonly #driver: DriverClient;
  readonly #root: string;
  /** Next to the root, where other executors on this host can find it. */
  readonly #archiveDirectory: string;
  readonly #unpacked = new Set<string>();
  /** Requests run one at a time, so that no slot loads a file that is still being written. */
  #previous: Promise<unknown> = Promise.resolve();

  constructor(driver: DriverClient, root: string) {
    this.#driver = driver;
    this.#root = root;
    this.#archiveDirectory = join(dirname(root), "archives");
  }

  /** Resolves when the files are under the root. */
  fetch(request: CodeRequest): Promise<FetchedCode> {
    const fetching = this.#previous.then(async () => this.#install(await this.#driver.code(request)));
    // The caller handles a failure. It must not fail later requests.
    this.#previous = fetching.catch(() => undefined);
    return fetching.catch((cause: unknown) => {
      const isOfFileSystem = typeof (cause as NodeJS.ErrnoException).syscall === "string";
      if (isOfFileSystem) throw localDiskError("store the code that was copied from the driver", this.#root, cause);
      // The scheduler would interpret FETCH_FAILED as a lost map output.
      if (!VolleyError.is(cause, "FETCH_FAILED")) throw cause;
      throw new VolleyError("FILE_UNREADABLE", `cannot copy code from the driver: ${cause.message}`, { cause });
    });
  }

  /** Fetches an optional peer dependency that the main thread loads. */
  fetchPeer(specifier: string): Promise<FetchedCode> {
    return this.fetch({ from: fileURLToPath(import.meta.url).slice(this.#root.length), specifier });
  }

  async #install({ archives, links, manifests, problem, ...fetched }: CodeReply): Promise<FetchedCode> {
    if (problem !== undefined)
      throw new VolleyError("FILE_UNREADABLE", `the driver cannot send the files that this task needs: ${problem}`);
    const { createFile, createLink, unpackArchive } = await import("../io/unpack-archive.js");
    for (const { hash, replaces } of archives) {
      if (this.#unpacked.has(hash)) continue;
      await unpackArchive(await this.#obtain(hash), this.#root, replaces);
      this.#unpacked.add(hash);
    }
    for (const [path, target] of Object.entries(links)) createLink(this.#root, path, target);
    for (const [path, text] of Object.entries(manifests)) createFile(this.#root, path, text);
    return fetched;
  }

  /** Returns the path of a verified copy of an archive. It is downloaded only if this host does not have it yet. */
  async #obtain(hash: string): Promise<string> {
    mkdirSync(this.#archiveDirectory, { recursive: true });
    const path = join(this.#archiveDirectory, hash);
    rmSync(path, { force: true });
    if (this.#linkFromNeighbor(hash, path) && (await hashOf(path)) === hash) return path;
    rmSync(path, { force: true });
    await this.#driver.download(`/v1/archives/${hash}`, (body) => pipeline(body, createWriteStream(path)));
    if ((await hashOf(path)) === hash) return path;
    throw new VolleyError("BLOCK_CORRUPT", `the archive ${hash} arrived damaged`);
  }

  #linkFromNeighbor(hash: string, path: string): boolean {
    const parent = dirname(dirname(this.#archiveDirectory));
    try {
      const neighbors = readdirSync(parent).filter((name) => name.startsWith("volley-"));
      const copy = neighbors.map((name) => join(parent, name, "archives", hash)).find(isOwnFile);
      if (copy !== undefined) linkSync(copy, path);
      return copy !== undefined;
    } catch {
      // The neighbor has just exited, or the file system has no hard links. Downloading always works.
      return false;
    }
  }
}

/** Another user could change a file after it has been verified. */
function isOwnFile(path: string): boolean {
  return existsSync(path) && lstatSync(path).isFile() && lstatSync(path).uid === process.getuid?.();
}

async function hashOf(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  return hash.digest("hex");
}
