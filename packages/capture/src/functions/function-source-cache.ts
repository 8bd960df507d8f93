/**
 * Caches function information by source text, so that a lineage of 100,000 small functions needs only a few inspector
 * calls. Only used for functions that capture nothing, which can differ only in location.
 */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import type { Script, SourceLocation } from "../inspector/scripts.js";

export interface CachedSource {
  readonly definedAt: SourceLocation;
  readonly script: Script | undefined;
  readonly strict: boolean;
  /** The number of consecutive functions with this source that were found at this location. */
  occurrences: number;
}

/**
 * After this many occurrences, the location is assumed. At worst, a stack trace points to an identical function
 * elsewhere.
 */
const OCCURRENCES_THRESHOLD = 32;
const SOURCES_MAX = 20_000;

const sources = new BoundedMap<string, CachedSource>(SOURCES_MAX);

export function trustedSource(text: string): CachedSource | undefined {
  const known = sources.get(text);
  return known !== undefined && known.occurrences >= OCCURRENCES_THRESHOLD ? known : undefined;
}

export function recordSource(text: string, seen: Pick<CachedSource, "definedAt" | "script" | "strict">): void {
  const known = sources.get(text);
  const { definedAt } = seen;
  if (
    known !== undefined &&
    known.definedAt.file === definedAt.file &&
    known.definedAt.line === definedAt.line &&
    known.definedAt.column === definedAt.column
  ) {
    known.occurrences++;
    return;
  }
  sources.set(text, { ...seen, occurrences: 1 });
}
