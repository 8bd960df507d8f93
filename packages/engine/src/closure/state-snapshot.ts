/**
 * A snapshot of the values that a variable reaches, which later tells whether a task has changed them. It has all of the
 * program's own data, and a bounded sample of the state of functions and packages.
 *
 * Every change to the program's own data counts. Packages keep caches and scratch space in their objects, so there only the
 * pattern of a generator or a counter does: numbers have changed, and nothing else has.
 */

// biome-ignore lint/correctness/noNodejsModules: the language cannot detect a proxy without running its traps
import { types } from "node:util";
import { enumNameOf } from "../lib/values/enum-members.js";
import { isPlainObject, isReference } from "../lib/values/plain-object.js";
import { type DataChange, DataSnapshot } from "./data-snapshot.js";
import { Cell } from "./deserialize.js";
import { privateValuesOf } from "./deserialize-classes.js";
import { NameCounts } from "./name-counts.js";
import { type Change, type Contents, changesOf, contentsOf } from "./object-contents.js";
import { pathTo } from "./path-to.js";
import { ReusedTable } from "./reused-tables.js";
import { originOf } from "./value-origins.js";

/** The values of functions and packages that one snapshot reads. The state of a Mersenne Twister has 624. */
const VALUES_MAX = 2_000;

interface Entry {
  readonly object: object;
  readonly before: Contents;
  readonly isOfPackage: boolean;
}

export type StateChange = "program" | "package" | "filled";

/** What has changed. A `variable` was assigned, and an `unset` one had no value before. A `field` belongs to an object. */
export type ChangedKind = "variable" | "unset" | "field" | "array" | "collection" | "package";

export class StateSnapshot {
  /** The shared objects at which the snapshot has stopped, such as broadcasts. */
  readonly shared: object[] = [];
  readonly #data: DataSnapshot;
  readonly #entries: Entry[] = [];
  readonly #names: NameCounts;
  readonly #tables = new Set<ReusedTable>();
  #areTablesUnchanged = false;
  readonly #sampledCount: number;
  readonly #root: unknown;
  /** What the last comparison has found in the program's data. */
  #lastChange: DataChange | undefined;

