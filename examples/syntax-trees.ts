/**
 * Parses the source files of a package once, caches the trees, and answers several questions from the cache.
 *
 * Pass the directory of any package. Readers skip names that begin with an underscore, such as `__tests__` and `_lib`,
 * unless they get `includeHidden`.
 */
import { createRequire } from "node:module";
import { dirname, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { type Node, parse } from "acorn";
import { VolleyContext } from "volley";

function* nodesOf(value: unknown): Generator<Node> {
  if (typeof value !== "object" || value === null) return;
  if ("type" in value) yield value as Node;
  for (const child of Object.values(value)) yield* nodesOf(child);
}

/** The tree is stored as plain JSON, which has no bigints. */
function parseSource(source: string): object {
  const tree = parse(source, {
    ecmaVersion: "latest",
    allowImportExportEverywhere: true,
    allowReturnOutsideFunction: true,
  });
  return JSON.parse(JSON.stringify(tree, (_name, value) => (typeof value === "bigint" ? String(value) : value)));
}

export async function surveyPackage(vc: VolleyContext, directory: string) {
  const trees = vc
    .wholeTextFiles(`${directory}/**/*.js`, { includeHidden: true })
    .mapValues((source) => parseSource(source))
    .cache();
  const files = await trees.keys().collect();
  const nodesByType = await trees.flatMap(([, tree]) => Array.from(nodesOf(tree), (node) => node.type)).countByValue();
  const [largest] = await trees.mapValues((tree) => [...nodesOf(tree)].length).max(([, a], [, b]) => a - b);
  return { files: files.map((file) => relative(directory, file)), nodesByType, largest: relative(directory, largest) };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const directory = process.argv[2] ?? dirname(createRequire(import.meta.url).resolve("readable-stream/package.json"));
  const vc = await VolleyContext.create({ appName: "syntax trees" });
  const { files, nodesByType, largest } = await surveyPackage(vc, directory);
  console.log(`${files.length} files have ${nodesByType.get("CallExpression")} calls, and the largest is ${largest}`);
  await vc.stop();
}
