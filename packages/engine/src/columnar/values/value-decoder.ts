/**
 * Deserializes values in the format of value-tags.ts. Invalid input throws BLOCK_CORRUPT, and allocations are bounded
 * by the input size.
 */

import { VolleyError } from "../../lib/errors.js";
import { KeyMap } from "../../lib/keys/key-map.js";
import { enumClassOf, filledFields, shareEnumMember } from "../../lib/values/enum-members.js";
import { exactDate } from "../../lib/values/exact-dates.js";
import { ownValue } from "../../lib/values/own-value.js";
import { rowsEqual } from "../../lib/values/rows-equal.js";
import { TEMPORAL_TYPES, temporalFrom } from "../../lib/values/temporal.js";
import type { ClassRegistry } from "../types.js";
import { ByteSource } from "./byte-source.js";
import { hasOnlyProperties, privateMemberError, privateMemberOf } from "./row-classes.js";
import {
  corrupt,
  defineOwn,
  emptyArray,
  FRAME_ARRAY,
  FRAME_EXTRA,
  FRAME_MAP,
  FRAME_OBJECT,
  FRAME_PRIVATE_INSTANCE,
  FRAME_SET,
  FRAME_SPARSE,
  type OpenContainer,
  type PendingPrivateFields,
} from "./value-frames.js";
import { ERROR_CLASSES, EXTRA_PROTOTYPE, TAG, VIEW_BUFFER, VIEW_CLASSES } from "./value-tags.js";

const NO_BASE = {};
const addToSet = Set.prototype.add;

export class ValueDecoder {
  readonly #classes: ClassRegistry;
  #source = new ByteSource(new Uint8Array(0));
  /** The first object in a value. Most values contain no other, so they need no list. */
  #first: object | undefined;
  /** All other objects, in back-reference order. */
  #objects: object[] = [];
  /** The enum members of the current value that were kept as copies, each with its position in `#objects`. */
  readonly #unmatched: [index: number, member: object][] = [];
  readonly #stack: OpenContainer[] = [];

  constructor(classes: ClassRegistry) {
    this.#classes = classes;
  }

  /** Sets the bytes that `decode` reads from. */
  attach(bytes: Uint8Array): void {
    this.#source = new ByteSource(bytes);
  }

