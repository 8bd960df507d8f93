/** Descriptions of stored files. The driver creates them, and tasks use them to read and write. They are plain data. */

import { VolleyError } from "../../lib/errors.js";

/** The compression formats that can be read. */
export type InputCodec = "gzip" | "deflate" | "zstd" | "bzip2" | "brotli";

/** A file that the driver has listed. Pass it to tasks unchanged, because it may have other fields than these. */
export interface InputFile {
  /** @internal The ascending numbers of the only rows to read, if the file is Parquet. */
  readonly onlyRows?: readonly number[] | undefined;
  /** @internal The offset of the first line to read, if a stream has read the lines before it. The file is plain text. */
  readonly firstByte?: number | undefined;
  /**
   * @internal Set to read a compressed file like a plain one, from any offset. `size` then counts the decompressed bytes
   * to read, and there is no `codec`. Each read decompresses the file from its start.
   */
  readonly compressed?: { readonly codec: InputCodec; readonly size: number } | undefined;
  /** An absolute path or a URL. Use it in messages and for the file's extension, but never open it. */
  readonly path: string;
  /** The complete HTTP URL, if it has a user or a query, which `path` omits because they may be secret. Never show it. */
  readonly url?: string | undefined;
  /** The stored size in bytes. */
  readonly size: number;
  /** Changes when the contents change. Every read checks it. Undefined if the storage does not report one. */
  readonly version?: string | undefined;
  /** The time of the last modification, in epoch milliseconds. Undefined if the storage does not report one. */
  readonly modifiedMs?: number | undefined;
  /**
   * @internal The inode and the change time of a local file, which no writer can set. If they differ, `hashContents` tells a
   * correction from a copy or a change of permissions.
   */
  readonly inodeStamp?: string | undefined;
  /** The compression format that the extension names. A compressed file can only be read from its start. */
  readonly codec?: InputCodec | undefined;
  /** A reader sets this to have `readFile` convert the text from this encoding to UTF-8. The file is then not split. */
  readonly encoding?: string | undefined;
  /** True if the file's HTTP server does not support ranges. The file is not split. */
  readonly isSequential?: boolean | undefined;
  /** @internal The local file to which the driver has downloaded such a file. It is valid for one context. */
  readonly copy?: FileCopy | undefined;
  /** On a cluster, permits executors to read this local file through the driver. It is valid for one context. */
  readonly signature?: string | undefined;
  /** @internal Set if the object is read with credentials that a catalog has vended. It is valid for one context. */
  readonly credentialsId?: string | undefined;
  /**
   * The `key=value` directories between the listed path (or the start of its pattern) and the file, outermost first.
   * `%XX` escapes are decoded, and the value `__HIVE_DEFAULT_PARTITION__` is null.
   */
  readonly partitionValues?: readonly (readonly [key: string, value: string | null])[] | undefined;
}

/** @internal */
export type FileCopy = Pick<InputFile, "path" | "version" | "signature">;

/** A directory whose objects tasks may read and write. Pass it to tasks unchanged. */
export interface DirectoryHandle {
  /** An absolute path or a URL. Use it in messages, but never open it. */
  readonly path: string;
  /** On a cluster, permits executors to access this local directory through the driver. It is valid for one context. */
  readonly signature?: string | undefined;
}

/** Returns the path of an object in a directory. Throws INVALID_ARGUMENT if the name could leave the directory. */
export function objectPath(directory: DirectoryHandle, name: string): string {
  if (typeof name === "string" && name.split("/").every((segment) => !/^\.{0,2}$|[\\\0]/.test(segment)))
    return `${directory.path}/${name}`;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `${JSON.stringify(name)} is not a valid object name in ${directory.path}. Use a relative name such as "offsets/7"`,
  );
}

/** Returns how many bytes of a range are in the file. Throws INVALID_ARGUMENT for negative or fractional numbers. */
export function lengthInFile(file: InputFile, start: number, length: number): number {
  if ([start, length].every((count) => Number.isSafeInteger(count) && count >= 0))
    return Math.max(0, Math.min(length, file.size - start));
  throw new VolleyError("INVALID_ARGUMENT", `cannot read ${length} bytes at offset ${start} of ${file.path}`);
}
