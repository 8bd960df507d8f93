/**
 * Maps runtime positions to positions in the user's original files through the script's source map, which is inline
 * (tsx), a separate file, or kept by Vitest. Positions without a map are returned unchanged.
 */

import { readFileSync } from "node:fs";
import { findSourceMap, SourceMap } from "node:module";
import { dirname, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { errorCode } from "@volley/storage/local/file-store.js";
import { isLoadedScript, loadedScripts } from "./loaded-scripts.js";
import { scriptByUrl, scriptPath, sourceMapLink } from "./scripts.js";
import { sourceMapFromVitest } from "./vitest-modules.js";

export interface SourcePosition {
  readonly file: string;
  /** 1-based. */
  readonly line: number;
  /** 1-based. */
  readonly column: number;
}

interface LoadedMap {
  readonly map: SourceMap;
  readonly baseDirectory: string;
}

const maps = new Map<string, LoadedMap | undefined>();

/** `line` and `column` are 1-based; `file` is as a stack frame names it (a path or a file: URL). */
export function mapPosition(file: string, line: number, column: number): SourcePosition {
  const loaded = mapOf(file);
  const entry = loaded?.map.findEntry(line - 1, column - 1);
  if (
    loaded === undefined ||
    entry === undefined ||
    !("originalSource" in entry) ||
    entry.originalSource === undefined
  ) {
    return { file: scriptPath(file) || file, line, column };
  }
  return {
    file: sourceFile(entry.originalSource, loaded.baseDirectory),
    line: entry.originalLine + 1,
    column: entry.originalColumn + 1,
  };
}

/**
 * Whether this process's stack traces are already source-mapped, so that mapping them again would be wrong. This is the
 * case if Node's source maps are enabled (as tsx does) or `Error.prepareStackTrace` is set (as test runners do).
 */
export function stacksAreMapped(): boolean {
  return process.sourceMapsEnabled === true || Error.prepareStackTrace !== undefined;
}

function mapOf(file: string): LoadedMap | undefined {
  if (maps.has(file)) return maps.get(file);
  const path = scriptPath(file);
  if (scriptByUrl(file) === undefined && (path === "" || !isLoadedScript(path))) return undefined;
  const loaded = loadMap(file);
  maps.set(file, loaded);
  return loaded;
}

/** Whether an absolute path is a script that this process has loaded, or the original source of one. */
export function isProgramFile(path: string): boolean {
  if (isLoadedScript(path) || [...maps.values()].some((loaded) => hasSource(loaded, path))) return true;
  return [...loadedScripts().values()].some((url) => !url.includes("node_modules") && hasSource(mapOf(url), path));
}

function hasSource(loaded: LoadedMap | undefined, path: string): boolean {
  return (
    loaded?.map.payload.sources?.some(
      (source) => source !== null && sourceFile(source, loaded.baseDirectory) === path,
    ) === true
  );
}

function loadMap(file: string): LoadedMap | undefined {
  const path = scriptPath(file);
  const baseDirectory = dirname(path);
  const known = findSourceMap(file) ?? findSourceMap(path);
  if (known !== undefined) return { map: known, baseDirectory };
  const ofVitest = sourceMapFromVitest(file) ?? sourceMapFromVitest(path);
  if (ofVitest !== undefined) return { map: new SourceMap(ofVitest), baseDirectory };
  const script = scriptByUrl(file) ?? scriptByUrl(path) ?? scriptByUrl(pathToFileURL(path).href);
  const link =
    script === undefined ? sourceMapLink(readText(path) ?? "") : script.sourceMapURL || sourceMapLink(script.source);
  if (link === "") return undefined;
  const payload = link.startsWith("data:") ? inlineMap(link) : readText(resolve(baseDirectory, decodeURI(link)));
  if (payload === undefined) return undefined;
  const directory = link.startsWith("data:") ? baseDirectory : dirname(resolve(baseDirectory, decodeURI(link)));
  try {
    return {
      map: new SourceMap(JSON.parse(payload) as ConstructorParameters<typeof SourceMap>[0]),
      baseDirectory: directory,
    };
  } catch (error) {
    if (error instanceof SyntaxError) return undefined; // corrupt source map: positions stay unmapped
    throw error;
  }
}

function inlineMap(link: string): string | undefined {
  const comma = link.indexOf(",");
  if (comma < 0) return undefined;
  const data = link.slice(comma + 1);
  return link.slice(0, comma).endsWith(";base64")
    ? Buffer.from(data, "base64").toString("utf8")
    : decodeURIComponent(data);
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if (errorCode(error) !== undefined) return undefined; // no such file: no map
    throw error;
  }
}

function sourceFile(source: string, baseDirectory: string): string {
  if (source.startsWith("file:")) return fileURLToPath(source);
  return resolve(baseDirectory, source);
}
