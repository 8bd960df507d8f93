/**
 * Text from an executor or from data, such as a path in a table's log, must never choose what the driver opens, grants
 * or sends credentials for. Every such location passes through this module, which accepts it only under a root that the
 * user's program has named.
 */

import { realpath } from "node:fs/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isRemote, withoutSecrets } from "@volley/engine/lib/files/locations.js";
import { LOOKUPS_MAX, mapBounded } from "./bounded-concurrency.js";
import { absolutePath } from "./listing/input-paths.js";
import { internalPath, isInside } from "./paths.js";

/**
 * Returns the locations as absolute paths or normalized URLs. A local file must be under a root both as it is written
 * and after symbolic links are resolved.
 *
 * @throws PATH_NOT_ALLOWED for a location that is under none of the roots. `details.path` is the location.
 */
export async function requireUnderRoots(locations: readonly string[], roots: readonly string[]): Promise<string[]> {
  const written = roots.map(absolutePath);
  const allowed = [...written, ...(await Promise.all(written.map(resolveLinks)))];
  const isAllowed = (location: string) => allowed.some((root) => isUnder(location, root));
  const reject = (path: string, problem: string) =>
    new VolleyError("PATH_NOT_ALLOWED", `${withoutSecrets(path)} ${problem} ${written.join(" and ")}`, {
      details: { path },
    });
  return mapBounded(locations.map(absolutePath), LOOKUPS_MAX, async (location) => {
    // This comes first, so that the error does not reveal whether a file outside the roots exists.
    if (!isAllowed(location)) throw reject(location, "is outside");
    if (!isAllowed(await resolveLinks(location))) throw reject(location, "is a symbolic link to a file outside");
    return location;
  });
}

/** Both are absolute paths or normalized URLs. */
export function isUnder(location: string, root: string): boolean {
  if (location === root) return true;
  if (isRemote(location) || isRemote(root))
    // Some servers and proxies resolve dot segments in an object's key.
    return location.startsWith(`${root}/`) && !location.slice(root.length).split(/[/\\]/).includes("..");
  return isInside(location, root);
}

export async function resolveLinks(location: string): Promise<string> {
  // If the path cannot be resolved, it cannot be opened either, and that attempt reports the reason.
  return isRemote(location) ? location : realpath(location).then(internalPath, () => location);
}
