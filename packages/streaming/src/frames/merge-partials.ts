/** Merges the partial results of a DataFrame's aggregates. Their values are those of sql/src/types/state-values.ts. */

export type PartialMerge = keyof typeof MERGES;

type Moments = [count: number, mean: number, squaredDeviations: number];

const MERGES = {
  // Both are numbers, or both are bigints.
  add: (a: unknown, b: unknown) => (a as number) + (b as number),
  min: (a: unknown, b: unknown) => (compare(a, b) <= 0 ? a : b),
  max: (a: unknown, b: unknown) => (compare(a, b) >= 0 ? a : b),
  moments: (a: unknown, b: unknown) => mergeMoments(a as Moments, b as Moments),
};

/** Null is the result of no values. */
export function mergePartials(merges: readonly PartialMerge[], first: unknown, second: unknown): unknown[] {
  return merges.map((merge, index) => {
    const a = (first as unknown[])[index];
    const b = (second as unknown[])[index];
    return a === null || b === null ? (a ?? b) : MERGES[merge](a, b);
  });
}

/** The formula of Chan, Golub and LeVeque, which keeps its digits if the mean is large. */
function mergeMoments([countA, meanA, squaresA]: Moments, [countB, meanB, squaresB]: Moments): Moments {
  const count = countA + countB;
  const difference = meanB - meanA;
  const shift = (difference * countB) / count;
  return [count, meanA + shift, squaresA + squaresB + difference * shift * countA];
}

/** Compares as DuckDB does: text by its code points, and NaN and null after all other values. */
function compare(a: unknown, b: unknown): number {
  if (a === null || b === null) return Number(a === null) - Number(b === null);
  if (Number.isNaN(a) || Number.isNaN(b)) return Number(Number.isNaN(a)) - Number(Number.isNaN(b));
  if (typeof a === "string") return Buffer.compare(Buffer.from(a), Buffer.from(b as string));
  if (!Array.isArray(a) || !Array.isArray(b))
    return Number((a as number) > (b as number)) - Number((a as number) < (b as number));
  for (let index = 0; index < Math.min(a.length, b.length); index++) {
    const order = compare(a[index], b[index]);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}
