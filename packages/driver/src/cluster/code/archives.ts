/** Packs files into tar archives in a temporary directory, and names each by its hash. */

import { createHash } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { join } from "node:path";
import {
  applicationDirectoryName,
  createApplicationDirectory,
  removeApplicationDirectory,
} from "@volley/storage/local/application-directory.js";
// The default entry is a bundle, which would hide its dependencies from our license list.
import { create, createSync } from "tar/raw";

/** Packing synchronously takes half the CPU time. This much data blocks the driver for about 0.2 s. */
const SYNCHRONOUS_BYTES_MAX = 8 << 20;

export class Archives {
  readonly #directory: string;
  readonly #hashToPath = new Map<string, string>();
  #count = 0;
  #exists = false;

  /** The temporary directory is created in `parent` when it is first needed. */
  constructor(parent: string) {
    this.#directory = join(parent, applicationDirectoryName());
  }

  /** Returns the directory, in which the driver also keeps its other temporary files. */
  directory(): string {
    if (!this.#exists) createApplicationDirectory(this.#directory);
    this.#exists = true;
    return this.#directory;
  }

  /** Packs files under their absolute paths, following links. Resolves with the archive's hash. */
  async pack(files: readonly string[]): Promise<string> {
    const path = join(this.directory(), `${this.#count++}.tgz`);
    const hash = createHash("sha256");
    const names = files.map((file) => `.${file}`);
    const options = { file: path, cwd: "/", gzip: { level: 1 }, portable: true, follow: true, strict: true };
    const bytes = files.reduce((sum, file) => sum + statSync(file).size, 0);
    if (bytes <= SYNCHRONOUS_BYTES_MAX) createSync(options, names);
    else await create(options, names);
    for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
    const digest = hash.digest("hex");
    this.#hashToPath.set(digest, path);
    return digest;
  }

  pathOf(hash: string): string | undefined {
    return this.#hashToPath.get(hash);
  }

  remove(): void {
    if (this.#exists) removeApplicationDirectory(this.#directory);
  }
}
