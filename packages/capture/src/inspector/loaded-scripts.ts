/**
 * Stack traces and profiles come from executors, and an error's message can quote any row, so the paths in them are not
 * trusted. The driver opens such a path only if it is a script that this process has loaded.
 */

import { pathToFileURL } from "node:url";
import { parsedScripts, withInspector } from "./inspector.js";
import { scriptByUrl, scriptPath } from "./scripts.js";

const pathToUrl = new Map<string, string>();
let listedCount = 0;

/** `path` is absolute. */
export function isLoadedScript(path: string): boolean {
  if (pathToUrl.has(path) || (scriptByUrl(path) ?? scriptByUrl(pathToFileURL(path).href)) !== undefined) return true;
  return loadedScripts().has(path);
}

/** Returns V8's name of each script that was loaded from a file, by the file's path. */
export function loadedScripts(): ReadonlyMap<string, string> {
  // This is cheap to repeat for the thousands of files of a profile, because the debugger stays enabled for a while.
  withInspector((inspector) => inspector.listScripts());
  if (parsedScripts.size === listedCount) return pathToUrl;
  for (const { url } of parsedScripts.values()) {
    if (scriptPath(url) !== "") pathToUrl.set(scriptPath(url), url);
  }
  listedCount = parsedScripts.size;
  return pathToUrl;
}
