/** The examples of `volley/graph` and `volley/mapreduce`, compared with graphology and plain arrays. */

import { DirectedGraph } from "graphology";
import { countConnectedComponents } from "graphology-components";
import { centrality } from "graphology-metrics";
import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { textInput } from "volley/mapreduce";
import { analyzeVerbs } from "../../../examples/graph-wordnet.ts";
import { invertedIndex } from "../../../examples/mapreduce-inverted-index.ts";
import { longestDefinitions } from "../../../examples/mapreduce-secondary-sort.ts";
import { wordCount } from "../../../examples/mapreduce-word-count.ts";
import { useStrictWarnings } from "../../kit/warnings.ts";
import { countOf, dictLines, dictPath, glossWords, groupOf } from "./kit.ts";

useStrictWarnings();

let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
});
afterAll(() => vc.stop());

it("graph-wordnet", { timeout: 120_000 }, async () => {
  const graph = new DirectedGraph();
  for (const line of dictLines("data.verb")) {
    const fields = line.split(" ");
    graph.mergeNode(fields[0], { word: fields[4] });
    for (const [index, field] of fields.entries()) if (field === "@") graph.mergeEdge(fields[0], fields[index + 1]);
  }
  const ranks = centrality.pagerank(graph, { tolerance: 1e-10, getEdgeWeight: null });
  const best = graph.nodes().sort((a, b) => ranks[b]! - ranks[a]!);
  const depthOf = (node: string): number => 1 + Math.max(0, ...graph.outNeighbors(node).map(depthOf));

  const { central, families, longestChain } = await analyzeVerbs(vc, dictPath("data.verb"));
  expect(central.map(([word]) => word)).toEqual(best.slice(0, 5).map((node) => graph.getNodeAttribute(node, "word")));
  expect(families).toBe(countConnectedComponents(graph));
  expect(longestChain).toHaveLength(Math.max(...graph.nodes().map(depthOf)));
});

it("mapreduce-word-count", async () => {
  const { rows, counters } = await wordCount.collect(textInput(vc, dictPath("data.adv")));
  expect(new Map(rows)).toEqual(countOf(dictLines("data.adv").flatMap(glossWords)));
  expect(counters.lines?.license).toBe(counters.task.MAP_INPUT_RECORDS - dictLines("data.adv").length);
});

it("mapreduce-inverted-index", async () => {
  // Each WordNet entry starts with its own byte offset.
  const uses = dictLines("data.adv").flatMap((line) =>
    [...new Set(glossWords(line))].map((word) => ({ word, place: `data.adv:${Number(line.slice(0, 8))}` })),
  );
  const expected = [...groupOf(uses, ({ word }) => word)].map(([word, all]) => [
    word,
    all.map((use) => use.place).sort(),
  ]);
  const { rows } = await invertedIndex.collect(textInput(vc, dictPath("data.adv"), 3));
  expect(rows.map(String).sort()).toEqual(expected.map(String).sort());
});

it("mapreduce-secondary-sort", async () => {
  const categories = groupOf(dictLines("data.verb"), (line) => Number(line.split(" ")[1]));
  const { rows } = await longestDefinitions.collect(textInput(vc, dictPath("data.verb")));
  expect(rows).toHaveLength(categories.size);
  for (const [category, verbs] of rows) {
    const lengths = categories.get(category)!.map((line) => glossWords(line).length);
    expect(verbs.map(({ length }) => length)).toEqual(lengths.sort((a, b) => b - a).slice(0, 3));
  }
});
