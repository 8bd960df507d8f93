/** Tells a new file from one that was read before under the same name. */

import { stat } from "node:fs/promises";
import type { InputFile } from "volley/extend";

/** What the log of a file source records about a file. */
export interface ReadFile {
  readonly path: string;
  /** Changes with every write. */
  readonly version: string;
  /** The inode and the creation time of a local file, which stay the same when it is written in place. */
  readonly inode?: string | undefined;
}

export function versionOf({ version, modifiedMs }: InputFile): string {
  return `${version} ${modifiedMs}`;
}

export async function identify(file: InputFile): Promise<ReadFile> {
  const { path } = file;
  // An object in S3 can only be replaced. A local file that cannot be examined fails when it is read.
  const found = path.includes("://") ? undefined : await stat(path, { bigint: true }).catch(() => undefined);
  return { path, version: versionOf(file), inode: found && `${found.ino} ${found.birthtimeNs}` };
}
