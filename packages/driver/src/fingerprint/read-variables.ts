/**
 * Finds the environment variables that captured code may read. The others differ between shells and hosts, and so must not
 * count. Code that computes a name, or passes `process.env` on, may read any variable that the program's strings hint at.
 */

import type { Template } from "@volley/engine/closure/envelope-format.js";
import { isPackageFile } from "../capture/modules/module-refs.js";

const COMPUTED_NAME = /\benv\s*(\?\.)?\[(?!\s*(["'])\w+\2\s*\])/;
const PASSED_ON = /\bprocess\.env\s*[,)}]/;
const USES_LOCALE = /toLocale|localeCompare|\bIntl\b/;
const WORD = /\w+/g;
/** A name such as `RATE`, or a part of one such as `RATE_`. */
const LIKE_A_NAME = /^[A-Z_][A-Z\d_]{2,}$/;

export class ReadVariables {
  readonly #environment: Readonly<Record<string, string | undefined>>;
  /** Every Date depends on the time zone. */
  readonly #named = new Set(["TZ"]);
  readonly #hints = new Set<string>();
  #computesNames = false;

  constructor(environment: Readonly<Record<string, string | undefined>>) {
    this.#environment = environment;
  }

  /** `named` are the variables that the functions read by a constant name. */
  addCode(templates: readonly Template[], named: readonly string[]): void {
    for (const name of named) this.#named.add(name);
    for (const { text } of templates.filter(({ file }) => !isPackageFile(file))) {
      this.#computesNames ||= COMPUTED_NAME.test(text) || PASSED_ON.test(text);
      if (USES_LOCALE.test(text)) this.#named.add("LANG").add("LC_ALL");
      for (const [word] of text.matchAll(WORD)) this.addString(word);
    }
  }

  /** Notes a captured string or key. */
  addString(text: string): void {
    if (LIKE_A_NAME.test(text) || Object.hasOwn(this.#environment, text)) this.#hints.add(text);
  }

  /** Whether the code computes names, and nothing says which. */
  get areUnknown(): boolean {
    return this.#computesNames && this.#hints.size === 0;
  }

  /** Returns the names and the values of the variables that are set. */
  values(): [name: string, value: string][] {
    const hints = this.#computesNames ? [...this.#hints] : [];
    const parts = hints.filter((hint) => hint.startsWith("_") || hint.endsWith("_"));
    const isRead = (name: string) =>
      this.#named.has(name) || hints.includes(name) || parts.some((part) => part.length > 1 && name.includes(part));
    return Object.entries(this.#environment).flatMap(([name, value]) =>
      value !== undefined && name !== "_" && isRead(name) ? [[name, value]] : [],
    );
  }
}
