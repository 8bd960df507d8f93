/** A few bytes of a file can announce gigabytes of values. These limits turn that into an error before memory runs out. */

import { getHeapStatistics } from "node:v8";

const HEAP_BYTES = getHeapStatistics().heap_size_limit;

/** The size of a decompressed page. Its strings are copied to the heap. */
export const PAGE_BYTES_MAX = Math.min(HEAP_BYTES / 2, 2 ** 29);
/** The number of values that are decoded at once. Each takes a word in several arrays. */
export const VALUES_MAX = Math.floor(Math.min(HEAP_BYTES / 48, 2 ** 25));
