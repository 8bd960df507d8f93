/** Splits a numeric column into one array per row. */

type Numbers = Float64Array | Int32Array;

/**
 * Returns the arrays `data[offsets[i]]` to `data[offsets[i + 1]]`. Each is sliced from a scratch array that already has
 * the right V8 elements kind (small integers or doubles), so the copy is a memory move at a fifth of the cost of
 * `push`.
 */
export function splitNumbers(data: Numbers, offsets: Int32Array, count: number): number[][] {
  const lists = new Array<number[]>(count);
  const scratch: number[] = [];
  for (let i = 0; i < count; i++) {
    const start = offsets[i]!;
    const length = offsets[i + 1]! - start;
    while (scratch.length < length) scratch.push(data[start + scratch.length]!);
    for (let j = 0; j < length; j++) scratch[j] = data[start + j]!;
    lists[i] = scratch.slice(0, length);
  }
  return lists;
}

/** Converts a typed array to a plain array. */
export function asArray(values: ArrayLike<unknown>): unknown[] {
  if (Array.isArray(values)) return values;
  const array = new Array<unknown>(values.length);
  if (values instanceof Float64Array) {
    fillDoubles(array as number[], values);
  } else {
    for (let i = 0; i < values.length; i++) array[i] = values[i];
  }
  return array;
}

/** A separate function, to keep the loop monomorphic. */
function fillDoubles(array: number[], values: Float64Array): void {
  for (let i = 0; i < values.length; i++) array[i] = values[i]!;
}
