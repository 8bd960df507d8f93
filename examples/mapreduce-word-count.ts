/**
 * Word count with `volley/mapreduce`: counts the words in WordNet's definitions of adverbs. This is Hadoop's WordCount,
 * in which the reducer is also the combiner, with a counter for the skipped lines.
 */
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { mapReduce, textInput } from "volley/mapreduce";
import { definitionWords, isEntry, wordnetFile } from "./data/wordnet.ts";

function sum(word: string, counts: Iterable<number>): [string, number][] {
  let total = 0;
  for (const count of counts) total += count;
  return [[word, total]];
}

export const wordCount = mapReduce({
  *mapper(_position: unknown, line: string, context) {
    if (isEntry(line)) {
      for (const word of definitionWords(line)) yield [word, 1];
    } else {
      context.getCounter("lines", "license").increment();
    }
  },
  combiner: sum,
  reducer: sum,
  numReduceTasks: 2,
});

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "MapReduce word count" });
  const { rows, counters } = await wordCount.collect(textInput(vc, wordnetFile("data.adv")));
  for (const [word, count] of rows.sort((a, b) => b[1] - a[1]).slice(0, 10)) console.log(`${count}\t${word}`);
  console.log(counters);
  await vc.stop();
}
