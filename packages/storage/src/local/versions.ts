/**
 * The version that a read of a local file checks. It is the `localVersion` of the listed file. For a prefix of a file that
 * may grow, the size and the hash of that prefix follow.
 */

import type { Stats } from "node:fs";
import { hashOpenFile } from "./contents-hash.js";
import { localVersion } from "./local-file-store.js";

export function prefixVersion(listed: string | undefined, size: number, hash: string): string {
  return `${listed} ${size} ${hash}`;
}

/** `end` is the offset at which reads stop, which is Infinity for a whole file. */
export function parseVersion(version: string | undefined): {
  listed: string | undefined;
  end: number;
  hash: string | undefined;
} {
  const [listed, size, hash] = version?.split(" ") ?? [];
  return { listed, end: Number(size ?? Number.POSITIVE_INFINITY), hash };
}

/** Whether an open file still has the bytes of a version. */
export function hasVersion(descriptor: number, stats: Stats, version: string): boolean {
  const { listed, end, hash } = parseVersion(version);
  return localVersion(stats) === listed || (stats.size > end && hashOpenFile(descriptor, end) === hash);
}
