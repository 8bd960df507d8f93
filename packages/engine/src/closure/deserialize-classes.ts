/** Instances with private fields, and functions that belong to a class. */

import type { PrivateFields } from "../columnar/types.js";
import { missingPrivateMembersError, ownPrivateMemberOf } from "../columnar/values/row-classes.js";
import { assert } from "../lib/assert.js";
import type { DeserializedClass } from "./envelope-format.js";
import { MEMBER } from "./envelope-format.js";

/**
 * Creates an object with the unset private fields of these classes, base class first. Only a class's own constructor
 * can create its private fields, so each constructor runs in a mode in which it returns immediately. A base class
 * creates the object, and a derived class receives it from a temporary substitute for its parent.
 */
export function createInstance(base: object, owners: readonly DeserializedClass[]): object {
  let object = base;
  for (const owner of owners) object = addPrivateFields(object, owner);
  for (const key of Reflect.ownKeys(object)) {
    if (Object.getOwnPropertyDescriptor(object, key)?.configurable === true) Reflect.deleteProperty(object, key);
  }
  return object;
}

function addPrivateFields(object: object, owner: DeserializedClass): object {
  assert(owner.quiet !== undefined, "the constructor body of a class with private fields can be skipped");
  const { made, quiet } = owner;
  const parent = Object.getPrototypeOf(made) as object | null;
  const hasParent = parent !== Function.prototype;
  quiet.on = true;
  try {
    if (!hasParent) return Reflect.construct(made, []) as object;
    Object.setPrototypeOf(
      made,
      // An object returned by the parent constructor becomes `this`.
      function substituteParent() {
        return object;
      },
    );
    Reflect.construct(made, []);
    return object;
  } finally {
    quiet.on = false;
    if (hasParent) Object.setPrototypeOf(made, parent);
  }
}

/** A method or accessor that a class's source defines. */
export function resolveClassMember(owner: Function, key: PropertyKey, [which, isStatic]: readonly number[]): unknown {
  const holder = isStatic === 1 ? owner : (owner.prototype as object);
  const descriptor = Object.getOwnPropertyDescriptor(holder, key);
  assert(descriptor !== undefined, `${owner.name} has a member ${String(key)}`);
  return which === MEMBER.value ? descriptor.value : which === MEMBER.get ? descriptor.get : descriptor.set;
}

const deserializedClasses = new WeakMap<Function, DeserializedClass>();

/** Registers a deserialized class, so that it can be looked up from the class or an instance. */
export function registerDeserializedClass(image: DeserializedClass): DeserializedClass {
  deserializedClasses.set(image.made, image);
  return image;
}

/**
 * Returns functions that create, read and write instances of a deserialized class. Returns undefined if an ancestor has
 * private members but was not deserialized.
 */
export function deserializedPrivateFields(constructor: Function): PrivateFields | undefined {
  const owners: DeserializedClass[] = [];
  for (let one: unknown = constructor; typeof one === "function"; one = Object.getPrototypeOf(one)) {
    const image = deserializedClasses.get(one);
    const member = ownPrivateMemberOf(one);
    if (member !== undefined && (image === undefined || !member.startsWith("#"))) return undefined;
    if (image?.stamps === true) owners.unshift(image);
  }
  const prototype = constructor.prototype as object;
  return {
    make: () => Object.setPrototypeOf(createInstance({}, owners), prototype) as object,
    read: (instance) => owners.flatMap((owner) => valuesOf(owner, instance)),
    write(instance, values) {
      let at = 0;
      for (const { privateNames, setPrivate } of owners) {
        setPrivate?.(instance, at === 0 ? values : values.slice(at));
        at += privateNames.length;
      }
    },
  };
}

/** The private fields that deserialized classes declare for an object, or the static ones of such a class. Runs none of the user's code. */
export function privateValuesOf(object: object): unknown[] {
  if (typeof object === "function") return deserializedClasses.get(object)?.getStaticPrivate?.() ?? [];
  const values: unknown[] = [];
  const prototype = Object.getPrototypeOf(object) as object | null;
  let type: unknown = prototype && Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  for (; typeof type === "function"; type = Object.getPrototypeOf(type)) {
    try {
      values.push(...(deserializedClasses.get(type)?.getPrivate?.(object) ?? []));
    } catch (error) {
      // An object that the constructor has not created, such as the prototype of a subclass, has no such fields.
      if (!(error instanceof TypeError)) throw error;
    }
  }
  return values;
}

function valuesOf({ made, getPrivate }: DeserializedClass, instance: object): unknown[] {
  try {
    return getPrivate?.(instance) ?? [];
  } catch (cause) {
    // The brand check failed: the object has the class's prototype but was not created by its constructor.
    if (cause instanceof TypeError) throw missingPrivateMembersError(made);
    throw cause;
  }
}
