/**
 * An in-memory file store that simulates power loss, for crash-safety tests. Each operation is journaled, and becomes
 * durable when the directory (for entries) or file (for bytes) that it touched is synced. `crash` returns the state of the
 * store after a reboot.
 *
 * This is stricter than real file systems, which preserve the order of renames: here each unsynced entry survives or is
 * lost independently.
 */

import { basename, dirname, sep } from "node:path";
import { assert } from "@volley/engine/lib/assert.js";
import { type FileStat, type FileStore, fileError } from "@volley/storage/local/file-store.js";

interface FileNode {
  bytes: Uint8Array;
  /** The contents that survive a crash. */
  durable: Uint8Array;
}

interface DirectoryNode {
  readonly entries: Map<string, Node>;
  /** The entries as last synced. */
  durable: ReadonlyMap<string, Node>;
}

type Node = FileNode | DirectoryNode;

/** An atomic change to directory entries. A rename removes a name from one directory and adds it to another. */
interface Change {
  readonly edits: readonly {
    readonly directory: DirectoryNode;
    readonly name: string;
    readonly node: Node | undefined;
  }[];
}

/**
 * With "kept", everything survives (the process was killed but the machine kept running). With "lost", only synced
 * changes survive. With "torn", each unsynced change may also survive, as may a prefix of a file's unsynced bytes.
 */
export type CrashModel = "kept" | "lost" | "torn";

/** Thrown by the operation at which the simulated crash occurs, and by every later one. */
export class SimulatedCrash extends Error {}

const isDirectory = (node: Node): node is DirectoryNode => "entries" in node;

export class CrashFileStore implements FileStore {
  readonly #root: DirectoryNode;
  /** Changes of entries not synced yet, oldest first. */
  #journal: Change[] = [];
  /** The number of mutating operations performed so far. */
  operations = 0;
  /** Simulates a crash before the operation with this zero-based index. */
  stopAt = Number.POSITIVE_INFINITY;
  /** Rejects the operation of this number with this code, once. */
  failAt: { readonly operation: number; readonly code: string } | undefined;

  constructor(root: DirectoryNode = newDirectory()) {
    this.#root = root;
  }

