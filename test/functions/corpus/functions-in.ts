/**
 * Finds the functions with one or two parameters in the files under some directories, both as written and as tsx transforms
 * them.
 */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { isFunctionNode, nodesOf } from "@volley/engine/analysis/syntax.js";
import { parse } from "acorn";
import { transformSync } from "esbuild";

const FILE_BYTES_MAX = 1 << 20;
const SOURCE_LENGTH_MAX = 1500;

export function functionsIn(directories: readonly string[]): { texts: Set<string>; unreadFiles: number } {
  const found = { texts: new Set<string>(), unreadFiles: 0 };
  const paths = directories.flatMap((directory) =>
    readdirSync(directory, { recursive: true }).map((name) => join(directory, String(name))),
  );
  for (const path of paths.filter(isSource)) {
    try {
      const [written, loader] = [readFileSync(path, "utf8"), path.endsWith(".ts") ? "ts" : "js"] as const;
      const dense = transformSync(written, { loader, minifyWhitespace: true }).code;
      for (const source of loader === "js" ? [dense, written] : [dense])
        for (const text of functionSourcesIn(source)) found.texts.add(text);
    } catch {
      // Sloppy scripts, and fixtures that are broken on purpose.
      found.unreadFiles++;
    }
  }
  return found;
}

function isSource(path: string): boolean {
  return /(?<!\.d)\.(?:m?js|ts)$/.test(path) && statSync(path).isFile() && statSync(path).size < FILE_BYTES_MAX;
}

function* functionSourcesIn(source: string): Iterable<string> {
  for (const node of nodesOf(parse(source, { ecmaVersion: "latest", sourceType: "module" }))) {
    if (!isFunctionNode(node) || node.async || ![1, 2].includes(node.params.length)) continue;
    const text = source.slice(node.start, node.end);
    const isMethod = node.type === "FunctionExpression" && text.startsWith("(");
    if (!isMethod && text.length <= SOURCE_LENGTH_MAX) yield text;
  }
}
