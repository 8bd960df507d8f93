/**
 * Finds the files whose rows a range of commits has inserted or deleted. It needs no change data feed: the rows of the added
 * files, less those of the removed ones, are the change. See "Add File and Remove File" in Delta's PROTOCOL.md.
 */

import { type DeltaLogOptions, VolleyError } from "volley";
import { type DeltaSnapshot, unpackFiles } from "../table/table-snapshot.js";
import { listOfAdds } from "./file-list.js";
import type { Action, FileAction } from "./log-actions.js";
import { snapshotOf } from "./snapshot.js";
import { readCommit, resolveUri, type TableAccess, type TableDefinition, vectorId } from "./table-log.js";

/** This many commits are requested at the same time. */
const COMMITS_PER_READ = 32;

export interface Commit {
  readonly version: number;
  readonly actions: readonly Action[];
}

/** Files whose rows all count +1, or all count -1. The files of the snapshot are open. */
export interface ChangedFiles {
  readonly sign: 1 | -1;
  readonly snapshot: DeltaSnapshot;
}

/** Yields the commits that follow the version `after`, up to `last`. Throws FILE_NOT_FOUND if one has expired. */
export async function* readCommits(table: TableAccess, after: number, last: number): AsyncGenerator<Commit> {
  for (let first = after + 1; first <= last; first += COMMITS_PER_READ) {
    const versions = Array.from({ length: Math.min(COMMITS_PER_READ, last - first + 1) }, (_, at) => first + at);
    const commits = await Promise.all(versions.map((version) => readCommit(table, version)));
    for (const [at, actions] of commits.entries()) {
      if (actions === undefined) throw notFound(table, `commit ${first + at} has expired from its log`);
      yield { version: first + at, actions };
    }
  }
}

/** A compaction only moves rows between files. */
export function changesRows({ add, remove }: Action): boolean {
  const file = add ?? remove;
  return file !== undefined && file.dataChange !== false;
}

/** Counts how often each file was added, less how often it was removed. A file is its path and its deletion vector. */
export class FileCounts {
  readonly #table: TableAccess;
  readonly #idToEntry = new Map<string, { readonly file: FileAction; readonly count: number }>();

  constructor(table: TableAccess) {
    this.#table = table;
  }

  get isEmpty(): boolean {
    return this.#idToEntry.size === 0;
  }

  add({ actions }: Commit): this {
    for (const action of actions.filter(changesRows)) {
      const file = (action.add ?? action.remove) as FileAction;
      const id = `${resolveUri(this.#table.path, file.path)}\0${vectorId(file)}`;
      const count = (this.#idToEntry.get(id)?.count ?? 0) + (action.add ? 1 : -1);
      if (count === 0) this.#idToEntry.delete(id);
      else this.#idToEntry.set(id, { file, count });
    }
    return this;
  }

  /** Returns the removed files, and then the added ones. Throws FILE_NOT_FOUND if a vacuum has deleted one. */
  async open(
    state: TableDefinition & { readonly version: number },
    { partitions }: Pick<DeltaLogOptions, "partitions">,
  ): Promise<ChangedFiles[]> {
    const changes: ChangedFiles[] = [];
    for (const sign of [-1, 1] as const) {
      for (const group of this.#groups(sign)) {
        if (state.partitionColumns.length > 0 && group.some((file) => file.partitionValues === undefined))
          throw notFound(this.#table, "its log does not have the partition of a removed file");
        const list = listOfAdds(this.#table.path, group);
        const logged = snapshotOf(this.#table, { ...state, files: list }, { partitions });
        // With its size, a file in a cloud store would not be looked up.
        const files = await logged.open(unpackFiles(logged.files).map((file) => ({ ...file, size: 0 })));
        if (files.length > 0) changes.push({ sign, snapshot: { ...logged, files, open: async (some) => some } });
      }
    }
    return changes;
  }

  /** A snapshot has each path once. After a compaction and a restore, a path can count several times. */
  #groups(sign: 1 | -1): FileAction[][] {
    const groups: FileAction[][] = [];
    const pathToUses = new Map<string, number>();
    for (const { file, count } of this.#idToEntry.values()) {
      const path = resolveUri(this.#table.path, file.path);
      for (let left = count * sign; left > 0; left--) {
        const uses = pathToUses.get(path) ?? 0;
        pathToUses.set(path, uses + 1);
        groups[uses] ??= [];
        groups[uses].push(file);
      }
    }
    return groups;
  }
}

function notFound({ path }: TableAccess, problem: string): VolleyError {
  const message = `the changes of the Delta table ${path} cannot be read, because ${problem}`;
  return new VolleyError("FILE_NOT_FOUND", message, { details: { path } });
}
