/**
 * Stable merge sort of part of an index array. Runs that are in order already are not merged. Each half is sorted before the next one is begun: what the indices stand for,
 * rows that a user's function compares, stays in a core's cache for all but the last merges.
 */

/** Runs of this length are made by insertion. */
const RUN_LENGTH = 8;

/** Sorts indices[start, end) by `compare`; a result that is no positive number leaves two indices as they are. */
export function mergeSort(indices: Uint32Array, start: number, end: number, compare: CompareIndices): void {
  // Texts that occur a few times each make very many such parts, and even an empty typed array costs more than sorting one.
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
    const index = indices[i] as number;
    let at = i;
    while (at > start && compare(indices[at - 1] as number, index) > 0) {
      indices[at] = indices[at - 1] as number;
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
  if (!(compare(indices[middle - 1] as number, indices[middle] as number) > 0)) return;
  const leftCount = middle - start;
  for (let i = 0; i < leftCount; i++) spare[i] = indices[start + i] as number;
  let left = 0;
  let right = middle;
  let at = start;
  while (left < leftCount && right < end) {
    const fromRight = compare(spare[left] as number, indices[right] as number) > 0;
    indices[at++] = (fromRight ? indices[right++] : spare[left++]) as number;
  }
  while (left < leftCount) indices[at++] = spare[left++] as number;
}