  /** Decodes the value that occupies exactly [start, end). */
  decode(start: number, end: number): unknown {
    this.#source.select(start, end);
    try {
      const value = this.#value();
      while (this.#stack.length > 0) this.#step(this.#stack[this.#stack.length - 1]!);
      if (this.#source.at !== end) throw corrupt("unexpected trailing bytes");
      return value;
    } catch (error) {
      if (VolleyError.is(error)) throw error;
      // No user code runs here, so any other error must be caused by invalid input.
      throw new VolleyError("BLOCK_CORRUPT", "a serialized value cannot be deserialized", { cause: error });
    } finally {
      if (this.#stack.length > 0) this.#stack.length = 0;
      if (this.#unmatched.length > 0) this.#unmatched.length = 0;
      this.#first = undefined;
      if (this.#objects.length > 0) this.#objects = [];
    }
  }

  #step(frame: OpenContainer): void {
    if (frame.left === 0) {
      this.#stack.pop();
      return;
    }
    switch (frame.kind) {
      case FRAME_ARRAY:
        return this.#stepArray(frame);
      case FRAME_SET:
        return this.#stepSet(frame);
      case FRAME_MAP:
        return this.#stepMap(frame);
      case FRAME_EXTRA:
        if (!frame.isFirstPartRead) return this.#startExtra(frame);
        frame.left--;
        return this.#define(frame.target, this.#source.string());
      case FRAME_PRIVATE_INSTANCE:
        if (!frame.isFirstPartRead) return this.#startPrivateInstance(frame);
        frame.left--;
        return this.#assign(frame.target as Record<string, unknown>, this.#source.string());
      case FRAME_SPARSE:
        frame.left--;
        (frame.target as unknown[])[this.#sparseIndex(frame.target as unknown[])] = this.#value();
        return;
      default:
        return this.#stepObject(frame);
    }
  }

  #stepObject(frame: OpenContainer): void {
    const target = frame.target as Record<string, unknown>;
    const depth = this.#stack.length;
    while (frame.left > 0 && this.#stack.length === depth) {
      frame.left--;
      this.#assign(target, this.#source.string());
    }
  }

  #stepArray(frame: OpenContainer): void {
    const target = frame.target as unknown[];
    // Read elements in a tight loop, returning to the main loop only for a nested container.
    const depth = this.#stack.length;
    while (frame.left > 0 && this.#stack.length === depth) {
      frame.left--;
      const index = frame.at as number;
      frame.at = index + 1;
      if (this.#source.peek() === TAG.HOLE) {
        this.#source.at++;
        target.length = index + 1;
      } else {
        target[index] = this.#value();
      }
    }
  }

  #stepSet(frame: OpenContainer): void {
    const depth = this.#stack.length;
    while (frame.left > 0 && this.#stack.length === depth) {
      frame.left--;
      addToSet.call(frame.target as Set<unknown>, this.#value());
    }
  }

  #stepMap(frame: OpenContainer): void {
    frame.left--;
    if (frame.isFirstPartRead) {
      frame.isFirstPartRead = false;
      Map.prototype.set.call(frame.target, frame.at, this.#value());
    } else {
      frame.isFirstPartRead = true;
      frame.at = this.#value();
    }
  }

  /** Called once the base value is complete. The property count follows. */
  #startExtra(frame: OpenContainer): void {
    frame.isFirstPartRead = true;
    if (frame.target === NO_BASE) throw corrupt("extra properties have no base value");
    frame.left = this.#source.count(2);
  }

  /** Called once the private fields are read. Assigns them and reads the property count. */
  #startPrivateInstance(frame: OpenContainer): void {
    const { privates, values } = frame.at as PendingPrivateFields;
    privates.write(frame.target, values);
    frame.isFirstPartRead = true;
    frame.left = this.#source.count(2);
  }

  #sparseIndex(target: readonly unknown[]): number {
    const index = Number(this.#source.string());
    if (!(Number.isInteger(index) && index >= 0 && index < target.length))
      throw corrupt("an array index is out of range");
    return index;
  }

  #assign(target: Record<string, unknown>, name: string): void {
    const value = this.#value();
    if (name in target) defineOwn(target, name, value, true);
    else target[name] = value;
  }

  #define(target: object, name: string): void {
    const isEnumerable = this.#source.byte() === 1;
    defineOwn(target, name, this.#value(), isEnumerable);
  }

