/**
 * A bounded snapshot of the plain data in a result of `vc.setup`, such as a table to look values up in. All tasks of a slot
 * share that data, and so do the rows that they put it in, so a change makes the answer depend on where tasks run.
 *
 * A set-up also holds what is meant to change. Clients are therefore left out, and a cache may gain entries.
 */

// biome-ignore lint/correctness/noNodejsModules: the language cannot detect a proxy without running its traps
import { types } from "node:util";
import { functionInfo } from "../../analysis/function-analysis.js";
import { type Contents, changesOf, contentsOf } from "../../closure/object-contents.js";
import { VALUES_MAX } from "../../closure/state-snapshot.js";
import { isPlainObject } from "../../lib/values/plain-object.js";

export class SetupData {
  /** The number of values that a comparison reads. */
  cost = 0;
  readonly #site: string;
  readonly #objectToContents = new Map<object, Contents>();
  /** The members of the result, if it has functions. */
  #nameToMember: ReadonlyMap<unknown, unknown> = new Map();

  /** Call it before any task has used the result. */
  constructor(result: unknown, site: string) {
    this.#site = site;
    const found = new Set([result]);
    for (const object of found) {
      if (this.cost >= VALUES_MAX) break;
      if (!isContainer(object)) continue;
      const contents = contentsOf(object);
      if (contents === undefined) continue;
      const members = [...contents.members.values()];
      const hasMethods = members.some((member) => typeof member === "function");
      // The result itself often has functions beside its tables.
      if (hasMethods && object !== result) continue;
      if (hasMethods) this.#nameToMember = contents.members;
      else this.#objectToContents.set(object, contents);
      this.cost += 1 + members.length;
      for (const member of members) found.add(member);
    }
  }

  /** Returns a warning if the data has changed since the snapshot. */
  findChange(): string | undefined {
    for (const [object, before] of this.#objectToContents) {
      if (!hasChanged(object, before)) continue;
      if (this.#isStateOfFunctions(object)) {
        this.#objectToContents.delete(object);
        continue;
      }
      return `a task modifies data in the result of ${this.#site}, which other rows and the later tasks of the same slot share, so results depend on where tasks run. Copy the data before you change it. Keep state that is meant to change in vc.resource, and a count in an accumulator`;
    }
    return undefined;
  }

  /**
   * Whether a function of the result writes to this flat member by its name, as it does to its statistics or to a token.
   * If the source does not show such a write, the object counts as data, and a change causes a warning.
   */
  #isStateOfFunctions(object: object): boolean {
    const [name] = [...this.#nameToMember].find(([, member]) => member === object) ?? [];
    if (typeof name !== "string" || !isFlatObject(object)) return false;
    return [...this.#nameToMember.values()].some(
      (member) =>
        typeof member === "function" &&
        functionInfo(Function.prototype.toString.call(member)).mutatedNames.includes(name),
    );
  }
}

function isContainer(value: unknown): value is object {
  if (typeof value !== "object" || value === null || types.isProxy(value)) return false;
  return Array.isArray(value) || types.isMap(value) || isPlainObject(value) || types.isModuleNamespaceObject(value);
}

function isFlatObject(value: unknown): boolean {
  if (!isContainer(value) || !isPlainObject(value)) return false;
  return Object.keys(value).every((key) => !isContainer(Object.getOwnPropertyDescriptor(value, key)?.value));
}

/** New entries do not count in a Map or in an empty object, which may be caches, nor in an object too large to list again. */
function hasChanged(object: object, before: Contents): boolean {
  const { members, size } = before;
  if (types.isMap(object))
    return [...members].some(([key, value]) => !Object.is(Map.prototype.get.call(object, key), value));
  if (Array.isArray(object) || (size === undefined && members.size > 0)) return changesOf(object, before).length > 0;
  return [...members].some(
    ([key, value]) => !Object.is(Object.getOwnPropertyDescriptor(object, String(key))?.value, value),
  );
}
