/** Attributes errors to the user's call site. */

import { type UserPlace, VolleyError } from "../errors.js";
import { INSPECT } from "../text/inspect-symbol.js";
import { type CallSite, fileNameOf } from "./call-site.js";

/**
 * Returns a copy of the error with the call site in its message, details and stack. Errors that already have a
 * location, and errors that are not VolleyErrors, are returned unchanged. Use this for errors thrown after an `await`,
 * whose stack no longer includes the user's frame.
 */
export function withCallSite(error: unknown, site: CallSite): unknown {
  if (!VolleyError.is(error) || error.details.place !== undefined) return error;
  const { place } = site;
  if (place.file === "") return error;
  const at = `${place.file}:${place.line}:${place.column}`;
  // A task failure has its own printed form, which the copy keeps. Only that form has the path.
  const printer = Object.getOwnPropertyDescriptor(error, INSPECT);
  const line = printer === undefined ? `  at ${at}` : shortLocation(place);
  const located = new VolleyError(error.code, `${error.message}\n${line}`, {
    ...(error.cause === undefined ? {} : { cause: error.cause }),
    details: { ...error.details, operator: error.details.operator ?? site.operator, place },
  });
  located.stack = `VolleyError [${located.code}]: ${located.message}\n    at ${site.operator} (${at})`;
  if (printer !== undefined) Object.defineProperty(located, INSPECT, printer);
  return located;
}

/** Runs a check and attributes any error it throws to the call site. */
export function checkedAt<T>(site: CallSite, check: () => T): T {
  try {
    return check();
  } catch (error) {
    throw withCallSite(error, site);
  }
}

/** Returns the line of a task failure's message that names the user's line. A server may pass it on, so it has no directory. */
export function shortLocation({ file, line, column }: UserPlace): string {
  return `  at ${fileNameOf(file)}:${line}:${column}`;
}
