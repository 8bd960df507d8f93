/**
 * The data files of a version. Those of its checkpoint stay packed in blocks of text, and become objects only when a filter
 * has not skipped them.
 */

import { decoding } from "../read/random-access.js";
import type { FileBlock, IndexesOf } from "../table/table-snapshot.js";
import type { Action, FileAction } from "./log-actions.js";
import { currentFiles } from "./table-log.js";

/** The versions that follow a checkpoint share its unpacked actions. */
const blockToActions = new WeakMap<FileBlock, Map<number, Action>>();

export class FileList {
  readonly blocks: readonly FileBlock[];
  /** The `add` and `remove` actions that follow the blocks, in order. */
  readonly changes: readonly Action[];
  readonly #table: string;
  readonly #pathToUnpacked = new Map<string, FileAction>();
  #all: ReadonlyMap<string, FileAction> | undefined;

  constructor(table: string, actions: readonly Action[] = [], before?: FileList) {
    this.#table = table;
    this.blocks = [...(before?.blocks ?? []), ...actions.flatMap(({ block }) => block ?? [])];
    this.changes = [...(before?.changes ?? []), ...actions.filter(({ add, remove }) => add ?? remove)];
  }

  /** Returns the `add` actions by absolute path. Its cost grows with the table. */
  all(): ReadonlyMap<string, FileAction> {
    this.#all ??= this.#replay(({ partitionIndexes }) => [...partitionIndexes.keys()]);
    return this.#all;
  }

  /** Like `all`, but leaves out the packed files that are not chosen. */
  some(indexesOf: IndexesOf): ReadonlyMap<string, FileAction> {
    if (this.blocks.every((block) => indexesOf(block).length === block.partitionIndexes.length)) return this.all();
    const files = this.#replay(indexesOf);
    for (const [path, add] of files) this.#pathToUnpacked.set(path, add);
    return files;
  }

  /** It is cheap for a file that `some` has returned. */
  get(path: string): FileAction | undefined {
    return this.#pathToUnpacked.get(path) ?? this.all().get(path);
  }

  #replay(indexesOf: IndexesOf): Map<string, FileAction> {
    const chosen = this.blocks.flatMap((block) => unpack(block, indexesOf(block)));
    return decoding(this.#table, () => currentFiles(this.#table, chosen.concat(this.changes)));
  }
}

export function listOfAdds(table: string, adds: Iterable<FileAction>): FileList {
  return new FileList(
    table,
    Array.from(adds, (add) => ({ add })),
  );
}

function unpack(block: FileBlock, indexes: readonly number[]): Action[] {
  const indexToAction = blockToActions.get(block) ?? new Map<number, Action>();
  blockToActions.set(block, indexToAction);
  const missing = indexes.filter((index) => !indexToAction.has(index));
  if (missing.length > 0) {
    const adds = block.adds.split("\n");
    const statistics = block.statistics.split("\n");
    for (const index of missing) {
      const partitionValues = block.partitions[block.partitionIndexes[index]!];
      const add = Object.assign(JSON.parse(adds[index]!), { partitionValues, stats: statistics[index] || undefined });
      indexToAction.set(index, { add });
    }
  }
  return indexes.map((index) => indexToAction.get(index)!);
}
