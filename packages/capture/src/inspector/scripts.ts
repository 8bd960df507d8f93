/**
 * The scripts of this process by V8 script id, with their name, source, source map URL and imports. Cached for the life
 * of the process.
 */

import { existsSync, readFileSync } from "node:fs";
import { sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { getCallSites } from "node:util";
import { isFilePath, isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { hooksSource } from "@volley/engine/lib/call-sites/hooks-sources.js";
import { SourceCode } from "../source/source-code.js";
import { memoizePerCapture } from "./capture-memo.js";
import { type Inspector, type ParsedScript, parsedScripts } from "./inspector.js";
import { countedScripts } from "./script-counts.js";
import { strippedByNode } from "./stripped-by-node.js";

/** The most frames that `getCallSites` returns. */
const CALL_SITES_MAX = 200;

export interface SourceLocation {
  /** V8's name for the script. */
  readonly file: string;
  /** 0-based. */
  readonly line: number;
  /** 0-based. */
  readonly column: number;
}

export class Script {
  readonly url: string;
  readonly sourceMapURL: string;
  readonly source: string;
  #lineStarts: number[] | undefined;
  #code: SourceCode | undefined;

  constructor(notice: ParsedScript, source: string) {
    this.url = notice.url;
    this.sourceMapURL = notice.sourceMapURL;
    this.source = source;
  }

  /** The file's path, without scheme and query, or "" for code that has no file. */
  get path(): string {
    return scriptPath(this.url);
  }

  get code(): SourceCode {
    this.#code ??= SourceCode.ofLoadedModule(this.source);
    return this.#code;
  }

  /**
   * Finds the start of a function's source, given V8's position inside it. Returns undefined if the text is not at that
   * position.
   */
  startOf(text: string, line: number, column: number): { offset: number; line: number; column: number } | undefined {
    const starts = this.#starts();
    const inside = (starts[line] ?? 0) + column;
    const offset = this.source.lastIndexOf(text, inside);
    if (offset < 0 || offset + text.length <= inside) return undefined;
    let row = line;
    while (row > 0 && starts[row]! > offset) row--;
    return { offset, line: row, column: offset - starts[row]! };
  }

  #starts(): number[] {
    if (this.#lineStarts === undefined) {
      this.#lineStarts = [0];
      for (const match of this.source.matchAll(/\r\n|[\n\r\u2028\u2029]/g))
        this.#lineStarts.push(match.index + match[0].length);
    }
    return this.#lineStarts;
  }

  /** Whether the script starts with a "use strict" directive. */
  get isStrict(): boolean {
    // The script of `new Function` is one function.
    const source = this.url === "" ? this.source.replace(/^\(function anonymous\([\w$, ]*\n\) \{/, "") : this.source;
    // Comments must match unambiguously: bundles start with dozens, and backtracking would be exponential.
    return /^(?:#![^\n]*\n)?(?:\s|\/\*[^*]*\*+(?:[^/*][^*]*\*+)*\/|\/\/[^\n]*\n)*(["'])use strict\1/.test(source);
  }
}

export function scriptPath(url: string): string {
  if (url.startsWith("file:")) return fileURLToPath(url.replace(/[?#].*$/, ""));
  if (!isFilePath(url)) return "";
  const path = url.replace(/\?.*$/, "");
  // Vite writes the paths of Windows with slashes.
  return path.startsWith("/") ? path : path.replaceAll("/", sep);
}

const urls = new Map<string, string>();
const scripts = new Map<string, Script>();
const urlToScript = new Map<string, Script>();
let userScripts = 0;

/** Returns the number of user scripts that captures have seen. */
export function userScriptCount(): number {
  return userScripts;
}

/** A function's source text and its location as reported by V8. */
export interface LocatedFunction {
  readonly scriptId: string;
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

/**
 * Lists script names from V8's coverage counters. This is tens of times faster than the Debugger domain, which hashes
 * every source first. It is still memoized, because V8 also lists every function.
 */
const scriptNames = memoizePerCapture(countedScripts);

/** The script of a function. V8 is asked once for each script. */
export function scriptOf(located: LocatedFunction, inspector: Inspector): Script | undefined {
  const known = scripts.get(located.scriptId);
  if (known !== undefined) return known;
  const script = plainFile(located) ?? listedFile(located, inspector) ?? debuggedScript(located.scriptId, inspector);
  if (script === undefined) return undefined;
  scripts.set(located.scriptId, script);
  if (!script.url.startsWith("node:") && !isPackageFile(script.url)) userScripts++;
  urlToScript.set(script.url, script);
  return script;
}

/**
 * Gets a script without the debugger if no loader of another package has transformed it, which is verified by finding the
 * function at the expected position.
 */
function plainFile({ scriptId, line, column, text }: LocatedFunction): Script | undefined {
  const notice = parsedScripts.get(scriptId);
  // Loaders transform user files, and may leave this function's position unchanged.
  if (notice !== undefined && !isPackageFile(notice.url)) return undefined;
  if (notice === undefined && !urls.has(scriptId)) findName(scriptId);
  const url = urls.get(scriptId) ?? notice?.url;
  if (url === undefined) return undefined;
  if (url.startsWith("node:")) return new Script({ scriptId, url, sourceMapURL: "" }, "");
  const source = /\.[cm]?js$/.test(url) ? sourceOnDisk(scriptPath(url)) : compiledTypeScript(url);
  if (source === undefined) return undefined;
  const script = new Script({ scriptId, url, sourceMapURL: sourceMapLink(source) }, source);
  return script.startOf(text, line, column) === undefined ? undefined : script;
}

/** The file that has called the action is on the stack, and usually defines the functions. */
function findName(scriptId: string): void {
  const sites = getCallSites(CALL_SITES_MAX, { sourceMap: false });
  const name = sites.find((site) => site.scriptId === scriptId)?.scriptName ?? "";
  if (name.startsWith("file:")) urls.set(scriptId, name);
  else if (isFilePath(name)) urls.set(scriptId, pathToFileURL(name).href);
  else for (const script of scriptNames()) urls.set(script.scriptId, script.url);
}

/**
 * Like `plainFile`, for a file without coverage counters. The Debugger domain is enabled only to get the name, because
 * it doubles the cost of inspecting functions.
 */
function listedFile(located: LocatedFunction, inspector: Inspector): Script | undefined {
  if (parsedScripts.has(located.scriptId)) return undefined;
  inspector.listScripts();
  const script = plainFile(located);
  if (script !== undefined) inspector.stopDebugging();
  return script;
}

/** Returns a TypeScript file as the hooks of `volley run` or Node itself have compiled it. The caller verifies that. */
function compiledTypeScript(url: string): string | undefined {
  if (!/\.[cm]?ts$/.test(url)) return undefined;
  return hooksSource(url) ?? strippedByNode(sourceOnDisk(scriptPath(url)));
}

export function sourceOnDisk(path: string): string | undefined {
  return existsSync(path) ? readFileSync(path, "utf8").replace(/^\uFEFF/, "") : undefined;
}

/** Returns a source's last `sourceMappingURL`, or "" if it has none. */
export function sourceMapLink(source: string): string {
  const at = source.lastIndexOf("//# sourceMappingURL=");
  return at < 0 ? "" : (/^\S+/.exec(source.slice(at + "//# sourceMappingURL=".length))?.[0] ?? "");
}

function debuggedScript(scriptId: string, inspector: Inspector): Script | undefined {
  if (!parsedScripts.has(scriptId)) inspector.listScripts();
  const notice = parsedScripts.get(scriptId);
  if (notice === undefined) return undefined;
  return new Script(notice, notice.url.startsWith("node:") ? "" : inspector.scriptSource(scriptId));
}

/** Looks up a script that a capture has seen, by V8's name for it. */
export function scriptByUrl(url: string): Script | undefined {
  return urlToScript.get(url);
}
