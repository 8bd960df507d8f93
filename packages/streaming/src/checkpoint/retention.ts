import type { StorageDirectory } from "volley/extend";

const CLEANUP_INTERVAL = 10;
/** With a cleanup every ten batches, a log never has more than 100 entries. */
const RETAINED_ENTRIES = 90;

/** Returns the number at the start of an entry's name, such as 17 for "17" or "17-2". */
export function sequenceOf(name: string): number {
  return Number.parseInt(name, 10);
}

/** Returns the oldest entry to keep after writing the entry `latest` of a log, or undefined if no cleanup is due. */
export function oldestRetained(latest: number): number | undefined {
  return latest < RETAINED_ENTRIES || latest % CLEANUP_INTERVAL !== 0 ? undefined : latest - RETAINED_ENTRIES + 1;
}

/** Call this after writing the entry `latest` of a log. Every tenth call removes the old entries, except those in use. */
export async function removeOldEntries(
  directory: StorageDirectory,
  log: string,
  latest: number,
  inUse: readonly string[] = [],
): Promise<void> {
  const oldest = oldestRetained(latest);
  if (oldest === undefined) return;
  const old = (await directory.list(log)).filter((name) => sequenceOf(name) < oldest && !inUse.includes(name));
  await Promise.all(old.map((name) => directory.remove(`${log}/${name}`)));
}
