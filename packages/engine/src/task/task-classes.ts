/** The classes that a task's rows are instances of: those its closures brought, and those it asks the driver for. */

import { revivedPrivateFields } from "../closure/revive-classes.js";
import type { NumberGathers } from "../columnar/number-gathers.js";
import type { ClassRegistry, PrivateFields } from "../columnar/types.js";
import { assert } from "../lib/assert.js";

/** Ids of revived classes. For the whole slot: a broadcast value outlives the task that revived it. */
const classToId = new WeakMap<Function, number>();
/** Packages whose functions the slot has met, and whether their classes have been asked for. */
const packages = new Map<number, boolean>();
const classToPrivates = new WeakMap<Function, PrivateFields>();

export class TaskClasses implements ClassRegistry {
  readonly numberGathers: NumberGathers;
  readonly #idToClass = new Map<number, Function>();
  readonly #load: (classId: number) => void;

  /** `load` revives the class of an id, which registers it. */
  constructor(load: (classId: number) => void, numberGathers: NumberGathers) {
    this.#load = load;
    this.numberGathers = numberGathers;
  }

  register(classId: number, constructor: Function): void {
    this.#idToClass.set(classId, constructor);
    classToId.set(constructor, classId);
  }

  /** Says that rows may be instances of a package's classes, which are asked for when one is. */
  registerPackage(packageId: number): void {
    if (!packages.has(packageId)) packages.set(packageId, false);
  }

  idOf(constructor: Function): number | undefined {
    if (!classToId.has(constructor)) this.#loadPackages();
    return classToId.get(constructor);
  }

  #loadPackages(): void {
    for (const [packageId, isLoaded] of packages) {
      packages.set(packageId, true);
      if (!isLoaded) this.#load(packageId);
    }
  }

  privateFields(constructor: Function): PrivateFields | undefined {
    const known = classToPrivates.get(constructor);
    if (known !== undefined) return known;
    const found = revivedPrivateFields(constructor);
    if (found !== undefined) classToPrivates.set(constructor, found);
    return found;
  }

  byId(classId: number): Function {
    if (!this.#idToClass.has(classId)) this.#load(classId);
    const found = this.#idToClass.get(classId);
    assert(found !== undefined, `class ${classId} is registered when revived`);
    return found;
  }
}
