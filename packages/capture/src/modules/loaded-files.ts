/**
 * Finds all the code that the program has loaded. V8's coverage counters are not enough, because they omit many files
 * that have only run their top level, such as one that configures a package.
 */

import { createRequire } from "node:module";
import { connectedSession, postSync } from "../inspector/inspector-session.js";
import { preservePreciseCoverage } from "../inspector/script-counts.js";
import { scriptPath } from "../inspector/scripts.js";
import { filesRunByVitest } from "../inspector/vitest-modules.js";

export const SOURCE_FILE = /\.[cm]?[jt]sx?$/;
const { cache } = createRequire(import.meta.url);

export interface LiveScript {
  readonly scriptId: string;
  /** Empty for code that has no file. */
  readonly path: string;
  /** Returns the text that V8 has run, which a loader may have compiled. */
  source(): string;
}

/** The files of the scripts that were live when they were last listed, in the order in which V8 compiled them. */
let parsedFiles = new Set<string>();

/** Returns the live scripts below a directory. They are listed again unless `loaded`, one of them, is known already. */
export function parsedFilesIn(directory: string, loaded?: string): string[] {
  if (loaded !== undefined && !parsedFiles.has(loaded)) {
    forEachLiveScript(() => {});
    parsedFiles.add(loaded);
  }
  return [...parsedFiles].filter((file) => file.startsWith(directory));
}

/** Visits the scripts that V8 still holds, which include every ES module. V8 hashes each source, so this is slow. */
export function forEachLiveScript(visit: (script: LiveScript) => void): void {
  preservePreciseCoverage();
  const session = connectedSession();
  const scripts: LiveScript[] = [];
  session.on("Debugger.scriptParsed", ({ params: { scriptId, url } }) => {
    const source = () => postSync<{ scriptSource: string }>(session, "Debugger.getScriptSource", { scriptId });
    scripts.push({ scriptId, path: scriptPath(url), source: () => source().scriptSource });
  });
  try {
    // The cache keeps the source of a script that is garbage collected before it is visited.
    postSync(session, "Debugger.enable", { maxScriptsCacheSize: 2 ** 30 });
    parsedFiles = new Set(scripts.toSorted((a, b) => Number(a.scriptId) - Number(b.scriptId)).map(({ path }) => path));
    for (const script of scripts) visit(script);
  } finally {
    session.disconnect();
  }
}

/** Returns the files that `require` or Vitest has run. V8 discards their scripts if no function of theirs is left. */
export function requiredFiles(): string[] {
  return [...Object.keys(cache), ...filesRunByVitest()].filter((file) => SOURCE_FILE.test(file));
}