  /** Objects in `seen` belong to another snapshot, and this one adds its own. */
  constructor(value: unknown, packageValues: readonly unknown[], seen: Set<object>) {
    this.#root = value;
    const sampled = new Set<unknown>(packageValues);
    const sample = (object: object) => {
      if (originOf(object) === "shared") this.shared.push(object);
      else if (sampled.size < VALUES_MAX) sampled.add(object);
      return false;
    };
    const isTable = (object: object) => {
      const table = ReusedTable.of(object);
      if (table === undefined) return false;
      seen.add(object);
      this.#tables.add(table.watched());
      return true;
    };
    this.#data = new DataSnapshot({
      includes: (object) => !isTable(object) && (isOwnData(object) || sample(object)),
      includesWithFunctions: (object, members) => !(isPlainObject(object) && members.some(isForeign)) || sample(object),
    });
    this.#data.add(value, seen);
    this.#names = new NameCounts([...sampled].filter((object) => !packageValues.includes(object)));
    let valueCount = 0;
    for (const object of sampled) {
      if (valueCount >= VALUES_MAX) break;
      if (!isReference(object) || seen.has(object) || types.isProxy(object) || originOf(object) === "shared") continue;
      seen.add(object);
      const before = contentsOf(object);
      if (before === undefined) continue;
      const isOfPackage = originOf(object) !== "program";
      this.#entries.push({ object, before, isOfPackage });
      valueCount += 1 + before.members.size;
      for (const member of [...before.members.values()].filter(isReference)) {
        if (isOfPackage) sample(member);
        else this.#data.add(member, seen);
      }
    }
    this.#sampledCount = valueCount;
  }

  /** About how many values a comparison reads. */
  get valueCount(): number {
    let count = this.#sampledCount + this.#data.valueCount;
    for (const table of this.#tables) count += table.valueCount;
    return count;
  }

  /** Frees the large tables for another task, if the last comparison has found them unchanged. */
  releaseTables(): void {
    for (const table of this.#tables) table.isFree = this.#areTablesUnchanged;
  }

  /** Whether the objects of packages in the snapshot now lead to `target`. */
  packagesHold(target: object): boolean {
    const seen = new Set<object>();
    const holders = this.#entries.filter(({ isOfPackage }) => isOfPackage).map(({ object }) => object);
    new StateSnapshot(undefined, holders, seen);
    return seen.has(target);
  }

  /** Whether a table in a package's object has grown. It may be a cache, or the names that have been given out. */
  hasNewEntries(): boolean {
    const sizeOf = ({ size, members }: Contents) => size ?? members.size;
    const isTable = (object: object) =>
      isPlainObject(object) || Object.getPrototypeOf(object) === null || types.isMap(object) || types.isSet(object);
    return this.#entries.some(
      ({ object, before }) => isTable(object) && sizeOf(contentsOf(object, true) ?? before) > sizeOf(before),
    );
  }

  /**
   * Says whose state has changed, if any. With `isWritten`, the objects of packages count like the program's own.
   * An unset variable, or an unset field of a class or its instance, may get a value that `mayFill` accepts. If nothing
   * else has changed, the result is then "filled".
   */
  findChange(isWritten: boolean, mayFill: (value: unknown) => boolean): StateChange | undefined {
    this.#lastChange = undefined;
    const note = (change: DataChange) => {
      this.#lastChange = change;
      return true;
    };
    this.#areTablesUnchanged = ![...this.#tables].some((table) => table.hasChange(note));
    if (!this.#areTablesUnchanged) return "program";
    let isFilled = false;
    const counts = (holder: object, added: readonly unknown[]) => {
      // The member of an enum may compute a field on first use. `EnumWatch` judges its other new fields.
      if (enumNameOf(holder, Object.getPrototypeOf(holder)) !== undefined) return false;
      if (isContainer(holder) || !added.every(mayFill)) return true;
      isFilled ||= added.length > 0;
      return false;
    };
    if (this.#data.hasChange((it, added) => (it[1] === "modified" || counts(it[0], added)) && note(it)))
      return "program";
    const ofPackages = new Set<Change>();
    for (const { object, before, isOfPackage } of this.#entries) {
      for (const [change, value] of changesOf(object, before)) {
        if (isOfPackage && !isWritten) ofPackages.add(change);
        else if (change !== "fill" || counts(object, isOfPackage ? [] : [value])) {
          if (!isOfPackage) note([object, change === "fill" ? "grown" : "modified", 0, -1]);
          return "program";
        }
      }
    }
    if (this.#names.haveGrown() || (ofPackages.has("number") && !ofPackages.has("other"))) return "package";
    return isFilled ? "filled" : undefined;
  }

  /** Describes the change that `findChange` has just found. The path leads from the variable to it. */
  describeChange(): { readonly kind: ChangedKind; readonly path: string } {
    if (this.#lastChange === undefined) return { kind: "package", path: "" };
    const [object, change, , index] = this.#lastChange;
    const kind = kindOf(object, change);
    // Private fields come first among the members.
    const key = kind === "field" ? Object.keys(object)[index - privateValuesOf(object).length] : undefined;
    return { kind, path: pathTo(this.#root, object, key) };
  }
}

function kindOf(object: object, change: DataChange[1]): ChangedKind {
  if (object instanceof Cell) return change === "grown" ? "unset" : "variable";
  if (Array.isArray(object) || ArrayBuffer.isView(object)) return "array";
  return types.isMap(object) || types.isSet(object) ? "collection" : "field";
}

function isContainer(object: object): boolean {
  if (isPlainObject(object) || Array.isArray(object)) return true;
  return types.isMap(object) || types.isSet(object) || ArrayBuffer.isView(object);
}

const isForeign = (code: unknown) => typeof code === "function" && originOf(code) === undefined;

function isOwnData(object: object): boolean {
  if (typeof object === "function" || originOf(object) === "shared") return false;
  if (isContainer(object) || object instanceof Cell || types.isDate(object)) return true;
  // An object that is made from a prototype without a class has no origin, and is more often a package's.
  const type: unknown = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(object), "constructor")?.value;
  return typeof type === "function" && originOf(type) === "program";
}
