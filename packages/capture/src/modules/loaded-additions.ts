/**
 * Detects methods that one file of a package adds, at load time, to a class from another file. An executor that loads
 * the package through the same entry point has them too.
 */

import type { Inspector } from "../inspector/inspector.js";
import { scriptOf, scriptPath } from "../inspector/scripts.js";
import { entriesOf, packageRoot } from "./module-refs.js";

/** Larger sources are bundles, which are slow to parse and define their classes in the same file. */
const SOURCE_MAX = 1 << 20;

/** `url` is the file that defines the class. */
export function isAddedByLoading(fn: Function, url: string, inspector: Inspector): boolean {
  const root = packageRoot(scriptPath(url));
  // With several entry points (`chroma-js`, `chroma-js/src/ops/darken.js`), executors would load only one.
  if (entriesOf(root).length !== 1) return false;
  const { location } = inspector.functionSnapshot(fn);
  if (location === undefined) return false;
  const text = Function.prototype.toString.call(fn);
  const script = scriptOf({ ...location, text }, inspector);
  if (script === undefined || script.source.length > SOURCE_MAX || !scriptPath(script.url).startsWith(root))
    return false;
  const start = script.startOf(text, location.line, location.column);
  return start !== undefined && script.code.outline?.isOutermost(start.offset + text.length) === true;
}
