/**
 * TF-IDF: finds the typical words of each category of WordNet nouns, meaning those that are frequent in its definitions
 * and rare in the others.
 *
 * This does by hand what Spark's HashingTF and IDF do: it aggregates the same pairs in two ways and joins the results
 * by word. The counts are cached because both aggregations read them.
 */
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { CATEGORIES, definitionWords, isEntry, wordnetFile } from "./data/wordnet.ts";

/** Returns the `first` most typical words of each category, highest score first. */
export async function typicalWords(vc: VolleyContext, path: string, first: number): Promise<Map<string, string[]>> {
  const counts = vc
    .textFile(path)
    .filter(isEntry)
    .flatMap((line) => {
      const category = CATEGORIES[Number(line.slice(9, 11))]!;
      return definitionWords(line).map((word) => ({ word, category }));
    })
    .map((use) => [use, 1])
    .reduceByKey((a, b) => a + b)
    .map(([{ word, category }, count]): [string, { category: string; count: number }] => [word, { category, count }])
    .cache();

  const categories = await counts
    .map(([, { category }]) => category)
    .distinct()
    .count();
  const inverseFrequency = counts
    .mapValues(() => 1)
    .reduceByKey((a, b) => a + b)
    .mapValues((uses) => Math.log(categories / uses));

  return counts
    .join(inverseFrequency)
    .map(([word, [{ category, count }, idf]]): [string, { word: string; score: number }] => [
      category,
      { word, score: count * idf },
    ])
    .groupByKey()
    .mapValues((words) =>
      words
        .sort((a, b) => b.score - a.score || (a.word < b.word ? -1 : 1))
        .slice(0, first)
        .map(({ word }) => word),
    )
    .collectAsMap();
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "TF-IDF" });
  for (const [category, words] of await typicalWords(vc, wordnetFile("data.noun"), 5)) {
    console.log(`${category.padStart(14)}  ${words.join(", ")}`);
  }
  await vc.stop();
}
