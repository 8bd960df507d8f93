/**
 * A replica's stable storage. The data directory contains:
 *
 *     replica.json       the replica's identity, and the ids of its peers' directories
 *     wal.log            the write-ahead log: a checkpoint frame, then one frame per group commit
 *     snapshot-N.bin     the snapshot at index N, if the checkpoint frame names one
 *
 * Compaction writes the new snapshot, then renames a new log into place. The rename switches both at once.
 */

import { randomUUID } from "node:crypto";
import { type FileHandle, open, readdir, rm, truncate } from "node:fs/promises";
import { join } from "node:path";
import { lockDirectory, type Unlock } from "@volley/storage/local/directory-lock.js";
import type { Snapshot, Stored } from "../../core/consensus-node.js";
import { isVolleyError, messageOf, volleyError } from "../../errors.js";
import { decode, encode } from "../codec.js";
import type { DirectoryIdList, DirectoryIdStorage } from "../directory-ids.js";
import type { StateHash } from "../state-hash.js";
import { createDirectory, readIfExists, writeAtomically } from "./files.js";
import { frame, readFrames } from "./frames.js";
import { checkIdentity, IDENTITY_FILE, type Identity, type StoredIdentity, writeIdentity } from "./identity.js";

const LOG_FILE = "wal.log";
const SNAPSHOT_FILE = /^snapshot-\d+\.bin(\.tmp)?$/;

/** The first frame of the log. */
interface Checkpoint {
  readonly snapshotFile: string | undefined;
  readonly records: readonly unknown[];
}

export interface Recovered {
  readonly storage: Storage;
  readonly stored: Stored<unknown, Snapshot>;
  /** A number that is higher at every start of this replica. */
  readonly incarnation: number;
  /** The founders that the stored data belongs to. */
  readonly founders: readonly string[];
  /** The code of the last start, if there is stored data. */
  readonly writer: Identity["code"];
}

export class Storage implements DirectoryIdStorage {
  isUnused = true;
  readonly #dir: string;
  readonly #unlock: Unlock;
  #log: FileHandle | undefined;
  #identity: StoredIdentity | undefined;
  #identityWritten = Promise.resolve();

  private constructor(dir: string, unlock: Unlock) {
    this.#dir = dir;
    this.#unlock = unlock;
  }

  /** Locks and reads a directory. Throws DATA_DIR_IN_USE, DATA_DIR_MISMATCH, LOG_DAMAGED or STORAGE_FAILED. */
  static async open(dir: string, identity: Identity): Promise<Recovered> {
    let storage: Storage | undefined;
    try {
      await createDirectory(dir);
      const unlock = await lockDirectory(dir);
      if (unlock === undefined)
        throw volleyError("DATA_DIR_IN_USE", `another replica is using ${dir}; give each replica its own directory`);
      storage = new Storage(dir, unlock);
      return await storage.#recover(identity);
    } catch (error) {
      await storage?.close();
      throw storageError(dir, error);
    }
  }

