/** The operations of a kind of storage. Paths are absolute, or URLs. Failures are VolleyErrors. */

import type { StoredObject } from "@volley/engine/rdd/file-system.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";

export interface StreamRequest {
  readonly file: InputFile;
  readonly start: number;
  /** How far it pays to fetch ahead. The stream continues to the end of the file. */
  readonly expectedLength: number;
  /** Abort it when the stream is no longer needed. */
  readonly signal?: AbortSignal | undefined;
}

/** Reads the stored bytes of listed files. Fails with FILE_UNREADABLE if a file has changed since it was listed. */
export interface FileReader {
  /** The range must be within the file, and not empty. */
  readRange(file: InputFile, start: number, length: number, signal?: AbortSignal): Promise<Uint8Array>;
  stream(request: StreamRequest): AsyncGenerator<Uint8Array>;
}

/** Storage that can also be written. `StorageDirectory` in the engine documents the semantics. */
export interface ObjectStore extends FileReader {
  read(path: string): Promise<Uint8Array | undefined>;
  write(path: string, bytes: Uint8Array): Promise<void>;
  create(path: string, bytes: Uint8Array): Promise<boolean>;
  /** With `after`, returns only the names that sort after it. */
  list(directory: string, after?: string): Promise<string[]>;
  /** Lists the objects at any depth, in no particular order. It does not follow symbolic links below `directory`. */
  listDeep(directory: string): Promise<StoredObject[]>;
  remove(path: string): Promise<void>;
  /**
   * Removes those of the objects that exist. Unlike `remove`, it never removes a directory. A cloud store keeps
   * an object that has another version than in `pathToVersion`.
   */
  removeObjects(paths: readonly string[], pathToVersion?: ReadonlyMap<string, string | undefined>): Promise<void>;
  /** Only file systems can rename and lock. */
  rename?(from: string, to: string): Promise<void>;
  lock?(directory: string): Promise<(() => Promise<void>) | undefined>;
}
