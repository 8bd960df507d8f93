/**
 * Registry of user classes whose instances appear in rows. Classes get an id on first use, and executors fetch their
 * definitions as blocks. A job captures the program's own classes again, so that their methods see its variables.
 */

import { classesOf } from "@volley/capture/modules/package-classes.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { VolleyError } from "@volley/engine/lib/errors.js";

/**
 * Publishes the definition of a class, or of all classes in a package, for executors to fetch when they first see an
 * instance. Throws if the class cannot be serialized. If it is known to be serializable (`isLate`), the definition is
 * built on demand, because packages have hundreds of classes that never appear in rows.
 */
type Publish = (classId: number, define: () => unknown, isLate: boolean) => void;

export class ClassTable implements ClassRegistry {
  readonly #classToId = new Map<Function, number>();
  readonly #idToClass: Function[] = [];
  readonly #directoryToId = new Map<string, number>();
  /** The program's own classes, as opposed to those that executors load from packages. */
  readonly own = new WeakSet<Function>();
  readonly #publish: Publish;

  constructor(publish: Publish) {
    this.#publish = publish;
  }

  /** Returns the id of a class whose instances the driver sends. */
  idOf(constructor: Function): number {
    return this.#register(constructor, false);
  }

  /**
   * Returns the id of a class found during closure capture. It is known to be serializable, so its definition is built
   * on demand.
   */
  idOfCaptured(constructor: Function): number {
    return this.#register(constructor, true);
  }

  #register(constructor: Function, isCaptured: boolean): number {
    let id = this.#classToId.get(constructor);
    if (id === undefined) {
      id = this.#idToClass.push(constructor) - 1;
      this.#classToId.set(constructor, id);
      try {
        this.#publish(id, () => constructor, isCaptured);
      } catch (error) {
        this.#classToId.delete(constructor);
        throw error;
      }
    }
    return id;
  }

  /** Returns the id under which executors can request the classes of a package. */
  idOfPackage(directory: string): number {
    let id = this.#directoryToId.get(directory);
    if (id === undefined) {
      id = this.#idToClass.push(ClassTable) - 1;
      this.#directoryToId.set(directory, id);
      this.#publish(id, () => classesOf(directory), true);
    }
    return id;
  }

  byId(classId: number): Function {
    const found = this.#idToClass[classId];
    if (found === undefined) throw new VolleyError("INTERNAL", `no class has the id ${classId}`);
    return found;
  }
}