  /**
   * Resolves once a batch is durable. Throws STORAGE_FAILED, after which the storage must not be written again: when a
   * sync fails, the kernel may already have dropped the unwritten pages.
   */
  async save({ snapshot, records }: Stored<unknown, Snapshot>): Promise<void> {
    if (snapshot !== undefined || records.length > 0) this.isUnused = false;
    try {
      if (snapshot !== undefined) await this.#replace(snapshot, records);
      else if (records.length > 0) await this.#append(records);
    } catch (error) {
      throw storageError(this.#dir, error);
    }
  }

  get directoryIds(): DirectoryIdList {
    return this.#identity?.directoryIds ?? [];
  }

  /** Rejects with STORAGE_FAILED. */
  saveDirectoryIds(directoryIds: DirectoryIdList): Promise<void> {
    return this.#updateIdentity({ directoryIds });
  }

  get stateHash(): StateHash | undefined {
    return this.#identity?.stateHash;
  }

  /** Rejects with STORAGE_FAILED. */
  saveStateHash(stateHash: StateHash): Promise<void> {
    return this.#updateIdentity({ stateHash });
  }

  #updateIdentity(changes: Partial<StoredIdentity>): Promise<void> {
    const identity = { ...this.#identity!, ...changes };
    this.#identity = identity;
    this.#identityWritten = this.#identityWritten.then(() =>
      writeIdentity(this.#dir, identity).catch((error: unknown) => Promise.reject(storageError(this.#dir, error))),
    );
    return this.#identityWritten;
  }

  async close(): Promise<void> {
    try {
      await Promise.allSettled([this.#identityWritten]);
      await this.#log?.close();
    } finally {
      await this.#unlock();
    }
  }

  get #logPath(): string {
    return join(this.#dir, LOG_FILE);
  }

  async #append(records: readonly unknown[]): Promise<void> {
    await this.#log!.appendFile(frame(encode(records)));
    await this.#log!.datasync();
  }

  async #replace(snapshot: Snapshot, records: readonly unknown[]): Promise<void> {
    const snapshotFile = `snapshot-${snapshot.index}.bin`;
    await writeAtomically(join(this.#dir, snapshotFile), frame(encode(snapshot)));
    await this.#log!.close();
    await this.#createLog({ snapshotFile, records });
    this.#log = await open(this.#logPath, "a");
    await this.#removeSnapshotsExcept(snapshotFile);
  }

  async #createLog(checkpoint: Checkpoint): Promise<Buffer> {
    const contents = frame(encode(checkpoint));
    await writeAtomically(this.#logPath, contents);
    return contents;
  }

  async #recover(identity: Identity): Promise<Recovered> {
    const last = await checkIdentity(this.#dir, identity);
    let log = await readIfExists(this.#logPath);
    if (log === undefined) {
      // Incarnation 0 marks a directory whose first start has not completed. Only such a directory may lack a log.
      if ((last?.incarnation ?? 0) > 0) throw damaged(this.#logPath, "is missing");
      await writeIdentity(this.#dir, { ...identity, incarnation: 0 });
      log = await this.#createLog({ snapshotFile: undefined, records: [] });
    } else if (last === undefined) {
      throw damaged(join(this.#dir, IDENTITY_FILE), "is missing");
    }
    const stored = await this.#replay(log);
    const incarnation = Math.max(Date.now(), (last?.incarnation ?? 0) + 1);
    // A mistake in `peers` can be corrected until the replica has taken part in an election.
    this.isUnused = stored.snapshot === undefined && stored.records.length === 0;
    const { founders } = last === undefined || this.isUnused ? identity : last;
    const directoryIds = last?.directoryIds ?? [[identity.id, randomUUID()]];
    this.#identity = { ...identity, founders, incarnation, directoryIds, stateHash: last?.stateHash };
    await writeIdentity(this.#dir, this.#identity);
    return { storage: this, stored, incarnation, founders, writer: this.isUnused ? undefined : last?.code };
  }

  async #replay(log: Buffer): Promise<Stored<unknown, Snapshot>> {
    const { payloads, intactBytes, rest } = readFrames(log);
    const [first, ...batches] = payloads;
    // The first frame is written atomically, so it cannot be torn.
    if (first === undefined || rest === "damaged") throw damaged(this.#logPath, `is damaged at byte ${intactBytes}`);
    const { snapshotFile, records } = decode<Checkpoint>(first);
    const snapshot = snapshotFile === undefined ? undefined : await readSnapshot(join(this.#dir, snapshotFile));
    if (rest === "torn") await truncate(this.#logPath, intactBytes);
    this.#log = await open(this.#logPath, "a");
    // A killed process can leave a complete frame that is only in the page cache. The node is about to rely on it.
    await this.#log.datasync();
    await this.#removeSnapshotsExcept(snapshotFile);
    return { snapshot, records: [...records, ...batches.flatMap((batch) => decode<unknown[]>(batch))] };
  }

  async #removeSnapshotsExcept(current: string | undefined): Promise<void> {
    for (const name of await readdir(this.#dir)) {
      if (SNAPSHOT_FILE.test(name) && name !== current) await rm(join(this.#dir, name));
    }
  }
}

async function readSnapshot(path: string): Promise<Snapshot> {
  const contents = await readIfExists(path);
  if (contents === undefined) throw damaged(path, "is missing");
  const { payloads, rest } = readFrames(contents);
  if (payloads.length !== 1 || rest !== "nothing") throw damaged(path, "is damaged");
  return decode<Snapshot>(payloads[0]!);
}

function damaged(path: string, problem: string): Error {
  const advice = "the replica may have lost data that it acknowledged, so replace it with a new member";
  return volleyError("LOG_DAMAGED", `${path} ${problem}; ${advice}`);
}

function storageError(dir: string, error: unknown): Error {
  if (isVolleyError(error)) return error;
  const advice = "fix the disk or free some space, then start the replica again";
  return volleyError("STORAGE_FAILED", `the replica cannot use ${dir} (${messageOf(error)}); ${advice}`, error);
}
