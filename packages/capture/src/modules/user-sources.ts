/** The source code of the user's own files that the program has loaded. */

import { readFileSync } from "node:fs";
import { dirname, isAbsolute } from "node:path";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { errorCode } from "@volley/storage/local/file-store.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import { scriptPath, userScriptCount } from "../inspector/scripts.js";
import { forEachLiveScript, requiredFiles } from "./loaded-files.js";

export interface SourceFile {
  readonly path: string;
  /** The text that runs. If V8 has discarded it, the text on disk, which may be TypeScript. */
  readonly source: string;
}

const scannedScripts = new Set<string>();
const pathToScripts = new Map<string, SourceFile[]>();
const pathToDiskFile = new Map<string, SourceFile>();
let all: readonly SourceFile[] | undefined;
let scriptCountAtLastScan = -1;
const ownDirectory = dirname(scriptPath(import.meta.url));

/**
 * Returns the same array until another file is found. Listing V8's scripts is slow, so it is repeated only if a capture
 * has found a new script, or if the program `mayHaveImported` one since.
 */
export function userSources(mayHaveImported: boolean): readonly SourceFile[] {
  if (mayHaveImported || scriptCountAtLastScan !== userScriptCount()) scanLiveScripts();
  scriptCountAtLastScan = userScriptCount();
  scanRequiredFiles();
  all ??= [...[...pathToScripts.values()].flat(), ...pathToDiskFile.values()];
  return all;
}

export const scanLiveScripts = memoizePerCapture(() =>
  forEachLiveScript(({ scriptId, path, source }) => {
    if (scannedScripts.has(scriptId) || !isUserFile(path)) return;
    scannedScripts.add(scriptId);
    pathToScripts.set(path, [...(pathToScripts.get(path) ?? []), { path, source: source() }]);
    pathToDiskFile.delete(path);
    all = undefined;
  }),
);

const scanRequiredFiles = memoizePerCapture(() => {
  for (const path of requiredFiles()) {
    if (pathToScripts.has(path) || pathToDiskFile.has(path) || !isUserFile(path)) continue;
    pathToDiskFile.set(path, readSourceFile(path));
    all = undefined;
  }
});

/** A larger source was not written by hand. */
const WRITTEN_CHARS_MAX = 1 << 20;
const BUNDLER_RUNTIME =
  /\b(?:__commonJS|__webpack_require__|__turbopack_context__|TURBOPACK)\b|^.{0,20}module\.exports=\[/;

/** Whether a source is the output of a bundler, which may contain whole packages. */
export function isBundle(source: string): boolean {
  return source.length > WRITTEN_CHARS_MAX || BUNDLER_RUNTIME.test(source);
}

export function isUserFile(path: string): boolean {
  return isAbsolute(path) && !isPackageFile(path) && !isVolleyFile(path);
}

/** Whether a file is one of Volley's bundles. */
export function isVolleyFile(path: string): boolean {
  return path.startsWith(ownDirectory);
}

/** Whether a package's directory is that of Volley itself. */
export function isVolleyPackage(root: string): boolean {
  return ownDirectory.startsWith(root);
}

export function readSourceFile(path: string): SourceFile {
  try {
    return { path, source: readFileSync(path, "utf8") };
  } catch (error) {
    if (errorCode(error) !== undefined) return { path, source: "" }; // the script has no file
    throw error;
  }
}
