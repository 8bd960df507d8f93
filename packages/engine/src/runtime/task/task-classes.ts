/** The class registry for a task's rows. Classes are either captured by its closures or fetched from the driver. */

import { deserializedPrivateFields } from "../../closure/deserialize-classes.js";
import type { NumberGathers } from "../../columnar/encode/number-copy-loops.js";
import type { ClassRegistry, PrivateFields } from "../../columnar/types.js";
import { assert } from "../../lib/assert.js";

/** The ids of deserialized classes. Shared by the slot, because a broadcast value outlives the task that loaded it. */
const classToId = new WeakMap<Function, number>();
/** The packages whose functions this slot has seen, and whether their classes have been requested. */
const packages = new Map<number, boolean>();
const classToPrivates = new WeakMap<Function, PrivateFields>();

/** Records that rows may be instances of a package's classes. The classes are fetched when first needed. */
export function registerPackage(packageId: number): void {
  if (!packages.has(packageId)) packages.set(packageId, false);
}

/** Records the id of a class that outlives tasks. */
export function registerSlotClass(classId: number, constructor: Function): void {
  classToId.set(constructor, classId);
}

export class TaskClasses implements ClassRegistry {
  readonly numberGathers: NumberGathers;
  readonly #idToClass = new Map<number, Function>();
  readonly #load: (classId: number) => void;

  /** `load` deserializes the class with the given id, which also registers it. */
  constructor(load: (classId: number) => void, numberGathers: NumberGathers) {
    this.#load = load;
    this.numberGathers = numberGathers;
  }

  register(classId: number, constructor: Function): void {
    this.#idToClass.set(classId, constructor);
    classToId.set(constructor, classId);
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
    const found = deserializedPrivateFields(constructor);
    if (found !== undefined) classToPrivates.set(constructor, found);
    return found;
  }

  /** Returns a registry that decodes rows with the classes that `find` returns, and with this one's for the others. */
  overriddenBy(find: (classId: number) => Function | undefined): ClassRegistry {
    return {
      numberGathers: this.numberGathers,
      idOf: (constructor) => this.idOf(constructor),
      privateFields: (constructor) => this.privateFields(constructor),
      byId: (classId) => find(classId) ?? this.byId(classId),
    };
  }

  byId(classId: number): Function {
    if (!this.#idToClass.has(classId)) this.#load(classId);
    const found = this.#idToClass.get(classId);
    assert(found !== undefined, `class ${classId} is registered when it is deserialized`);
    return found;
  }
}
