/** Notices contexts that pile up, as they do when a development server reloads the module that creates one. */

import type { Driver } from "@volley/driver/runtime/driver.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";

const CONTEXTS_PER_LINE_MAX = 2;

let running: { readonly site: CallSite; readonly driver: WeakRef<Driver> }[] = [];
const reported = new Set<string>();

/** Returns a warning, once per line, for the third running context that was created there. */
export function repeatedContextWarning(site: CallSite, driver: Driver): string | undefined {
  running = [
    ...running.filter((other) => other.driver.deref()?.isStopped === false),
    { site, driver: new WeakRef(driver) },
  ];
  // Finding the line of a call is slow.
  if (running.length <= CONTEXTS_PER_LINE_MAX) return undefined;
  const lineOf = ({ place }: CallSite) => `${place.file}:${place.line}`;
  const line = lineOf(site);
  if (reported.has(line) || running.filter((other) => lineOf(other.site) === line).length <= CONTEXTS_PER_LINE_MAX)
    return undefined;
  reported.add(line);
  return `three contexts that were created at ${line} are running, and each keeps about 100 MiB. Stop the earlier ones, or keep one context on globalThis, where it survives reloads`;
}