  /** Returns a new store with the state after the crash. `random` returns numbers in [0, 1). */
  crash(model: CrashModel, random: () => number): CrashFileStore {
    if (model === "kept")
      return new CrashFileStore(
        copyDirectory(
          this.#root,
          (file) => file.bytes,
          (directory) => directory.entries,
        ),
      );
    const survivors = model === "lost" ? [] : this.#journal.filter(() => random() < 0.5);
    const edited = new Map<DirectoryNode, Map<string, Node>>();
    for (const { edits } of survivors) {
      for (const { directory, name, node } of edits) {
        const entries = edited.get(directory) ?? new Map(directory.durable);
        edited.set(directory, entries);
        if (node === undefined) entries.delete(name);
        else entries.set(name, node);
      }
    }
    const bytesOf = (file: FileNode): Uint8Array => {
      if (model === "lost" || file.durable === file.bytes) return file.durable;
      return file.bytes.slice(0, Math.floor(random() * (file.bytes.byteLength + 1)));
    };
    return new CrashFileStore(
      copyDirectory(this.#root, bytesOf, (directory) => edited.get(directory) ?? directory.durable),
    );
  }

  /** All paths and their bytes as text; directories end in a slash. */
  dump(): Record<string, string> {
    const found: Record<string, string> = {};
    const visit = (directory: DirectoryNode, path: string): void => {
      for (const [name, node] of [...directory.entries].sort(([a], [b]) => (a < b ? -1 : 1))) {
        if (isDirectory(node)) {
          found[`${path}/${name}/`] = "";
          visit(node, `${path}/${name}`);
        } else found[`${path}/${name}`] = Buffer.from(node.bytes).toString("utf8");
      }
    };
    visit(this.#root, "");
    return found;
  }

  stat = async (path: string): Promise<FileStat | undefined> => {
    this.#throwIfCrashed();
    const node = this.#find(path);
    if (node === undefined) return undefined;
    return isDirectory(node) ? { kind: "directory", size: 0 } : { kind: "file", size: node.bytes.byteLength };
  };

  occupied = async (path: string): Promise<boolean> => (await this.stat(path)) !== undefined;

  /** This store has no links. */
  realPath = async (path: string): Promise<string> => path;

  checkReadable = async (path: string): Promise<void> => {
    if ((await this.stat(path)) === undefined) throw fileError("ENOENT", "access", path);
  };

  list = async (path: string): Promise<readonly string[]> => {
    this.#throwIfCrashed();
    return [...this.#directory(path, "scandir").entries.keys()];
  };

  read = async (path: string, bytesMax: number): Promise<Uint8Array> => {
    this.#throwIfCrashed();
    const bytes = this.#file(path, "read").bytes;
    if (bytes.byteLength > bytesMax) throw fileError("EFBIG", "read", path);
    return bytes;
  };

  createExclusive = async (path: string, bytes: Uint8Array): Promise<void> => {
    this.#begin("open", path);
    const directory = this.#directory(dirname(path), "open");
    if (directory.entries.has(basename(path))) throw fileError("EEXIST", "open", path);
    this.#change({ edits: [{ directory, name: basename(path), node: { bytes, durable: new Uint8Array(0) } }] });
  };

  mkdir = async (path: string): Promise<void> => {
    this.#begin("mkdir", path);
    const directory = this.#directory(dirname(path), "mkdir");
    if (directory.entries.has(basename(path))) throw fileError("EEXIST", "mkdir", path);
    this.#change({ edits: [{ directory, name: basename(path), node: newDirectory() }] });
  };

  rename = async (from: string, to: string): Promise<void> => {
    this.#begin("rename", from);
    const node = this.#find(from);
    if (node === undefined) throw fileError("ENOENT", "rename", from);
    const target = this.#find(to);
    if (target !== undefined && isDirectory(node) !== isDirectory(target))
      throw fileError(isDirectory(node) ? "ENOTDIR" : "EISDIR", "rename", to);
    if (target !== undefined && isDirectory(target) && target.entries.size > 0)
      throw fileError("ENOTEMPTY", "rename", to);
    this.#change({
      edits: [
        { directory: this.#directory(dirname(from), "rename"), name: basename(from), node: undefined },
        { directory: this.#directory(dirname(to), "rename"), name: basename(to), node },
      ],
    });
  };

  renameInSequence = async (renames: readonly (readonly [string, string])[]): Promise<void> => {
    for (const [from, to] of renames) await this.rename(from, to);
  };

  link = async (from: string, to: string): Promise<void> => {
    this.#begin("link", from);
    const node = this.#file(from, "link");
    if (this.#find(to) !== undefined) throw fileError("EEXIST", "link", to);
    this.#change({ edits: [{ directory: this.#directory(dirname(to), "link"), name: basename(to), node }] });
  };

  linkOrCopy = this.link;

  /** This store has no permissions. */
  copyPermissions = async (): Promise<void> => {};

  removeFile = async (path: string): Promise<void> => {
    this.#begin("unlink", path);
    this.#file(path, "unlink");
    this.#change({
      edits: [{ directory: this.#directory(dirname(path), "unlink"), name: basename(path), node: undefined }],
    });
  };

  removeDirectory = async (path: string): Promise<void> => {
    this.#begin("rmdir", path);
    if (this.#directory(path, "rmdir").entries.size > 0) throw fileError("ENOTEMPTY", "rmdir", path);
    this.#change({
      edits: [{ directory: this.#directory(dirname(path), "rmdir"), name: basename(path), node: undefined }],
    });
  };

  syncFile = async (path: string): Promise<void> => {
    this.#begin("fsync", path);
    const file = this.#file(path, "fsync");
    file.durable = file.bytes;
  };

  syncDirectory = async (path: string): Promise<void> => {
    this.#begin("fsync", path);
    const directory = this.#directory(path, "fsync");
    const synced: Change[] = [];
    const rest: Change[] = [];
    for (const change of this.#journal)
      (change.edits.some((edit) => edit.directory === directory) ? synced : rest).push(change);
    this.#journal = rest;
    // Syncing either directory of a rename makes both sides durable.
    for (const { edits } of synced) {
      for (const edit of edits) applyDurable(edit.directory, edit.name, edit.node);
    }
  };

  #begin(operation: string, path: string): void {
    this.#throwIfCrashed();
    const number = this.operations++;
    if (this.failAt?.operation === number) throw fileError(this.failAt.code, operation, path);
  }

  #throwIfCrashed(): void {
    if (this.operations >= this.stopAt) throw new SimulatedCrash("simulated crash");
  }

  #change(change: Change): void {
    this.#journal.push(change);
    for (const { directory, name, node } of change.edits) {
      if (node === undefined) directory.entries.delete(name);
      else directory.entries.set(name, node);
    }
  }

  #find(path: string): Node | undefined {
    assert(path.startsWith(sep), "paths are absolute");
    let node: Node | undefined = this.#root;
    for (const name of path.split(sep).filter((each) => each !== "")) {
      if (node === undefined || !isDirectory(node)) return undefined;
      node = node.entries.get(name);
    }
    return node;
  }

  #directory(path: string, operation: string): DirectoryNode {
    const node = this.#find(path);
    if (node === undefined) throw fileError("ENOENT", operation, path);
    if (!isDirectory(node)) throw fileError("ENOTDIR", operation, path);
    return node;
  }

  #file(path: string, operation: string): FileNode {
    const node = this.#find(path);
    if (node === undefined) throw fileError("ENOENT", operation, path);
    if (isDirectory(node)) throw fileError("EISDIR", operation, path);
    return node;
  }
}

function newDirectory(): DirectoryNode {
  return { entries: new Map(), durable: new Map() };
}

function applyDurable(directory: DirectoryNode, name: string, node: Node | undefined): void {
  const durable = new Map(directory.durable);
  if (node === undefined) durable.delete(name);
  else durable.set(name, node);
  directory.durable = durable;
}

/**
 * Returns a deep copy in which everything is durable. A node with two entries would be copied twice, but atomic renames
 * rule that out.
 */
function copyDirectory(
  directory: DirectoryNode,
  bytesOf: (file: FileNode) => Uint8Array,
  entriesOf: (directory: DirectoryNode) => ReadonlyMap<string, Node>,
): DirectoryNode {
  const entries = new Map<string, Node>();
  for (const [name, node] of entriesOf(directory)) {
    if (isDirectory(node)) entries.set(name, copyDirectory(node, bytesOf, entriesOf));
    else {
      const bytes = bytesOf(node);
      entries.set(name, { bytes, durable: bytes });
    }
  }
  return { entries, durable: new Map(entries) };
}
