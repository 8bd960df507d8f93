/** The functions of `vc.setup` and the driver's copies of their results, which closures refer to by name. */

import { types } from "node:util";
import { findSetupChange, type SetupState, setupStateOf } from "@volley/capture/warnings/setup-changes.js";
import { SETUP_PREFIX } from "@volley/engine/closure/known-values.js";
import { isPlainObject } from "@volley/engine/lib/values/plain-object.js";
import type { Warnings } from "../observe/warnings.js";

/** Large results are tables of data, whose inner objects can be copied. */
const NAMES_MAX = 10_000;

/** The source code of setup functions and of those that they call, and the directories of the packages that they use. */
export interface SetupCode {
  readonly sources: string[];
  readonly packages: Set<string>;
}

interface Setup<T> {
  /** The block that holds the functions. */
  readonly id: number;
  readonly code: SetupCode;
  readonly run: () => T;
  readonly dispose: ((value: Awaited<T>) => unknown) | undefined;
  /** Runs the setups with these ids in one slot. */
  runInSlot(ids: readonly number[]): Promise<unknown>;
}

export class Setups {
  /** The blocks of the functions, in the order in which slots run them. */
  ids: readonly number[] = [];
  readonly #warnings: Warnings;
  readonly #code: SetupCode[] = [];
  readonly #valueToName = new WeakMap<object, string>();
  readonly #disposers: (() => unknown)[] = [];
  /** The results, as they were when their functions returned, until a change is certain. */
  readonly #resultToState = new Map<unknown, SetupState>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(warnings: Warnings) {
    this.#warnings = warnings;
  }

  /** Runs a function on the driver and in one slot, after the earlier ones. Other jobs depend on it only if both succeed. */
  add<T>(setup: Setup<T>): Promise<Awaited<T>> {
    const added = this.#last.then(() => this.#prove(setup));
    // The caller receives the error.
    this.#last = added.catch(() => undefined);
    return added;
  }

  async #prove<T>({ id, code, run, dispose, runInSlot }: Setup<T>): Promise<Awaited<T>> {
    const result = await run();
    const disposeOfResult = () => dispose?.(result);
    try {
      await runInSlot([...this.ids, id]);
    } catch (error) {
      await this.#disposeSafely(disposeOfResult);
      throw error;
    }
    this.ids = [...this.ids, id];
    this.#code.push(code);
    this.#name(id, result);
    if (Object(result) === result) this.#resultToState.set(result, setupStateOf(result));
    this.#disposers.push(disposeOfResult);
    return result;
  }

  code(): SetupCode {
    const packages = new Set(this.#code.flatMap((code) => [...code.packages]));
    return { sources: this.#code.flatMap(({ sources }) => sources), packages };
  }

  /** Fails for a result that the driver has changed, and advises once on one that it may have changed. */
  warnOfChanges(): void {
    for (const [result, state] of this.#resultToState) {
      const change = findSetupChange(state, result, this.code().sources);
      if (change === undefined) continue;
      this.#warnings.once(change.isCertain ? "DRIVER_ONLY_CHANGE" : "PACKAGE_NOT_CHECKED", change.message);
      if (change.isCertain) this.#resultToState.delete(result);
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
  async dispose(): Promise<void> {
    for (const dispose of this.#disposers.splice(0).reverse()) await this.#disposeSafely(dispose);
  }

  async #disposeSafely(dispose: () => unknown): Promise<void> {
    try {
      await dispose();
    } catch (error) {
      this.#warnings.once("CLEANUP_FAILED", `disposing of the result of vc.setup failed: ${error}`);
    }
  }
}
