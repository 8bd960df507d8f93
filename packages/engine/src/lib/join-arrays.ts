/** V8 uses dictionary mode for a longer array allocated in one step, so pushing is faster beyond this length. */
const CONCAT_LENGTH_MAX = 32_000_000;
/** The maximum number of arguments in one call, well below the stack limit. */
const PARTS_MAX = 10_000;

/** Concatenates arrays. `flat` takes ten times as long, and a loop over mixed elements three times as long. */
export function joinArrays<T>(parts: readonly (readonly T[])[]): T[] {
  let length = 0;
  for (const part of parts) length += part.length;
  if (length <= CONCAT_LENGTH_MAX && parts.length <= PARTS_MAX) return ([] as T[]).concat(...parts);
  const all: T[] = [];
  for (const part of parts) {
    for (let index = 0; index < part.length; index++) all.push(part[index] as T);
  }
  return all;
}
