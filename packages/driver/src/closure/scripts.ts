/** Scripts of this process as V8 numbers them: name, source, where the source maps lie, what they import. Kept for the process's life. */

import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { ImportTable } from "@volley/engine/closure/import-table.js";
import { importTable, outermostFunctions } from "@volley/engine/closure/import-table.js";
import { importedNames } from "@volley/engine/closure/imported-names.js";
import { NamedFunctions } from "@volley/engine/closure/named-functions.js";
import { ScriptVariables } from "@volley/engine/closure/script-variables.js";
import { type Inspector, type ScriptNotice, scriptNotices } from "./inspector.js";
import { onceACapture } from "./present-capture.js";
import { countedScripts } from "./script-counts.js";

export interface TextPlace {
  /** As V8 names the script. */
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
  #imports: ImportTable | undefined;
  #importedNames: ReadonlyMap<string, unknown> | undefined;
  #variables: ScriptVariables | undefined;
  #namedFunctions: NamedFunctions | undefined;
  #outermostEnds: ReadonlySet<number> | undefined;

  constructor(notice: ScriptNotice, source: string) {
    this.url = notice.url;
    this.sourceMapURL = notice.sourceMapURL;
    this.source = source;
  }

  /** The file's path, without scheme and query; "" for code that is in no file. */
  get path(): string {
    return scriptPath(this.url);
  }

  get imports(): ImportTable {
    const table = this.#imports ?? importTable(this.source);
    this.#imports = table;
    return table;
  }

  /** Whether `imports` may have a name: costs next to nothing, where that takes a second of a large bundle. */
  mayImport(name: string): boolean {
    this.#importedNames ??= importedNames(this.source);
    return this.#importedNames.has(name);
  }

  /** Costs as much as `imports`. */
  get variables(): ScriptVariables {
    this.#variables ??= new ScriptVariables(this.source);
    return this.#variables;
  }

  get namedFunctions(): NamedFunctions {
    this.#namedFunctions ??= new NamedFunctions(this.source);
    return this.#namedFunctions;
  }

  /** Whether a function stands in no other one, so that it is made when the script is loaded. `end`: of its text. */
  isOutermost(end: number): boolean {
    this.#outermostEnds ??= new Set(outermostFunctions(this.source).map((node) => node.end));
    return this.#outermostEnds.has(end);
  }

  /** Where the text of a function begins, of which V8 gives a place inside; undefined when the text is not there. */
  startOf(text: string, line: number, column: number): { offset: number; line: number; column: number } | undefined {
    const starts = this.#starts();
    const inside = (starts[line] ?? 0) + column;
    const offset = this.source.lastIndexOf(text, inside);
    if (offset < 0 || offset + text.length <= inside) return undefined;
    let row = line;
    while (row > 0 && (starts[row] as number) > offset) row--;
    return { offset, line: row, column: offset - (starts[row] as number) };
  }

