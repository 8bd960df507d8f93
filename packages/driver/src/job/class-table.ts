/** The user's classes whose instances are rows: numbered when first met; their definitions are blocks that executors ask for. */

import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { VolleyError } from "@volley/engine/wire/errors.js";
import { classesOf } from "../closure/package-classes.js";

/**
 * Puts a definition where executors find it that meet an instance first: a class, or all classes of a package. It throws for a class that cannot travel; of one
 * that can (`isLate`) the definition is made when it is asked for: packages have hundreds of classes that no row is of.
 */
type Publish = (classId: number, define: () => unknown, isLate: boolean) => void;

export class ClassTable implements ClassRegistry {
  readonly #classToId = new Map<Function, number>();
  readonly #idToClass: Function[] = [];
  readonly #folderToId = new Map<string, number>();
  readonly #publish: Publish;

  constructor(publish: Publish) {
    this.#publish = publish;
  }

  /** Of a class whose instances the driver sends. */
  idOf(constructor: Function): number {
    return this.#numbered(constructor, false);
  }

  /** Of a class that a capture has met: it can travel, and is defined where it is used. */
  idOfCaptured(constructor: Function): number {
    return this.#numbered(constructor, true);
  }

  #numbered(constructor: Function, isCaptured: boolean): number {
    let id = this.#classToId.get(constructor);
    if (id === undefined) {
      id = this.#idToClass.push(constructor) - 1;
      this.#classToId.set(constructor, id);
      this.#publish(id, () => constructor, isCaptured);
    }
    return id;
  }

  /** Under which the classes of a package can be asked for. */
  idOfPackage(folder: string): number {
    let id = this.#folderToId.get(folder);
    if (id === undefined) {
      id = this.#idToClass.push(ClassTable) - 1;
      this.#folderToId.set(folder, id);
      this.#publish(id, () => classesOf(folder), true);
    }
    return id;
  }

  byId(classId: number): Function {
    const found = this.#idToClass[classId];
    if (found === undefined) throw new VolleyError("INTERNAL", `no class has the number ${classId}`);
    return found;
  }
}
