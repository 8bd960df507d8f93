/** Parses input locations: paths, file URLs, and comma-separated lists of them. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isCloudUrl, withoutSecrets } from "@volley/engine/lib/files/locations.js";
import { normalizeCloudUrl } from "../cloud/cloud-url.js";
import { internalPath, join, pathOfFileUrl, resolve } from "../paths.js";

export const TILDE_HINT = "only shells expand ~ to your home directory: use homedir() from node:os";

export function startsWithTilde(path: string): boolean {
  return /^~(?:[/\\]|$)/.test(path);
}

/** Converts a `file:` URL or a local path to a path or pattern in the internal form. A cloud URL is returned unchanged. */
export function plainPath(path: string): string {
  if (isCloudUrl(path)) return path;
  if (/^(?:s3a?|gs|az|abfss?|hdfs|dbfs):[/\\](?!\/)/i.test(path))
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${path} is neither a supported URL nor a local path. Do not build a URL with path.join, which drops a slash after the scheme`,
    );
  const scheme = /^([A-Za-z][A-Za-z0-9+.-]+):/.exec(path)?.[1]?.toLowerCase();
  if (scheme === undefined || (scheme !== "file" && !path.startsWith("//", scheme.length + 1)))
    return internalPath(path);
  if (scheme !== "file") {
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${withoutSecrets(path)}: the ${scheme}: scheme is not supported here; use a local path, file://, s3://, gs://, abfss:// or az://, or http(s):// for input`,
    );
  }
  // `new URL` is not used, because `?` in a pattern is a wildcard and not the start of a query.
  const [, host = "", rest] = /^file:(?:\/\/([^/]*))?(\/.*)$/is.exec(internalPath(path)) ?? [];
  const local = rest === undefined ? undefined : pathOfFileUrl(host, decodePercent(rest, path));
  if (local === undefined) {
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${path} is not the URL of a file on this machine; write file:///path/to/file`,
    );
  }
  return local;
}

/** Like `plainPath`, but resolves the result to an absolute path or a normalized URL. */
export function absolutePath(path: string): string {
  if (isCloudUrl(path)) return normalizeCloudUrl(path);
  const plain = plainPath(path);
  try {
    return resolve(plain);
  } catch (cause) {
    throw new VolleyError("INVALID_ARGUMENT", `${path} is relative, and the working directory no longer exists`, {
      cause,
    });
  }
}

export { join as joinPath };

function decodePercent(text: string, url: string): string {
  try {
    return decodeURIComponent(text);
  } catch (cause) {
    throw new VolleyError("INVALID_ARGUMENT", `${url} contains an invalid % escape; write %25 for a literal %`, {
      cause,
    });
  }
}

/** Splits at commas outside braces, as Hadoop does. */
export function splitAtCommas(paths: string): string[] {
  const pieces: string[] = [];
  let depth = 0;
  let start = 0;
  for (let index = 0; index < paths.length; index++) {
    const character = paths[index];
    if (character === "{") depth++;
    else if (character === "}") depth = Math.max(0, depth - 1);
    else if (character === "," && depth === 0) {
      pieces.push(paths.slice(start, index));
      start = index + 1;
    }
  }
  pieces.push(paths.slice(start));
  return pieces;
}
