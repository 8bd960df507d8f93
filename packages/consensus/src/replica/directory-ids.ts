/**
 * Recognizes a member that has lost its data. Such a replica has forgotten its votes and the entries that it
 * acknowledged, so a majority that includes it could lose committed commands.
 *
 * Each data directory has a random id. A replica stores the id of each peer before it handles that peer's first message.
 * Every request lists all ids that its sender knows, because two followers may never talk to each other.
 */

import type { NodeId } from "../core/membership.js";

/** Pairs of a replica and the id of its data directory. */
export type DirectoryIdList = readonly (readonly [NodeId, string])[];

export interface DirectoryIdStorage {
  readonly directoryIds: DirectoryIdList;
  /** Whether the replica has never stored a vote or an entry. */
  readonly isUnused: boolean;
  /** Resolves once the list, and every list before it, is durable. */
  saveDirectoryIds(list: DirectoryIdList): Promise<void>;
}

export class DirectoryIds {
  readonly #self: NodeId;
  readonly #storage: DirectoryIdStorage;
  readonly #known: Map<NodeId, string>;
  #saved = Promise.resolve();

  constructor(self: NodeId, storage: DirectoryIdStorage) {
    this.#self = self;
    this.#storage = storage;
    this.#known = new Map(storage.directoryIds);
  }

  get list(): DirectoryIdList {
    return [...this.#known];
  }

  /** Resolves once all known ids are durable. */
  get saved(): Promise<void> {
    return this.#saved;
  }

  /** Returns a replica that the sender knows with another directory. The sender and this replica come first. */
  findConflict(from: NodeId, list: DirectoryIdList): NodeId | undefined {
    const conflicts = list.filter(([id, directory]) => (this.#known.get(id) ?? directory) !== directory);
    const ids = conflicts.map(([id]) => id);
    // An unused replica may have met the emptied one first. Nothing depends on that yet, so it accepts the correction.
    return [from, this.#self].find((id) => ids.includes(id)) ?? (this.#storage.isUnused ? undefined : ids[0]);
  }

  /** Adopts a list that has no conflict. Returns whether it named a new replica. */
  learn(list: DirectoryIdList): boolean {
    const changes = list.filter(([id, directory]) => this.#known.get(id) !== directory);
    if (changes.length === 0) return false;
    const { size } = this.#known;
    for (const [id, directory] of changes) this.#known.set(id, directory);
    this.#saved = this.#storage.saveDirectoryIds(this.list);
    return this.#known.size > size;
  }
}
