/**
 * Word count: finds the most frequent words in the definitions of WordNet's verbs.
 *
 * This is Spark's JavaWordCount. `flatMap` splits lines into words, and `reduceByKey` sums the counts within each
 * partition before the shuffle, so a partition sends each word only once.
 */
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { definitionWords, isEntry, wordnetFile } from "./data/wordnet.ts";

export async function wordCount(vc: VolleyContext, path: string, first: number): Promise<[string, number][]> {
  return vc
    .textFile(path)
    .filter(isEntry)
    .flatMap(definitionWords)
    .map((word) => [word, 1])
    .reduceByKey((a, b) => a + b)
    .sortBy(([word, count]) => [-count, word])
    .take(first);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "word count" });
  for (const [word, count] of await wordCount(vc, wordnetFile("data.verb"), 10)) {
    console.log(`${String(count).padStart(6)}  ${word}`);
  }
  await vc.stop();
}
