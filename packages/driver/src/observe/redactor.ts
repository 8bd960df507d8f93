/** Removes secrets from events, before they reach the event log, a report, the web UI or a listener. */

import { HIDDEN, hideCredentials, hideInAddresses } from "@volley/engine/lib/text/credentials.js";

/** The most recent values are kept, so that a loop of queries does not fill the memory. */
const VALUES_MAX = 1000;
/** A shorter value may be an ordinary word, and so is hidden only between quotes. */
const DISTINCT_LENGTH = 12;
/** The fields with text that can quote a value. Those with names and states must stay as they are. */
const FREE_TEXT = new Set(["message", "report", "detail", "plan", "steps", "details", "output"]);

export class Redactor {
  readonly #values = new Set<string>();

  /** Hides these values, such as the parameters of a query, in later events. */
  hide(values: readonly string[]): void {
    for (const value of values) {
      this.#values.delete(value);
      if (value !== "") this.#values.add(value);
    }
    for (const oldest of this.#values) {
      if (this.#values.size <= VALUES_MAX) break;
      this.#values.delete(oldest);
    }
  }

  /** Returns the value itself if it has no secret, and otherwise a copy. `field` is its name in an event. */
  redact<T>(value: T, field = ""): T {
    if (typeof value === "string") return this.#redactText(value, field) as T;
    if (typeof value !== "object" || value === null) return value;
    let result = value;
    for (const key of Object.keys(value) as (keyof T & string)[]) {
      const redacted = this.redact(value[key], Array.isArray(value) ? field : key);
      if (Object.is(redacted, value[key])) continue;
      if (result === value) result = Object.assign(Array.isArray(value) ? [] : {}, value);
      result[key] = redacted as (typeof result)[typeof key];
    }
    return result;
  }

  #redactText(given: string, field: string): string {
    if (!FREE_TEXT.has(field)) return hideInAddresses(given);
    let text = given;
    for (const value of this.#values) {
      if (value.length >= DISTINCT_LENGTH) text = text.replaceAll(value, HIDDEN);
      else text = text.replaceAll(`'${value}'`, `'${HIDDEN}'`).replaceAll(`"${value}"`, `"${HIDDEN}"`);
    }
    return hideCredentials(text);
  }
}
