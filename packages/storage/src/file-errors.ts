/** The errors that all kinds of storage have in common. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { withoutSecrets } from "@volley/engine/lib/files/locations.js";

/** Converts an error from opening or reading a local file to a VolleyError. */
export function inputError(path: string, cause: unknown): VolleyError {
  if (VolleyError.is(cause)) return cause;
  const code = (cause as NodeJS.ErrnoException).code;
  if (code === "ENOENT" || code === "ENOTDIR") {
    return new VolleyError("FILE_NOT_FOUND", `there is no file ${path}`, { cause });
  }
  const why =
    code === "EISDIR" ? "it is a directory" : code === "EACCES" ? "permission denied" : (cause as Error).message;
  return new VolleyError("FILE_UNREADABLE", `cannot read ${path}: ${why}`, { cause });
}

export function outputError(path: string, cause: unknown): VolleyError {
  if (VolleyError.is(cause)) return cause;
  return new VolleyError("OUTPUT_FAILED", `cannot write ${path}: ${(cause as Error).message}`, { cause });
}

export function fileChanged(path: string): VolleyError {
  return new VolleyError(
    "FILE_UNREADABLE",
    `cannot read ${path}: the file has changed since it was listed. Create the RDD again to read its new contents`,
    { details: { path, isPermanent: true } },
  );
}

/** Describes why a request failed. `fetch` keeps the reason in `cause`, and an AggregateError has only a code. */
export function networkReason(error: unknown): string {
  const { message, code } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
  return withoutSecrets(message || code || "the request failed");
}
