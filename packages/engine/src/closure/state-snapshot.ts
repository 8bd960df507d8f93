/**
 * A bounded snapshot of the values that a variable reaches, which later tells whether a task has changed them. It calls no
 * getter and no proxy trap. Of a large collection it keeps the size and a sample.
 *
 * Every change to the program's own data counts. Packages keep caches and scratch space in their objects, so there only the
 * pattern of a generator or a counter does: numbers have changed, and nothing else has.
 */

// biome-ignore lint/correctness/noNodejsModules: the language cannot detect a proxy without running its traps
import { types } from "node:util";
import { isPlainObject } from "../lib/values/plain-object.js";
import { Cell } from "./deserialize.js";
import { type Change, type Contents, changesOf, contentsOf } from "./object-contents.js";
import { originOf } from "./value-origins.js";

/** The values that one snapshot reads. The state of a Mersenne Twister has 624. */
export const VALUES_MAX = 2_000;

interface Entry {
  readonly object: object;
  readonly before: Contents;
  readonly isOfPackage: boolean;
}

export class StateSnapshot {
  /** The number of values that were read. */
  cost = 0;
  /** The shared objects at which the snapshot has stopped, such as broadcasts. */
  readonly shared: object[] = [];
  readonly #entries: Entry[] = [];

  /** Objects in `seen` belong to another snapshot, and this one adds its own. */
  constructor(value: unknown, packageValues: readonly unknown[], seen: Set<object>) {
    const found = [[value, false] as const, ...packageValues.map((each) => [each, true] as const)];
    for (const [object, isInPackage] of found as [unknown, boolean][]) {
      if (this.cost >= VALUES_MAX) break;
      if (!isObject(object) || seen.has(object) || types.isProxy(object)) continue;
      seen.add(object);
      if (originOf(object) === "shared") {
        this.shared.push(object);
        continue;
      }
      const before = contentsOf(object);
      if (before === undefined) continue;
      const isOfPackage = isInPackage || belongsToPackage(object, before);
      this.#entries.push({ object, before, isOfPackage });
      this.cost += 1 + before.members.size;
      for (const member of before.members.values()) {
        if (isObject(member)) (found as unknown[]).push([member, isOfPackage]);
      }
    }
  }

  /** The functions in the snapshot, nearest first. It does not see their variables. */
  get functions(): Function[] {
    return this.#entries.map(({ object }) => object).filter((object) => typeof object === "function");
  }

  /** Whether the objects of packages in the snapshot now lead to `target`. */
  packagesHold(target: object): boolean {
    const seen = new Set<object>();
    const holders = this.#entries.filter(({ isOfPackage }) => isOfPackage).map(({ object }) => object);
    new StateSnapshot(undefined, holders, seen);
    return seen.has(target);
  }

  /** Says whose state has changed, if any. With `isWritten`, the objects of packages count like the program's own. */
  findChange(isWritten: boolean): "program" | "package" | undefined {
    const ofPackages = new Set<Change>();
    for (const { object, before, isOfPackage } of this.#entries) {
      for (const change of changesOf(object, before)) {
        if (isOfPackage && !isWritten) ofPackages.add(change);
        else if (change !== "fill" || !mayFillLazily(object)) return "program";
      }
    }
    return ofPackages.has("number") && !ofPackages.has("other") ? "package" : undefined;
  }
}

function isObject(value: unknown): value is object {
  return typeof value === "function" || (typeof value === "object" && value !== null);
}

/** An instance often computes a field when it is first needed. */
function mayFillLazily(object: object): boolean {
  return !(object instanceof Cell) && !isPlainObject(object) && !Array.isArray(object);
}

function belongsToPackage(object: object, { members, size }: Contents): boolean {
  const isForeign = (code: unknown) => typeof code === "function" && originOf(code) === undefined;
  if (typeof object === "function") return isForeign(object);
  if (object instanceof Cell || size !== undefined) return false;
  if (isPlainObject(object)) return [...members.values()].some(isForeign);
  const type: unknown = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(object), "constructor")?.value;
  // An object that is made from a prototype without a class has no origin, and is more often a package's.
  return !types.isDate(object) && !(typeof type === "function" && originOf(type) === "program");
}