  /** Reads one value. A container is returned empty, and a frame is pushed to fill it. */
  #value(): unknown {
    const tag = this.#source.byte();
    switch (tag) {
      case TAG.UNDEFINED:
        return undefined;
      case TAG.NULL:
        return null;
      case TAG.TRUE:
        return true;
      case TAG.FALSE:
        return false;
      case TAG.INT:
        return this.#source.int();
      case TAG.DOUBLE:
        return this.#source.double();
      case TAG.LATIN1:
        return this.#source.latin1(this.#source.varint());
      case TAG.UTF16:
        return this.#source.utf16(this.#source.varint());
      case TAG.BIGINT:
        return this.#bigint();
      case TAG.BACK:
        return this.#backReference();
      case TAG.ENUM_MEMBER:
        return this.#enumMember();
      case TAG.CLASS:
        return this.#classes.byId(this.#source.varint());
      default:
        return this.#object(tag);
    }
  }

  #object(tag: number): object {
    switch (tag) {
      case TAG.ARRAY:
        return this.#container(FRAME_ARRAY, [], this.#source.count(1));
      case TAG.OBJECT:
        return this.#container(FRAME_OBJECT, {}, this.#source.count(2));
      case TAG.BARE_OBJECT:
        return this.#container(FRAME_OBJECT, Object.create(null) as object, this.#source.count(2));
      case TAG.INSTANCE: {
        const instance = Object.create(this.#prototype(this.#source.varint())) as object;
        return this.#container(FRAME_OBJECT, instance, this.#source.count(2));
      }
      case TAG.PRIVATE_INSTANCE:
        return this.#privateInstance();
      case TAG.MAP:
        return this.#container(FRAME_MAP, new Map(), this.#source.count(2) * 2);
      case TAG.KEY_MAP:
        return this.#container(FRAME_MAP, new KeyMap(), this.#source.count(2) * 2);
      case TAG.SET:
        return this.#container(FRAME_SET, new Set(), this.#source.count(1));
      case TAG.SPARSE_ARRAY: {
        const target = emptyArray(this.#source.varint());
        return this.#container(FRAME_SPARSE, target, this.#source.count(2));
      }
      case TAG.EXTRA:
        return this.#extended();
      default:
        return this.#register(this.#leaf(tag));
    }
  }

  #register(object: object): object {
    if (this.#first === undefined) this.#first = object;
    else this.#objects.push(object);
    return object;
  }

  #container(kind: number, target: object, left: number): object {
    this.#register(target);
    if (left > 0) this.#stack.push({ kind, target, left, at: 0, isFirstPartRead: false });
    return target;
  }

  /** Returns the member that the class has here. If either side has changed its member, only the copy has the right state. */
  #enumMember(): object {
    const name = this.#source.string();
    const depth = this.#stack.length;
    const index = this.#objects.length;
    const firstNested = this.#unmatched.length;
    const copy = this.#object(this.#source.byte());
    while (this.#stack.length > depth) this.#step(this.#stack[this.#stack.length - 1]!);
    const found = enumClassOf(Object.getPrototypeOf(copy));
    if (found === undefined || !found.names.includes(name)) return copy;
    const member: object = Reflect.get(found.owner, name);
    const privates = this.#classes.privateFields?.(found.owner);
    const isEqual = rowsEqual(copy, member) && rowsEqual(privates?.read(copy), privates?.read(member));
    const isMerged = isEqual || mergeLazyFields(copy, member);
    if (!isMerged) {
      this.#unmatched.push([index, member]);
      return copy;
    }
    // Members that refer back to this one could not be compared while it was incomplete.
    for (const [at, nested] of this.#unmatched.splice(firstNested)) this.#objects[at] = nested;
    if (this.#first === copy) this.#first = member;
    else this.#objects[index] = member;
    return shareEnumMember(member);
  }

  #privateInstance(): object {
    const constructor = this.#classes.byId(this.#source.varint());
    const privates = this.#classes.privateFields?.(constructor);
    if (privates === undefined) {
      if (privateMemberOf(constructor) === undefined) throw corrupt("private fields for a class that has none");
      throw privateMemberError(constructor);
    }
    const target = this.#register(privates.make());
    const left = this.#source.count(1);
    const at: PendingPrivateFields = { privates, values: [] };
    this.#stack.push({ kind: FRAME_PRIVATE_INSTANCE, target, left: 1, at, isFirstPartRead: false });
    if (left > 0) this.#stack.push({ kind: FRAME_ARRAY, target: at.values, left, at: 0, isFirstPartRead: false });
    return target;
  }

  #extended(): object {
    const prototype = this.#source.varint();
    const frame: OpenContainer = { kind: FRAME_EXTRA, target: NO_BASE, left: 1, at: 0, isFirstPartRead: false };
    this.#stack.push(frame);
    const tag = this.#source.byte();
    if (tag <= TAG.BIGINT || tag === TAG.BACK || tag === TAG.EXTRA)
      throw corrupt("the base of extra properties is not an object");
    const base = this.#object(tag);
    if (prototype === EXTRA_PROTOTYPE.null) Object.setPrototypeOf(base, null);
    else if (prototype !== EXTRA_PROTOTYPE.base)
      Object.setPrototypeOf(base, this.#prototype(prototype - EXTRA_PROTOTYPE.firstClass));
    frame.target = base;
    return base;
  }

  /** Reads an object whose encoding contains no other objects. */
  #leaf(tag: number): object {
    switch (tag) {
      case TAG.INTS:
        return this.#ints(this.#source.count(1));
      case TAG.DOUBLES:
        return this.#doubles(this.#source.count(8));
      case TAG.DATE:
        return new Date(this.#source.double());
      case TAG.EXACT_DATE:
        return exactDate(this.#source.double(), this.#source.varint());
      case TAG.VIEW:
        return this.#arrayView();
      case TAG.ARRAY_BUFFER:
        return this.#source.copy(this.#source.varint()).buffer;
      case TAG.ERROR:
        return this.#error();
      case TAG.REGEXP:
        return this.#regExp();
      case TAG.BOXED:
        return Object(this.#primitive()) as object;
      case TAG.URL:
        return new URL(this.#source.string());
      case TAG.TEMPORAL:
        return this.#temporal();
      default:
        throw corrupt(`unknown tag ${tag}`);
    }
  }

  #temporal(): object {
    const type = TEMPORAL_TYPES[this.#source.byte()];
    if (type === undefined) throw corrupt("unknown Temporal class");
    return temporalFrom(type, this.#source.string());
  }

  #ints(length: number): number[] {
    const result: number[] = [];
    for (let i = 0; i < length; i++) result.push(this.#source.int());
    return result;
  }

  #doubles(length: number): number[] {
    const result: number[] = [];
    for (let i = 0; i < length; i++) result.push(this.#source.double());
    return result;
  }

  #primitive(): unknown {
    if (this.#source.peek() > TAG.BIGINT) throw corrupt("expected a primitive but found an object");
    return this.#value();
  }

  #arrayView(): object {
    const index = this.#source.byte();
    const length = this.#source.varint();
    const bytes = this.#source.copy(length);
    if (index === VIEW_BUFFER) return Buffer.from(bytes.buffer);
    const view = VIEW_CLASSES[index];
    if (view === undefined) throw corrupt(`unknown view class ${index}`);
    return new view(bytes.buffer);
  }

  #error(): Error {
    const constructor = ERROR_CLASSES[this.#source.byte()];
    if (constructor === undefined) throw corrupt("unknown error class");
    const result = new Error(); // a native error, for checks that go beyond the prototype
    Object.setPrototypeOf(result, constructor.prototype as object);
    Reflect.deleteProperty(result, "stack");
    return result;
  }

  #regExp(): RegExp {
    const source = this.#source.string();
    const flags = this.#source.string();
    const lastIndex = this.#primitive() as number;
    const result = new RegExp(source, flags);
    result.lastIndex = lastIndex;
    return result;
  }

  #prototype(classId: number): object {
    return this.#classes.byId(classId).prototype as object;
  }

  #backReference(): object {
    const number = this.#source.varint();
    const object = number === 0 ? this.#first : this.#objects[number - 1];
    if (object === undefined) throw corrupt("invalid back-reference");
    return object;
  }

  #bigint(): bigint {
    const isNegative = this.#source.byte() === 1;
    const text = this.#source.latin1(this.#source.varint());
    if (!/^[0-9a-f]+$/.test(text)) throw corrupt("invalid bigint");
    const magnitude = BigInt(`0x${text}`);
    return isNegative ? -magnitude : magnitude;
  }
}

/** If the two differ only in fields that one has not computed yet, gives the member those of the copy and returns true. */
function mergeLazyFields(copy: object, member: object): boolean {
  const keys = filledFields(copy);
  const filled = new Set(filledFields(member));
  const differs = (key: string) => filled.has(key) && !rowsEqual(ownValue(copy, key), ownValue(member, key));
  if (!hasOnlyProperties(member) || keys.some(differs)) return false;
  for (const key of keys.filter((key) => !filled.has(key))) {
    const isDefined = Reflect.defineProperty(member, key, { ...Object.getOwnPropertyDescriptor(copy, key) });
    if (!isDefined) return false;
  }
  return true;
}
