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
  readonly strings: string[];
  first(text: string): T;
  second(parsed: T): unknown;
}

const task = <T>(definition: Task<T>): Task => definition;

const TASKS = [
  task({
    name: "cheerio",
    // The README of a package often starts with HTML.
    strings: textsOf("node_modules/{cheerio,fastify,zod}/{README,Readme}.md"),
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
    strings: textsOf("node_modules/@vitest/istanbul-lib-report/dist/**/*.css"),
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
    strings: textsOf("node_modules/postcss/lib/{container,input,node}.js"),
    first(source) {
      const tree = parse(source, { ecmaVersion: 2022, ranges: true });
      return { tree, scopes: analyze(tree as never, { ecmaVersion: 2022 }) };
    },
    second: ({ tree, scopes }) =>
      tree.body.flatMap((node) => scopes.getDeclaredVariables(node as never).map(({ name }) => name)),
  }),
];

const ROUTES: Record<string, (strings: RDD<string>, f: (text: string) => unknown) => RDD<unknown>> = {
  map: (strings, f) => strings.map(f),
  flatMap: (strings, f) => strings.flatMap((text) => [f(text)]),
  flatMapValues: (strings, f) =>
    strings
      .keyBy(() => [0])
      .flatMapValues((text) => [f(text)])
      .values(),
  mapAsync: (strings, f) => strings.mapAsync(async (text) => f(text)),
  flatMapAsync: (strings, f) => strings.flatMapAsync(async (text) => [f(text)]),
  filterAsync: (strings, f) => strings.map(f).filterAsync(async () => true),
  mapPartitions: (strings, f) => strings.mapPartitions((rows) => Array.from(rows, f)),
  mapPartitionsWithIndex: (strings, f) => strings.mapPartitionsWithIndex((_, rows) => Array.from(rows, f)),
  mapPartitionsAsync: (strings, f) => strings.mapPartitionsAsync(async (rows) => Array.from(rows, f)),
  zipPartitions: (strings, f) => strings.zipPartitions(strings, (rows) => Array.from(rows, f)),
  barrier: (strings, f) => strings.barrier().mapPartitions((rows) => Array.from(rows, f)),
  // These repeat values, but cannot copy these ones as a whole.
  cartesian: (strings, f) =>
    strings
      .map(f)
      .cartesian(strings.context.range(0, 1, 1, 1))
      .keys(),
  sliding: (strings, f) =>
    strings
      .map(f)
      .sliding(1)
      .map(([row]) => row),
  broadcastJoin: (strings, f) =>
    strings
      .map(f)
      .keyBy(() => 0)
      .broadcastJoin(strings.context.parallelize<[number, number]>([[0, 0]]))
      .values()
      .keys(),
};

onEveryMaster("a function that is split into two steps", (context) => {
  describe.each(TASKS)("with $name", ({ strings, first, second }) => {
    it.each(Object.entries(ROUTES))("keeps its answer after %s", async (_, route) => {
      expect(strings).toHaveLength(3);
      const parsed = route(context().parallelize(strings, 1), first);
      expect(await parsed.map(second).collect()).toEqual(strings.map(first).map(second));
    });
  });
});
