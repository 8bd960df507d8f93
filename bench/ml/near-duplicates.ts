/**
 * npm run bench ml near-duplicates
 *
 * Removes near-duplicates from a tenth of WordNet's 117,000 definitions and from all of them. Reports the share of the
 * pairs with a Jaccard similarity above 0.8 that MinHash finds, and the CPU time of the removal in all processes.
 */

import { VolleyContext } from "volley";
import { readDefinitions, removeNearDuplicates, similarPairs } from "../../examples/ml-near-duplicates.ts";
import { exactSimilarPairs } from "../../test/libraries/ml/exact-search.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const vc = await VolleyContext.create({ master: "local[2]", progress: false });
const all = await vc.union(["noun", "verb", "adj", "adv"].map((part) => readDefinitions(vc, part))).collect();
const tenth = all.slice(0, all.length / 10);

async function measure(definitions: typeof all) {
  const texts = vc.parallelize(definitions, 4).cache();
  await texts.count();
  const before = usageOfTree(process.pid).cpuSeconds;
  const kept = await (await removeNearDuplicates(texts, 0.2)).kept.count();
  const seconds = usageOfTree(process.pid).cpuSeconds - before;
  return { texts, kept, seconds };
}

// The first run warms the engine up.
await measure(tenth);
const [small, large] = [await measure(tenth), await measure(all)];
const found = new Set((await similarPairs(large.texts, 0.2).collect()).map(({ srcId, dstId }) => `${srcId} ${dstId}`));
await vc.stop();
const exact = [...exactSimilarPairs(all, 0.8)];
const recall = exact.filter((pair) => found.has(pair)).length / exact.length;
console.log(`${large.kept} of ${all.length} texts remain`);
console.log(`recall: ${(100 * recall).toFixed(2)}% of ${exact.length} pairs (target: 95%)`);
const ratio = (large.seconds / small.seconds).toFixed(1);
console.log(`CPU seconds: ${small.seconds.toFixed(1)} and ${large.seconds.toFixed(1)}, ratio ${ratio} (target: 15)`);
