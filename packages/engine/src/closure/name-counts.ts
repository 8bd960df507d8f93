/**
 * Watches the tables in which an object counts the names that it has seen, as one that makes unique slugs does. The other
 * tables of packages are taken for caches, but new entries in these change later answers.
 */

// biome-ignore lint/correctness/noNodejsModules: the language cannot detect a proxy without running its traps
import { types } from "node:util";
import { isPlainObject } from "../lib/values/plain-object.js";
import { contentsOf } from "./object-contents.js";

export class NameCounts {
  readonly #tableToSize = new Map<object, number>();

  /** Looks at the fields of those values that are instances of a class. */
  constructor(values: readonly unknown[]) {
    for (const value of values) {
      if (!isObject(value) || isTable(value) || Symbol.iterator in value) continue;
      for (const field of contentsOf(value)?.members.values() ?? []) {
        if (!isObject(field) || !isTable(field)) continue;
        const contents = contentsOf(field);
        if (contents !== undefined) this.#tableToSize.set(field, contents.members.size);
      }
    }
  }

  /** Whether a table has new names, of which at least one has been seen only once. */
  haveGrown(): boolean {
    return [...this.#tableToSize].some(([table, size]) => {
      const counts = [...(contentsOf(table, true)?.members.values() ?? [])];
      return counts.length > size && counts.every(Number.isInteger) && (counts.includes(0) || counts.includes(1));
    });
  }
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !types.isProxy(value);
}

function isTable(object: object): boolean {
  return isPlainObject(object) || Object.getPrototypeOf(object) === null || types.isMap(object);
}
