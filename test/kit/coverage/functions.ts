/** Reads which functions of the sources have run, from V8's counts for the bundles and from Vitest's report. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { originalPositionFor, TraceMap } from "@jridgewell/trace-mapping";
import { DIST, ROOT } from "../../../scripts/workspace.mjs";

export interface SourceFunction {
  /** Relative to the repository. */
  readonly file: string;
  readonly line: number;
  readonly name: string;
  readonly hasRun: boolean;
  /**
   * A task has run a function of the same bundle and the same length from its source text, as it does with the callbacks
   * of RDD operators. V8 does not report where such a function came from, so it can be another one.
   */
  readonly mayHaveRunAsText: boolean;
}

/** The functions of one bundle. Offsets and lengths are in characters. */
interface BundleCounts {
  readonly size: number;
  readonly offsetToFunction: Map<number, { name: string; length: number; hasRun: boolean }>;
  readonly lengthsRunAsText: Set<number>;
}

/**
 * Merges the files that the drivers, executors and slots have written. V8 leaves out the functions inside a function that
 * never ran.
 */
export function bundledFunctions(directory: string): SourceFunction[] {
  // Several bundles can contain the same function.
  const positionToFunction = new Map<string, SourceFunction>();
  for (const [bundle, { offsetToFunction, lengthsRunAsText }] of countsByBundle(directory)) {
    const map = new TraceMap(readFileSync(`${bundle}.map`, "utf8"));
    const lineStarts = Array.from(readFileSync(bundle, "latin1").matchAll(/^/gm), ({ index }) => index);
    for (const [offset, { name, length, hasRun }] of offsetToFunction) {
      const index = lineStarts.findLastIndex((start) => start <= offset);
      const { source, line, column } = originalPositionFor(map, {
        line: index + 1,
        column: offset - lineStarts[index]!,
      });
      if (source === null) continue;
      const file = relative(ROOT, resolve(dirname(bundle), source));
      const position = `${file}:${line}:${column}`;
      if (hasRun || !positionToFunction.has(position))
        positionToFunction.set(position, { file, line, name, hasRun, mayHaveRunAsText: lengthsRunAsText.has(length) });
    }
  }
  return [...positionToFunction.values()];
}

function countsByBundle(directory: string): Map<string, BundleCounts> {
  const bundleToCounts = new Map<string, BundleCounts>();
  for (const { url, functions } of scriptsIn(directory)) {
    const bundle = url.startsWith("file:") ? fileURLToPath(url) : url;
    if (dirname(bundle) !== join(DIST, "code")) continue;
    if (!bundleToCounts.has(bundle))
      bundleToCounts.set(bundle, {
        size: statSync(bundle).size,
        offsetToFunction: new Map(),
        lengthsRunAsText: new Set(),
      });
    const { size, offsetToFunction, lengthsRunAsText } = bundleToCounts.get(bundle)!;
    // Source text is compiled under the name of its bundle, but as a script with offsets of its own.
    const outermost = functions[0]?.ranges[0];
    const isText = outermost?.startOffset === 0 && outermost.endOffset < size;
    // The first two functions of such a script are the script itself and the factory.
    for (const { functionName: name, ranges } of isText ? functions.slice(2) : functions) {
      const { startOffset, endOffset, count } = ranges[0]!;
      const length = endOffset - startOffset;
      if (isText) {
        if (count > 0) lengthsRunAsText.add(length);
      } else if (count > 0 || !offsetToFunction.has(startOffset))
        offsetToFunction.set(startOffset, { name, length, hasRun: count > 0 });
    }
  }
  return bundleToCounts;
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
