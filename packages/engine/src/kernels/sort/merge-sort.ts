/**
 * Stable merge sort of a range of an index array. Runs that are already in order are not merged. The sort is
 * depth-first, so the rows that a user's comparator reads stay in a core's cache for all but the last merges.
 */

/** Runs up to this length use insertion sort. */
const RUN_LENGTH = 8;

/** Sorts indices[start, end) by `compare`. Any result other than a positive number keeps two indices in order. */
export function mergeSort(indices: Uint32Array, start: number, end: number, compare: CompareIndices): void {
  // Strings that each occur a few times produce many tiny ranges, and allocating even an empty typed array costs more
  // than sorting one.
  if (end - start <= RUN_LENGTH) return insertionSort(indices, start, end, compare);
  sortPart(indices, start, end, new Uint32Array((end - start + 1) >> 1), compare);
}

type CompareIndices = (a: number, b: number) => number;

function sortPart(indices: Uint32Array, start: number, end: number, spare: Uint32Array, compare: CompareIndices): void {
  if (end - start <= RUN_LENGTH) return insertionSort(indices, start, end, compare);
  const middle = (start + end + 1) >>> 1;
  sortPart(indices, start, middle, spare, compare);
  sortPart(indices, middle, end, spare, compare);
  merge(indices, start, middle, end, spare, compare);
}

function insertionSort(indices: Uint32Array, start: number, end: number, compare: CompareIndices): void {
  for (let i = start + 1; i < end; i++) {
    const index = indices[i]!;
    let at = i;
    while (at > start && compare(indices[at - 1]!, index) > 0) {
      indices[at] = indices[at - 1]!;
      at--;
    }
    indices[at] = index;
  }
}

function merge(
  indices: Uint32Array,
  start: number,
  middle: number,
  end: number,
  spare: Uint32Array,
  compare: CompareIndices,
): void {
  if (!(compare(indices[middle - 1]!, indices[middle]!) > 0)) return;
  const leftCount = middle - start;
  for (let i = 0; i < leftCount; i++) spare[i] = indices[start + i]!;
  let left = 0;
  let right = middle;
  let at = start;
  while (left < leftCount && right < end) {
    const fromRight = compare(spare[left]!, indices[right]!) > 0;
    indices[at++] = (fromRight ? indices[right++] : spare[left++]) as number;
  }
  while (left < leftCount) indices[at++] = spare[left++]!;
}
