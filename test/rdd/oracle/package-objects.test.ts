/** One step parses real files with a real package, and the next edits or reads their parts. The oracle is an array. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "acorn";
import { load } from "cheerio";
import { analyze } from "eslint-scope";
import postcss from "postcss";
import { globSync } from "tinyglobby";
import { describe, expect, it } from "vitest";
import type { RDD } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

function textsOf(pattern: string): string[] {
  const paths = globSync(pattern, { cwd: join(import.meta.dirname, "../../.."), absolute: true }).sort();
  return paths.slice(0, 3).map((path) => readFileSync(path, "utf8"));
}

interface Task<T = unknown> {
  readonly name: string;
  readonly texts: string[];
  first(text: string): T;
  second(parsed: T): unknown;
}

const task = <T>(definition: Task<T>): Task => definition;

const TASKS = [
  task({
    name: "cheerio",
    // The README of a package often starts with HTML.
    texts: textsOf("node_modules/{cheerio,fastify,zod}/{README,Readme}.md"),
    first(html) {
      const $ = load(html);
      return { page: { $ }, links: $("a").toArray() };
    },
    second({ page, links }) {
      for (const link of links) link.attribs["rel"] = "nofollow";
      return page.$.html();
    },
  }),
  task({
    name: "postcss",
    texts: textsOf("node_modules/istanbul-reports/lib/**/*.css"),
    first(css) {
      const root = postcss.parse(css);
      return [() => root.toString(), root.nodes] as const;
    },
    second([print, nodes]) {
      for (const node of nodes) {
        if (node.type === "rule") node.selector = `.app ${node.selector}`;
      }
      return print();
    },
  }),
  task({
    name: "eslint-scope",
    texts: textsOf("node_modules/postcss/lib/{container,input,node}.js"),
    first(source) {
      const tree = parse(source, { ecmaVersion: 2022, ranges: true });
      return { tree, scopes: analyze(tree as never, { ecmaVersion: 2022 }) };
    },
    second: ({ tree, scopes }) =>
      tree.body.flatMap((node) => scopes.getDeclaredVariables(node as never).map(({ name }) => name)),
  }),
];

const ROUTES: Record<string, (texts: RDD<string>, f: (text: string) => unknown) => RDD<unknown>> = {
  map: (texts, f) => texts.map(f),
  flatMap: (texts, f) => texts.flatMap((text) => [f(text)]),
  flatMapValues: (texts, f) =>
    texts
      .keyBy(() => [0])
      .flatMapValues((text) => [f(text)])
      .values(),
  mapAsync: (texts, f) => texts.mapAsync(async (text) => f(text)),
  flatMapAsync: (texts, f) => texts.flatMapAsync(async (text) => [f(text)]),
  filterAsync: (texts, f) => texts.map(f).filterAsync(async () => true),
  mapPartitions: (texts, f) => texts.mapPartitions((rows) => Array.from(rows, f)),
  mapPartitionsWithIndex: (texts, f) => texts.mapPartitionsWithIndex((_, rows) => Array.from(rows, f)),
  mapPartitionsAsync: (texts, f) => texts.mapPartitionsAsync(async (rows) => Array.from(rows, f)),
  zipPartitions: (texts, f) => texts.zipPartitions(texts, (rows) => Array.from(rows, f)),
  barrier: (texts, f) => texts.barrier().mapPartitions((rows) => Array.from(rows, f)),
  // These repeat values, but cannot copy these ones as a whole.
  cartesian: (texts, f) =>
    texts
      .map(f)
      .cartesian(texts.context.range(0, 1, 1, 1))
      .keys(),
  sliding: (texts, f) =>
    texts
      .map(f)
      .sliding(1)
      .map(([row]) => row),
  broadcastJoin: (texts, f) =>
    texts
      .map(f)
      .keyBy(() => 0)
      .broadcastJoin(texts.context.parallelize<[number, number]>([[0, 0]]))
      .values()
      .keys(),
};

onEveryMaster("a function that is split into two steps", (context) => {
  describe.each(TASKS)("with $name", ({ texts, first, second }) => {
    it.each(Object.entries(ROUTES))("keeps its answer after %s", async (_, route) => {
      expect(texts).toHaveLength(3);
      const parsed = route(context().parallelize(texts, 1), first);
      expect(await parsed.map(second).collect()).toEqual(texts.map(first).map(second));
    });
  });
});
