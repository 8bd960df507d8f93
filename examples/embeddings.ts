/**
 * Computes sentence embeddings of WordNet's definitions of foods with a local model, saves them as Parquet, and
 * removes the definitions that mean almost the same as an earlier one.
 *
 * Run `npm install --no-save @huggingface/transformers@3` first. The model is downloaded on first use. The arguments are
 * a directory for the output and the memoized results, and the number of definitions. A second run computes only the
 * embeddings that the first has not.
 */
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { nearestNeighborsJoin } from "volley/ml";
import { z } from "zod";
import { CATEGORIES, isEntry, wordnetFile } from "./data/wordnet.ts";

interface Extractor {
  (texts: string[], options: object): Promise<{ tolist(): number[][] }>;
  dispose(): Promise<void>;
}

const [directory = join(tmpdir(), "food-embeddings"), count = "1000"] = process.argv.slice(2);
const transformers = process.env["TRANSFORMERS_MODULE"] ?? "@huggingface/transformers";

async function loadModel(): Promise<Extractor> {
  const { pipeline } = await import(transformers);
  // Every slot has its own model, so each model gets one thread.
  const options = { dtype: "q8", session_options: { intraOpNumThreads: 1 } };
  return pipeline("feature-extraction", "Xenova/all-MiniLM-L6-v2", options);
}

// Download the model once, because executors that fill the same cache at the same time would damage it.
await (await loadModel()).dispose();

// The native addon of ONNX Runtime supports one thread per process, so each executor has one slot.
const vc = await VolleyContext.create({ master: "local-cluster[2,1,1024]", appName: "embeddings" });
const model = vc.resource(loadModel, (extractor) => extractor.dispose());

const foods = await vc
  .textFile(wordnetFile("data.noun"))
  .filter((line) => isEntry(line) && CATEGORIES[Number(line.split(" ")[1])] === "food")
  .map((line) => ({ word: line.split(" ")[4]!, text: line.slice(line.indexOf(" | ") + 3).trim() }))
  .take(Number(count));

const embedded = vc.parallelize(foods).mapChunksAsync(
  32,
  async (chunk) => {
    const extract = await model.get();
    const texts = chunk.map((food) => food.text);
    const vectors = (await extract(texts, { pooling: "mean", normalize: true })).tolist();
    return chunk.map((food, index) => ({ ...food, embedding: vectors[index]! }));
  },
  { concurrency: 1, memoize: { path: join(directory, "memo-v1"), key: (food) => [food.word, food.text] } },
);

const schema = z.object({ word: z.string(), text: z.string(), embedding: z.array(z.number()) });
await embedded.saveAsParquetFile(join(directory, "parquet"), { schema, mode: "overwrite" });
console.log(`saved ${foods.length} embeddings in ${join(directory, "parquet")}`);

// The join finds every pair of similar definitions. Of each pair, the one that sorts later is a duplicate.
const saved = vc
  .parquetFile(join(directory, "parquet"), { schema })
  .map((food) => ({ ...food, key: `${food.word}: ${food.text}` }));
const duplicates = nearestNeighborsJoin(saved, saved, { inputCol: "embedding", maxDistance: 0.1 })
  .filter(({ datasetA, datasetB }) => datasetA.key > datasetB.key)
  .map(({ datasetA, datasetB }) => [datasetA.key, datasetB.key] as [string, string])
  .cache();
for (const [duplicate, original] of await duplicates.take(3)) console.log(`${duplicate}\n  repeats ${original}`);
const distinct = saved.keyBy((food) => food.key).subtractByKey(duplicates);
console.log(`${await distinct.count()} definitions remain after semantic deduplication`);
await vc.stop();
