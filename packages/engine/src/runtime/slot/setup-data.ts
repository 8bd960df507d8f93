/**
 * A snapshot of the plain data in a result of `vc.setup`, such as a table to look values up in. All tasks of a slot
 * share that data, and so do the rows that they put it in, so a change makes the answer depend on where tasks run.
 *
 * A set-up also holds what is meant to change. Clients are therefore left out, and a cache may gain entries.
 */

// biome-ignore lint/correctness/noNodejsModules: the language cannot detect a proxy without running its traps
import { types } from "node:util";
import { functionInfo } from "../../analysis/function-analysis.js";
import { type DataChange, DataSnapshot } from "../../closure/data-snapshot.js";
import { NameCounts } from "../../closure/name-counts.js";
import { isPlainObject } from "../../lib/values/plain-object.js";

/** More instances than this are the rows of a table. */
const CLIENTS_MAX = 100;

export class SetupData {
  readonly site: string;
  readonly #result: unknown;
  #snapshot: { readonly data: DataSnapshot; readonly names: NameCounts };

  /** Call it before any task has used the result. */
  constructor(result: unknown, site: string) {
    this.site = site;
    this.#result = result;
    this.#snapshot = this.#takeSnapshot();
  }

  /** Whether the data has changed since the last call. */
  hasChanged(): boolean {
    const { data, names } = this.#snapshot;
    const hasChanged = data.hasChange((change) => this.#counts(change)) || names.haveGrown();
    if (hasChanged) this.#snapshot = this.#takeSnapshot();
    return hasChanged;
  }

  #takeSnapshot() {
    const clients: object[] = [];
    const includes = (object: object): boolean => {
      const isData: boolean = isContainer(object);
      if (!isData && clients.length < CLIENTS_MAX) clients.push(object);
      return isData;
    };
    // The result itself often has functions beside its tables.
    const data = new DataSnapshot({ includes, includesWithFunctions: (it) => it === this.#result });
    data.add(this.#result, new Set());
    return { data, names: new NameCounts(clients) };
  }

  /** New entries do not count in a Map or in an empty object, which may be caches. */
  #counts([object, kind, membersBefore]: DataChange): boolean {
    const mayBeCache = types.isMap(object) || (isPlainObject(object) && membersBefore === 0);
    return !(kind === "grown" && mayBeCache) && !this.#isStateOfFunctions(object);
  }

  /**
   * Whether a function of the result writes to this flat member by its name, as it does to its statistics or to a token.
   * If the source does not show such a write, the object counts as data, and a change causes a warning.
   */
  #isStateOfFunctions(object: object): boolean {
    const members = Object.entries(Object.getOwnPropertyDescriptors(this.#result));
    const functions = members.map(([, { value }]): unknown => value).filter((value) => typeof value === "function");
    if (object === this.#result) return functions.length > 0;
    const [name] = members.find(([, { value }]) => value === object) ?? [];
    if (name === undefined || !isFlatObject(object)) return false;
    return functions.some((fn) => functionInfo(Function.prototype.toString.call(fn)).mutatedNames.includes(name));
  }
}

function isContainer(value: unknown): value is object {
  if (typeof value !== "object" || value === null || types.isProxy(value)) return false;
  return isPlainObject(value) || Array.isArray(value) || types.isMap(value) || types.isSet(value);
}

function isFlatObject(value: unknown): boolean {
  if (!isContainer(value) || !isPlainObject(value)) return false;
  return Object.keys(value).every((key) => !isContainer(Object.getOwnPropertyDescriptor(value, key)?.value));
}
