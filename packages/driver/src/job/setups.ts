/** The functions of `vc.setup` and the driver's copies of their results, which closures refer to by name. */

import { types } from "node:util";
import { SETUP_PREFIX } from "@volley/engine/closure/known-values.js";
import { isPlainObject } from "@volley/engine/lib/plain-object.js";
import { type SetupState, setupChangeWarning, setupStateOf } from "../capture/setup-changes.js";

/** Large results are tables of data, whose inner objects can be copied. */
const NAMES_MAX = 10_000;

export class Setups {
  /** The blocks of the functions, in the order in which slots run them. */
  ids: readonly number[] = [];
  /** The source code of the functions and of those that they call. */
  readonly sources: string[] = [];
  /** The directories of the packages that the functions use. */
  readonly packages = new Set<string>();
  readonly #valueToName = new WeakMap<object, string>();
  readonly #disposers: (() => unknown)[] = [];
  /** The results, as they were when their functions returned, until a change has been reported. */
  readonly #resultToState = new Map<unknown, SetupState>();
  #last: Promise<unknown> = Promise.resolve();

  /** Runs a function on the driver, after the earlier ones. */
  run<T>(id: number, run: () => T, dispose?: (value: Awaited<T>) => unknown): Promise<Awaited<T>> {
    this.ids = [...this.ids, id];
    const running = this.#last.then(async () => {
      const result = await run();
      this.#name(id, result);
      if (Object(result) === result) this.#resultToState.set(result, setupStateOf(result));
      if (dispose !== undefined) this.#disposers.push(() => dispose(result));
      return result;
    });
    // The caller receives the error.
    this.#last = running.catch(() => (this.ids = this.ids.filter((other) => other !== id)));
    return running as Promise<Awaited<T>>;
  }

  /** Warns once of each result that the driver has changed. */
  warnOfChanges(warn: (message: string) => void): void {
    for (const [result, state] of this.#resultToState) {
      const warning = setupChangeWarning(state, result, this.sources);
      if (warning === undefined) continue;
      this.#resultToState.delete(result);
      warn(warning);
    }
  }

  nameOf(value: object): string | undefined {
    return this.#valueToName.get(value);
  }

  #name(id: number, result: unknown): void {
    const found: [unknown, string[]][] = [[result, []]];
    for (const [member, path] of found) {
      const value = member as object;
      if (Object(value) !== value || this.#valueToName.has(value)) continue;
      this.#valueToName.set(value, SETUP_PREFIX + JSON.stringify([id, ...path]));
      if (typeof value === "function" || types.isProxy(value)) continue;
      if (path.length > 0 && !Array.isArray(value) && !isPlainObject(value)) continue;
      for (const key of found.length < NAMES_MAX ? Object.keys(value).slice(0, NAMES_MAX) : []) {
        // The exports of a compiled module are getters.
        const item = path.length === 0 ? Reflect.get(value, key) : Object.getOwnPropertyDescriptor(value, key)?.value;
        if (Object(item) === item) found.push([item, [...path, key]]);
      }
    }
  }

  /** Disposes of the driver's results, the newest first. */
  async dispose(onError: (error: unknown) => void): Promise<void> {
    for (const dispose of this.#disposers.splice(0).reverse()) await Promise.resolve().then(dispose).catch(onError);
  }
}
