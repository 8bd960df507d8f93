/** Chooses the blocks to evict for a new block, least recently used first, like Spark's MemoryStore. */

export interface EvictionCandidate {
  readonly name: string;
  readonly bytes: number;
  /**
   * Blocks of one RDD share a group and never evict each other. Otherwise a scan would evict everything it had just
   * cached.
   */
  readonly group: string | undefined;
  /** Being moved or otherwise in use. */
  readonly busy: boolean;
}

/**
 * Returns the blocks to evict to free `wanted` bytes, or undefined if evicting all candidates would not be enough, so
 * that nothing is evicted needlessly.
 */
export function planEviction(
  leastRecentFirst: Iterable<EvictionCandidate>,
  wanted: number,
  group: string | undefined,
): readonly string[] | undefined {
  if (wanted <= 0) return [];
  const names: string[] = [];
  let freed = 0;
  for (const candidate of leastRecentFirst) {
    if (candidate.busy || (group !== undefined && candidate.group === group)) continue;
    names.push(candidate.name);
    freed += candidate.bytes;
    if (freed >= wanted) return names;
  }
  return undefined;
}
