/**
 * Near-duplicate removal with `volley/ml` and `volley/graph`: WordNet's definitions that have almost the same words.
 *
 * MinHash finds the similar pairs without comparing all pairs. Connected components join the pairs into groups, and the
 * text with the lowest id in each group is kept.
 */
import { fileURLToPath } from "node:url";
import { type RDD, VolleyContext } from "volley";
import { Graph } from "volley/graph";
import { hashingTF, minHashLSH } from "volley/ml";
import { definitionWords, isEntry, wordnetFile } from "./data/wordnet.ts";

export interface Text {
  id: string;
  words: string[];
}

/** Reads the definitions of one part of speech: "noun", "verb", "adj" or "adv". */
export function readDefinitions(vc: VolleyContext, part: string): RDD<Text> {
  return vc
    .textFile(wordnetFile(`data.${part}`), 2)
    .filter(isEntry)
    .map((line) => ({ id: `${part}-${line.slice(0, 8)}`, words: definitionWords(line) }))
    .filter(({ words }) => words.length > 0);
}

/** Returns an edge for each pair of texts whose sets of words have a Jaccard distance below `maxDistance`. */
export function similarPairs(texts: RDD<Text>, maxDistance: number) {
  const sets = hashingTF({ inputCol: "words", outputCol: "features", numFeatures: 2 ** 30 })
    .transform(texts)
    .map(({ id, features }) => ({ id, features }));
  return minHashLSH({ inputCol: "features", outputCol: "hashes" })
    .approxSimilarityJoin(sets, sets, maxDistance)
    .filter(({ datasetA, datasetB }) => datasetA.id < datasetB.id)
    .map(({ datasetA, datasetB, distCol }) => ({ srcId: datasetA.id, dstId: datasetB.id, attr: distCol }));
}

/** Returns the texts to keep, and for each of the others its id and that of the text that replaces it. */
export async function removeNearDuplicates(texts: RDD<Text>, maxDistance: number) {
  const groups = await Graph.fromEdges(similarPairs(texts, maxDistance), null).connectedComponents();
  const replaced = groups.vertices.filter(([id, lowest]) => id !== lowest);
  const kept = texts
    .keyBy(({ id }) => id)
    .subtractByKey(replaced)
    .values();
  return { kept, replaced };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "ml-near-duplicates" });
  const texts = readDefinitions(vc, "noun").cache();
  const { kept, replaced } = await removeNearDuplicates(texts, 0.2);
  console.log(`${await kept.count()} of ${await texts.count()} definitions remain. The largest groups:`);
  const sizes = replaced.map(([, lowest]): [string, number] => [lowest, 1]).reduceByKey((a, b) => a + b);
  const groups = sizes.join(texts.keyBy(({ id }) => id)).values();
  for (const [count, { words }] of await groups.top(5, (a, b) => a[0] - b[0]))
    console.log(`  ${count + 1} like "${words.join(" ")}"`);
  await vc.stop();
}