  #starts(): number[] {
    if (this.#lineStarts === undefined) {
      this.#lineStarts = [0];
      for (const match of this.source.matchAll(/\r\n|[\n\r\u2028\u2029]/g))
        this.#lineStarts.push(match.index + match[0].length);
    }
    return this.#lineStarts;
  }

  /** Strict from its first line on. */
  get isStrict(): boolean {
    // The script of `new Function` is one function.
    const source = this.url === "" ? this.source.replace(/^\(function anonymous\([\w$, ]*\n\) \{/, "") : this.source;
    // A comment can be read in one way only: bundles begin with dozens, and each second way would double the work.
    return /^(?:#![^\n]*\n)?(?:\s|\/\*[^*]*\*+(?:[^/*][^*]*\*+)*\/|\/\/[^\n]*\n)*(["'])use strict\1/.test(source);
  }
}

export function scriptPath(url: string): string {
  if (url.startsWith("file:")) return fileURLToPath(url.replace(/[?#].*$/, ""));
  return url.startsWith("/") || /^[a-zA-Z]:[\\/]/.test(url) ? url.replace(/\?.*$/, "") : "";
}

const urls = new Map<string, string>();
const scripts = new Map<string, Script>();
const urlToScript = new Map<string, Script>();
let userScripts = 0;

/** How many scripts of the user's own captures have met. */
export function userScriptCount(): number {
  return userScripts;
}

/** A function's text and where V8 says that it is. */
export interface Sighting {
  readonly scriptId: string;
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

/**
 * Names of scripts, from what V8 counts anyway: tens of times faster than the debugger's domain, which hashes every source first. Takes long enough all the
 * same: V8 lists their functions as well.
 */
export const scriptNames = onceACapture(countedScripts);

/** The script of a function. V8 is asked once for each script. */
export function scriptOf(sighting: Sighting, inspector: Inspector): Script | undefined {
  const known = scripts.get(sighting.scriptId);
  if (known !== undefined) return known;
  const script = plainFile(sighting) ?? listedFile(sighting, inspector) ?? debuggedScript(sighting.scriptId, inspector);
  if (script === undefined) return undefined;
  scripts.set(sighting.scriptId, script);
  if (!script.url.startsWith("node:") && !isOfPackage(script.url)) userScripts++;
  urlToScript.set(script.url, script);
  return script;
}

function isOfPackage(url: string): boolean {
  return /[\\/]node_modules[\\/]/.test(url);
}

/** A file that runs as it lies on the disk: no loader has changed it, or the function would stand in another place. */
function plainFile({ scriptId, line, column, text }: Sighting): Script | undefined {
  const notice = scriptNotices.get(scriptId);
  // Loaders change the user's files, and not always where this function stands.
  if (notice !== undefined && !isOfPackage(notice.url)) return undefined;
  if (notice === undefined && !urls.has(scriptId))
    for (const script of scriptNames()) urls.set(script.scriptId, script.url);
  const url = urls.get(scriptId) ?? notice?.url;
  if (url === undefined) return undefined;
  if (url.startsWith("node:")) return new Script({ scriptId, url, sourceMapURL: "" }, "");
  if (!/\.[cm]?js$/.test(url)) return undefined;
  const source = sourceOnDisk(scriptPath(url));
  if (source === undefined) return undefined;
  const script = new Script({ scriptId, url, sourceMapURL: sourceMapLink(source) }, source);
  return script.startOf(text, line, column) === undefined ? undefined : script;
}

/** The same for a file that V8 counts nothing of. Its name is all that is wanted: looks at functions take twice as long while the debugger's domain is on. */
function listedFile(sighting: Sighting, inspector: Inspector): Script | undefined {
  if (scriptNotices.has(sighting.scriptId)) return undefined;
  inspector.listScripts();
  const script = plainFile(sighting);
  if (script !== undefined) inspector.stopDebugging();
  return script;
}

function sourceOnDisk(path: string): string | undefined {
  return existsSync(path) ? readFileSync(path, "utf8").replace(/^\uFEFF/, "") : undefined;
}

/** What a source's last `sourceMappingURL` says; "" without one. */
export function sourceMapLink(source: string): string {
  const at = source.lastIndexOf("//# sourceMappingURL=");
  return at < 0 ? "" : (/^\S+/.exec(source.slice(at + "//# sourceMappingURL=".length))?.[0] ?? "");
}

function debuggedScript(scriptId: string, inspector: Inspector): Script | undefined {
  if (!scriptNotices.has(scriptId)) inspector.listScripts();
  const notice = scriptNotices.get(scriptId);
  if (notice === undefined) return undefined;
  return new Script(notice, notice.url.startsWith("node:") ? "" : inspector.scriptSource(scriptId));
}

/** A script that a capture has met, by V8's name for it. */
export function scriptByUrl(url: string): Script | undefined {
  return urlToScript.get(url);
}
