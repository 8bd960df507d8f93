/** Decides whether Node would show a credential when it prints the cause of an error. */

import { isDate, isPlainObject } from "../values/plain-object.js";
import { hideCredentials, isCredential } from "./credentials.js";

/** Node prints these properties of an error, although they are not enumerable. */
const ERROR_PARTS = ["cause", "errors", "error", "suppressed"];
/** More values than an ordinary error has. A larger cause is not searched to its end. */
const VALUES_MAX = 1000;

/**
 * Also true of what cannot be searched, such as an instance of a class, which may be a request with its headers. Never throws.
 *
 * @example holdsCredentials(new Error("cannot reach postgres://app:x@db/shop")) // true
 */
export function holdsCredentials(cause: unknown): boolean {
  try {
    const values = new Set([cause]);
    for (const value of values) {
      if (typeof value === "string" && hideCredentials(value) !== value) return true;
      if (typeof value !== "object" || value === null || isDate(value)) continue;
      const isError = value instanceof Error;
      if (!isError && !Array.isArray(value) && !isPlainObject(value)) return true;
      if (isError) values.add(value.message);
      for (const name of [...Object.keys(value), ...(isError ? ERROR_PARTS : [])]) {
        const part: unknown = Object.getOwnPropertyDescriptor(value, name)?.value;
        if (isCredential(name, typeof part === "string" ? part : "") || values.add(part).size > VALUES_MAX) return true;
      }
    }
    return false;
  } catch {
    // A proxy whose traps throw, or built-ins that user code has patched.
    return true;
  }
}
