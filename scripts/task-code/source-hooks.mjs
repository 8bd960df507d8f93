/** Module hooks that run the libraries from their sources. `from-source.mjs` registers them. */
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { ROOT, SUBPATH_ENTRIES } from "../workspace.mjs";
import { registrationOf, taskCodeDirectories } from "./register.mjs";

const directories = taskCodeDirectories();

export function resolve(specifier, context, nextResolve) {
  const entry = SUBPATH_ENTRIES[/^volley\/(\w+)$/.exec(specifier)?.[1]];
  return nextResolve(entry === undefined ? specifier : pathToFileURL(join(ROOT, entry)).href, context);
}

export function load(url, context, nextLoad) {
  const loaded = nextLoad(url, context);
  const registration = url.startsWith("file:") ? registrationOf(fileURLToPath(url), directories) : undefined;
  return registration === undefined ? loaded : { ...loaded, source: `${loaded.source}${registration}` };
}
