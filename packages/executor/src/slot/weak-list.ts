/** A list that does not keep its objects alive. */
export class WeakList<T extends object> {
  readonly #references = new Set<WeakRef<T>>();
  readonly #registry = new FinalizationRegistry<WeakRef<T>>((reference) => this.#references.delete(reference));

  add(object: T): void {
    const reference = new WeakRef(object);
    this.#references.add(reference);
    this.#registry.register(object, reference);
  }

  *[Symbol.iterator](): Iterator<T> {
    for (const reference of this.#references) {
      const object = reference.deref();
      if (object !== undefined) yield object;
    }
  }
}
