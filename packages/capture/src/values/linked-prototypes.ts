/**
 * Makes the instances of a rebuilt class pass `instanceof` for the class that it was rebuilt from. A link goes between the
 * rebuilt prototype and the original one. It has the members of the real parent, which is what `super` must find.
 */

const linkToParent = new WeakMap<object, object | null>();
const rebuiltToOriginal = new WeakMap<object, object>();

/** Returns the prototype with which an object is captured. The source of a rebuilt class cannot be rebuilt again. */
export function originalPrototypeOf(object: object): object | null {
  const prototype = Object.getPrototypeOf(object) as object | null;
  return prototype && (rebuiltToOriginal.get(prototype) ?? prototype);
}

/** Returns the prototype of an object as it was before any link. */
function unlinkedPrototypeOf(object: object): object | null {
  const prototype = Object.getPrototypeOf(object) as object | null;
  return prototype !== null && linkToParent.has(prototype) ? (linkToParent.get(prototype) ?? null) : prototype;
}

export function linkToOriginal(rebuilt: Function, original: Function): void {
  const parent = unlinkedPrototypeOf(rebuilt.prototype);
  const link: object = Object.create(original.prototype);
  for (let at = parent; at !== null; at = unlinkedPrototypeOf(at)) {
    for (const key of Reflect.ownKeys(at)) {
      if (!Object.hasOwn(link, key)) Object.defineProperty(link, key, Object.getOwnPropertyDescriptor(at, key) ?? {});
    }
  }
  linkToParent.set(link, parent);
  rebuiltToOriginal.set(rebuilt.prototype, original.prototype);
  // The link hides the rebuilt parent from the instances of a subclass.
  if (rebuilt[Symbol.hasInstance] === Function.prototype[Symbol.hasInstance])
    Reflect.defineProperty(rebuilt, Symbol.hasInstance, { value: hasInstance, configurable: true });
  Reflect.setPrototypeOf(rebuilt.prototype, link);
}

function hasInstance(this: Function, value: unknown): boolean {
  if (Object(value) !== value) return false;
  const isAbove = (above: object, below: unknown) => Object.prototype.isPrototypeOf.call(above, below as object);
  return isAbove(this.prototype, value) || isAbove(this, Object.getPrototypeOf(value)?.constructor);
}
