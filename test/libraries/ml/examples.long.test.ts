import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { datasetFile } from "../../../examples/data/vega.ts";
import { classifyPenguins } from "../../../examples/ml-classification.ts";
import { clusterZipCodes } from "../../../examples/ml-clustering.ts";
import { explainRatings } from "../../../examples/ml-feature-importance.ts";
import { readDefinitions, removeNearDuplicates } from "../../../examples/ml-near-duplicates.ts";
import { recommendRoutes } from "../../../examples/ml-recommendation.ts";
import { useStrictWarnings } from "../../kit/warnings.ts";
import { exactSimilarPairs } from "./exact-search.ts";
import { useContext } from "./kit.ts";

useStrictWarnings();

const context = useContext();

it("classifies held-out penguins", async () => {
  const { accuracy, species } = await classifyPenguins(context());
  expect(accuracy).toBeGreaterThan(0.93);
  expect(species).toBe("Gentoo");
});

it("explains a forest by the names of its features, and scores the films without a rating", async () => {
  const { auc, importances, unrated } = await explainRatings(context());
  const names = importances.map(({ name }) => name);
  expect(auc).toBeGreaterThan(0.8);
  expect([names.length, names[0]]).toEqual([10, "Rotten Tomatoes Rating"]);
  expect(names).toEqual(expect.arrayContaining(["Source", "Major Genre=Drama"]));
  const films: Record<string, unknown>[] = JSON.parse(readFileSync(datasetFile("movies.json"), "utf8"));
  expect(unrated).toHaveLength(films.filter((film) => film["IMDB Rating"] === null).length);
});

it("separates the east of the United States from the west", async () => {
  const [result] = await clusterZipCodes(context(), [2]);
  expect(result!.silhouette).toBeGreaterThan(0.65);
  expect(result!.centers.map(([, longitude]) => longitude! < -100).sort()).toEqual([false, true]);
});

it("recommends held-out routes better than popularity does", async () => {
  const { recall, baseline, forHonolulu } = await recommendRoutes(context());
  expect(recall).toBeGreaterThan(baseline + 0.03);
  expect(forHonolulu).toHaveLength(10);
});

it("removes near-duplicate definitions, and only those", async () => {
  const texts = readDefinitions(context(), "noun").filter(({ id }) => id < "noun-01700000");
  const all = await texts.collect();
  const pairs = [...exactSimilarPairs(all, 0.75)].map((pair) => pair.split(" "));
  const kept = new Set((await (await removeNearDuplicates(texts, 0.25)).kept.collect()).map(({ id }) => id));
  expect(pairs.length).toBeGreaterThan(20);
  expect(pairs.filter((pair) => pair.every((id) => kept.has(id))).length).toBeLessThan(0.05 * pairs.length);
  const similar = new Set(pairs.flat());
  expect(all.filter(({ id }) => !kept.has(id) && !similar.has(id))).toEqual([]);
});
