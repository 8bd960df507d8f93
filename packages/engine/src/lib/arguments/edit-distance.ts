/** The maximum length of a file name. Longer strings are compared only up to this length. */
const LENGTH_MAX = 255;

/** Returns the Levenshtein distance: the number of insertions, deletions and substitutions that turn `a` into `b`. */
export function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= Math.min(a.length, LENGTH_MAX); i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const substituted = previous[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      current.push(Math.min(substituted, previous[j]! + 1, current[j - 1]! + 1));
    }
    previous = current;
  }
  return previous[b.length]!;
}

/** Returns the candidate that `name` most likely misspells, or undefined if none is similar. */
export function nearestName(name: string, candidates: Iterable<string>): string | undefined {
  let nearest: string | undefined;
  let nearestDistance = Number.POSITIVE_INFINITY;
  for (const candidate of candidates) {
    const distance = editDistance(name.toLowerCase(), candidate.slice(0, LENGTH_MAX).toLowerCase());
    if (distance >= nearestDistance || distance >= name.length || distance > Math.max(2, candidate.length / 3))
      continue;
    nearest = candidate;
    nearestDistance = distance;
  }
  return nearest;
}
