/** The driver's access to files, whether they are local, on an HTTP server or in a cloud store. See docs/libraries/extending.md. */

import type { DirectoryHandle, InputFile } from "../runtime/files/stored-files.js";

/** The options of `FileSystem.listFiles`. */
export interface ListFilesOptions {
  /**
   * The subdirectories of a directory that are entered: those named `key=value` (the default, for which any other
   * subdirectory is FILE_UNREADABLE), only those while ignoring the others, all of them, or none. Except with "skip", the
   * committed batches of a streaming file sink are entered too. Names that start with `_` or `.` are skipped.
   */
  readonly subdirectories?: "partitions" | "onlyPartitions" | "all" | "skip" | undefined;
  /** Also reads the files and directories whose names begin with `_` or `.`, except the metadata of Volley, Spark and Delta. */
  readonly includeHidden?: boolean | undefined;
  /** @internal Whether a stream lists the files. What it skips is then only advice. */
  readonly isStream?: boolean | undefined;
  /** @internal Receives the path of each subdirectory that is ignored. */
  readonly onSkipped?: ((path: string) => void) | undefined;
  /** Ignores extensions such as `.gz`, so that no file has a `codec`. */
  readonly raw?: boolean | undefined;
  /**
   * Also lists directories whose save is not complete, or that differ from their manifest.
   *
   * @internal
   */
  readonly isUnchecked?: boolean | undefined;
}

/** @internal An object of a deep listing. */
export interface StoredObject {
  /** Relative to the listed directory, with `/` between its segments. */
  readonly name: string;
  readonly size: number;
  readonly modifiedMs: number;
  /** Only a cloud store has it. */
  readonly version?: string | undefined;
  /** True for a symbolic link, or anything else that is not a regular file. */
  readonly isLink: boolean;
}

/** @internal A file in the directory of a table that has a log. */
export interface TableFile extends StoredObject {
  /** If the file belongs to a save of Volley's that is running or was killed, the last time at which that save wrote. */
  readonly saveActiveMs: number | undefined;
}

/** @internal What a catalog says about access to one directory of a table. */
export interface VendedAccess {
  /** The URL of the directory in a cloud store. */
  readonly directory: string;
  /** Identifies the catalog, the user and the table. It may contain secrets, and stays on the driver. */
  readonly key: string;
  /** Iceberg's storage properties, such as `s3.access-key-id`. They need not have credentials. */
  readonly properties: Readonly<Record<string, string>>;
  /** Asks the catalog for new properties. */
  renew(): Promise<Readonly<Record<string, string>>>;
}

/** @internal A GET request to an AWS service. */
export interface AwsRequest {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly service: string;
  /** The default is the region of the context's S3 settings. */
  readonly region: string | undefined;
}

/** Lists and reads input files, and stores small objects. */
export interface FileSystem {
  /**
   * Lists the files that paths, directories, globs and URLs name, with the syntax and in the order of `textFile`. The
   * paths must come from the user's program. For other paths, use `describeFiles`.
   *
   * @throws FILE_NOT_FOUND if a path does not exist or a pattern matches nothing
   * @throws INPUT_INCOMPLETE for the output of an unfinished save
   */
  listFiles(paths: string | URL | readonly (string | URL)[], options?: ListFilesOptions): Promise<InputFile[]>;
  /**
   * Returns one file for each path, without a `codec`. Unlike in `listFiles`, no character of a path is special. Use it
   * for every path that comes from data or from a task, such as those in a table's log, because executors can read the
   * files that the driver has listed.
   *
   * @param roots the directories in which the files may be. They must come from the user's program, and never from data.
   * @param sizes the sizes in bytes of the files, where they are known. An object in S3 is then not looked up, and has no
   *   `version`.
   * @throws PATH_NOT_ALLOWED if a file is outside the roots, or is a symbolic link to such a file
   * @throws FILE_NOT_FOUND if a file does not exist
   */
  describeFiles(
    paths: readonly string[],
    roots: readonly string[],
    sizes?: readonly (number | undefined)[],
  ): Promise<InputFile[]>;
  /**
   * Reads stored bytes, without decompression, into a buffer of their own. The result is shorter than `length` only if
   * the file ends first.
   *
   * @throws FILE_UNREADABLE if the file has changed since it was listed
   */
  readRange(file: InputFile, start: number, length: number): Promise<Uint8Array>;
  /** Returns a directory for checkpoints or logs: a local path or the URL of a directory in a cloud store. It need not exist. */
  directory(path: string | URL): StorageDirectory;
  /**
   * Creates an empty, private directory on the driver's machine. The caller removes it. If the process is killed first,
   * a later application does.
   */
  temporaryDirectory(): StorageDirectory;
  /**
   * @internal Returns a `describeFiles` that also allows the directories for which there are vended credentials. Their
   * files are read only with those credentials, on the driver and in tasks.
   */
  withVendedAccess(access: readonly VendedAccess[]): Pick<FileSystem, "describeFiles">;
  /**
   * @internal Returns the first `size` bytes of a listed local file, which can be read even while the file grows. `hash` is
   * their `hashContents`.
   */
  prefixOf(file: InputFile, size: number, hash: string): InputFile;
  /** @internal Returns the headers of the request, with a signature from the context's AWS credentials. */
  signAwsRequest(request: AwsRequest): Promise<Record<string, string>>;
  /** @internal Lists all files at any depth, including hidden ones, without following symbolic links. */
  listTableFiles(directory: StorageDirectory): Promise<TableFile[]>;
  /** @internal Like `directory.list()`, but only the names that sort after `after`. S3 and GCS do not send the others. */
  listAfter(directory: StorageDirectory, after: string): Promise<string[]>;
  /** @internal Removes files that `listTableFiles` has returned. One in `nameToVersion` stays if it now has another version. */
  removeTableFiles(
    directory: StorageDirectory,
    names: readonly string[],
    nameToVersion?: ReadonlyMap<string, string | undefined>,
  ): Promise<void>;
}

/**
 * A directory of objects that fit in memory. Names are relative, with `/` between segments, and parent directories are
 * created as needed. A write is durable when it resolves, and readers never see a part of an object.
 */
export interface StorageDirectory {
  /** An absolute path or a URL, without a trailing slash. */
  readonly path: string;
  /** Lets tasks call `readObject` and `writeObject` on this directory. */
  readonly handle: DirectoryHandle;
  /** Returns undefined if the object does not exist. */
  read(name: string): Promise<Uint8Array | undefined>;
  /** Creates or replaces an object. */
  write(name: string, bytes: Uint8Array): Promise<void>;
  /** Creates an object, or returns false if it exists. Exactly one of several concurrent calls returns true. */
  create(name: string, bytes: Uint8Array): Promise<boolean>;
  /** Returns the sorted names of the objects and directories directly in this directory, or in a subdirectory. */
  list(subdirectory?: string): Promise<string[]>;
  /** Removes an object or a whole subdirectory, if it exists. Without a name, removes this directory. */
  remove(name?: string): Promise<void>;
  /** Atomically renames an object or a subdirectory. Undefined if the storage cannot do that, as in S3. */
  readonly rename?: ((from: string, to: string) => Promise<void>) | undefined;
  /**
   * Takes an exclusive lock among the processes of this machine, which is released when the process ends. Returns a
   * function that releases the lock, or undefined if it is already held. Undefined if the storage has no locks, as in S3.
   */
  readonly lock?: (() => Promise<(() => Promise<void>) | undefined>) | undefined;
}
