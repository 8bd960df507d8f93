/** Finds similar sets exactly, as an oracle for MinHash. */

/**
 * Returns the pairs "a b" of ids, with a < b, whose words have a Jaccard similarity above `minSimilarity`. With the rarest
 * words first, two such sets share one of their first few words, so only those are indexed.
 */
export function exactSimilarPairs(
  texts: readonly { id: string; words: string[] }[],
  minSimilarity: number,
): Set<string> {
  const sets = texts.map(({ words }) => new Set(words));
  const frequencies = new Map<string, number>();
  for (const set of sets) for (const word of set) frequencies.set(word, (frequencies.get(word) ?? 0) + 1);
  const wordToTexts = new Map<string, number[]>();
  const pairs = new Set<string>();
  for (const [index, set] of sets.entries()) {
    const words = [...set].sort((a, b) => frequencies.get(a)! - frequencies.get(b)! || (a < b ? -1 : 1));
    const prefix = words.slice(0, words.length - Math.floor(minSimilarity * words.length) + 1);
    for (const other of new Set(prefix.flatMap((word) => wordToTexts.get(word) ?? []))) {
      const shared = words.filter((word) => sets[other]!.has(word)).length;
      if (shared / (set.size + sets[other]!.size - shared) > minSimilarity)
        pairs.add([texts[index]!.id, texts[other]!.id].sort().join(" "));
    }
    for (const word of prefix) (wordToTexts.get(word) ?? wordToTexts.set(word, []).get(word)!).push(index);
  }
  return pairs;
}
