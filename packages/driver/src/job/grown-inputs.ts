/**
 * Lets a pruned shuffle be written again after its log has grown. When the shuffle is first written, this notes the hashes of
 * its input files. If one has grown by a later action, its splits get the version of the listed prefix, as those of a stream
 * have. Tasks then read the same lines again, and still fail if the hash of those differs.
 */

import { stat } from "node:fs/promises";
import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { factsOf } from "@volley/engine/compiler/operator-registry.js";
import { systemPath } from "@volley/engine/lib/files/file-names.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import { isPlainObject, isReference } from "@volley/engine/lib/values/plain-object.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import type { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import { hashContents } from "@volley/storage/local/contents-hash.js";
import { localVersion } from "@volley/storage/local/local-file-store.js";
import type { SourceStore } from "../sources/source-store.js";
import type { MetadataStore } from "../stored/metadata-store.js";

/** Each hash reads up to 256 KiB. A log that is still being written is among the newest files. */
const HASHED_FILES_MAX = 32;
/** A reader's description of a partition has its files at most this deep. */
const SPLIT_DEPTH_MAX = 5;
const LOCAL_VERSION = /^(\d+)-([\d.]+)$/;

interface GrownInputsParts {
  readonly metadata: MetadataStore;
  readonly sources: SourceStore;
  readonly fileSystem: Pick<DriverFileSystem, "prefixOf">;
}

interface ListedFile {
  readonly path: string;
  readonly version: string;
  readonly size: number;
  readonly modifiedMs: number;
  /** The objects that describe it in the splits of its source. */
  readonly descriptions: object[];
  hash?: string | undefined;
}

export class GrownInputs {
  /** Whether any file has been noted, so that `follow` may have work. */
  hasFiles = false;
  readonly #parts: GrownInputsParts;
  readonly #sourceToFiles = new WeakMap<RddNode, Set<ListedFile>>();

  constructor(parts: GrownInputsParts) {
    this.#parts = parts;
  }

  /** Hashes the newest local files of a job that writes a pruned shuffle. */
  async note(root: RddNode): Promise<void> {
    const { metadata } = this.#parts;
    for (const source of sourcesOf(root)) {
      if (this.#sourceToFiles.has(source) || !metadata.hasPreparedValue(source)) continue;
      const files = filesIn(metadata.prepared(source)).sort((a, b) => b.modifiedMs - a.modifiedMs);
      const newest = new Set(files.slice(0, HASHED_FILES_MAX));
      this.#sourceToFiles.set(source, newest);
      this.hasFiles ||= newest.size > 0;
      const hashFile = async (file: ListedFile) => {
        // A file that cannot be read gets no hash. The task that reads it reports the error.
        const hashed = await hashContents(file).catch(() => undefined);
        const found = await statOf(file);
        if (found !== undefined && localVersion(found) === file.version) file.hash = hashed;
      };
      await Promise.all([...newest].map(hashFile));
    }
  }

  /** Limits the splits of the noted files that have grown to what was listed. Call it before a job is planned. */
  async follow(root: RddNode): Promise<void> {
    const { sources, fileSystem } = this.#parts;
    for (const source of sourcesOf(root)) {
      const files = this.#sourceToFiles.get(source) ?? new Set();
      let hasChanged = false;
      for (const file of files) {
        if (file.hash === undefined || ((await statOf(file))?.size ?? 0) <= file.size) continue;
        const { version, signature } = fileSystem.prefixOf(file, file.size, file.hash);
        for (const description of file.descriptions)
          Object.assign(description, { version }, signature && { signature });
        files.delete(file);
        hasChanged = true;
      }
      if (hasChanged) await sources.serveAgain(source.id);
    }
  }
}

function statOf({ path }: ListedFile) {
  // A missing file has not grown. The task that needs it reports the error.
  return stat(systemPath(path)).catch(() => undefined);
}

function sourcesOf(root: RddNode): RddNode[] {
  const nodes = parentsFirst([root], (node) => node.inputs);
  return nodes.filter((node) => node.inputs.length === 0 && factsOf(node).isRepeatable === true);
}

/** Finds the uncompressed local files in the splits of a source. */
function filesIn(splits: unknown): ListedFile[] {
  const keyToFile = new Map<string, ListedFile>();
  const visit = (value: unknown, depth: number): void => {
    if (!isReference(value) || !(Array.isArray(value) || isPlainObject(value)) || depth > SPLIT_DEPTH_MAX) return;
    const { path, version, codec } = value as Partial<InputFile>;
    if (typeof path !== "string" || typeof version !== "string") {
      for (const member of Object.values(value)) visit(member, depth + 1);
      return;
    }
    const [, size, modifiedMs] = LOCAL_VERSION.exec(version) ?? [];
    if (size === undefined || codec !== undefined || isRemote(path)) return;
    const file = { path, version, size: Number(size), modifiedMs: Number(modifiedMs), descriptions: [] };
    keyToFile.getOrInsert(`${version} ${path}`, file).descriptions.push(value);
  };
  visit(splits, 0);
  return [...keyToFile.values()];
}
