/** Reads which functions of the sources have run, from V8's counts for the bundles and from Vitest's report. */

import { readdirSync, readFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { originalPositionFor, TraceMap } from "@jridgewell/trace-mapping";
import { DIST, ROOT } from "../../scripts/workspace.mjs";

export interface SourceFunction {
  /** Relative to the repository. */
  readonly file: string;
  readonly line: number;
  readonly name: string;
  readonly hasRun: boolean;
}

/**
 * Merges the files that the drivers, executors and slots have written. V8 leaves out the functions inside a function that
 * never ran.
 */
export function bundledFunctions(directory: string): SourceFunction[] {
  const bundleToFunctions = new Map<string, Map<number, { name: string; hasRun: boolean }>>();
  for (const script of scriptsIn(directory)) {
    const bundle = script.url.startsWith("file:") ? fileURLToPath(script.url) : script.url;
    if (dirname(bundle) !== join(DIST, "code")) continue;
    const offsetToFunction = bundleToFunctions.get(bundle) ?? new Map();
    bundleToFunctions.set(bundle, offsetToFunction);
    for (const { functionName: name, ranges } of script.functions) {
      const { startOffset, count } = ranges[0]!;
      if (count > 0 || !offsetToFunction.has(startOffset))
        offsetToFunction.set(startOffset, { name, hasRun: count > 0 });
    }
  }
  // Several bundles can contain the same function.
  const positionToFunction = new Map<string, SourceFunction>();
  for (const [bundle, offsetToFunction] of bundleToFunctions) {
    const map = new TraceMap(readFileSync(`${bundle}.map`, "utf8"));
    const lineStarts = Array.from(readFileSync(bundle, "latin1").matchAll(/^/gm), ({ index }) => index);
    for (const [offset, { name, hasRun }] of offsetToFunction) {
      const index = lineStarts.findLastIndex((start) => start <= offset);
      const { source, line, column } = originalPositionFor(map, {
        line: index + 1,
        column: offset - lineStarts[index]!,
      });
      if (source === null) continue;
      const file = relative(ROOT, resolve(dirname(bundle), source));
      const position = `${file}:${line}:${column}`;
      if (hasRun || !positionToFunction.has(position)) positionToFunction.set(position, { file, line, name, hasRun });
    }
  }
  return [...positionToFunction.values()];
}

function* scriptsIn(directory: string): Generator<Profiler.ScriptCoverage> {
  for (const name of readdirSync(directory)) {
    try {
      yield* JSON.parse(readFileSync(join(directory, name), "utf8")).result;
    } catch (error) {
      // A test has killed the process while it wrote the file.
      if (!(error instanceof SyntaxError)) throw error;
    }
  }
}

interface IstanbulFile {
  readonly fnMap: Record<string, { readonly decl: { readonly start: { readonly line: number } } }>;
  readonly f: Record<string, number>;
}

/** Returns `file:line` of each function that has run according to a report in Istanbul's JSON format. */
export function linesOfCalledFunctions(report: string): Set<string> {
  const files: Record<string, IstanbulFile> = JSON.parse(readFileSync(report, "utf8"));
  return new Set(
    Object.entries(files).flatMap(([path, { fnMap, f }]) =>
      Object.entries(fnMap).flatMap(([id, { decl }]) =>
        f[id]! > 0 ? `${relative(ROOT, path)}:${decl.start.line}` : [],
      ),
    ),
  );
}
