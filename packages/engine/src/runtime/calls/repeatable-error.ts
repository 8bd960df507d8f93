import { isProgrammingError } from "./http-errors.js";

/**
 * Whether a synchronous function threw the error because of a bug or a malformed row. In asynchronous code, the same classes
 * also report outages: `fetch` rejects with a TypeError, and a truncated response causes a SyntaxError.
 */
export function isRepeatableError(error: unknown, isPipelineAsync: boolean, hasRow: boolean): boolean {
  try {
    const { name, message = "", stack = "" } = Object(error) as Partial<Error>;
    if (name !== "SyntaxError" && !isProgrammingError(error)) return false;
    if (/allocation failed/i.test(message)) return false;
    return !isPipelineAsync || (hasRow && /^\s+at (?!async ).*volley:stage/m.test(stack));
  } catch {
    // A getter or a proxy of the user's has thrown, so nothing is known about the error.
    return false;
  }
}
