/**
 * Serializes JavaScript values in the format of value-tags.ts. Uses an explicit stack instead of recursion, so depth is
 * limited only by memory. Shared references and cycles within one value are preserved.
 */

import { VolleyError } from "../../lib/errors.js";
import { KeyMap } from "../../lib/keys/key-map.js";
import { INT32_MAX } from "../../lib/math/int32.js";
import { enumNameOf } from "../../lib/values/enum-members.js";
import { isDatePrototype, nanosecondsOf } from "../../lib/values/exact-dates.js";
import { DATE_PROTOTYPE, isFakeDate } from "../../lib/values/fake-dates.js";
import {
  extraKeys,
  hasHiddenProperties,
  isIndex,
  keysBesideElements,
  type OwnKey,
} from "../../lib/values/own-properties.js";
import { isPlainObject } from "../../lib/values/plain-object.js";
import { TEMPORAL_TYPES, temporalText, temporalTypeOf } from "../../lib/values/temporal.js";
import type { ClassRegistry } from "../types.js";
import { ByteSink } from "./byte-sink.js";
import { copyTransferable, isClientError } from "./client-errors.js";
import { hasHoles, isForeignBuiltin, isInt32, isLeaf, isNumbers, unbox, zigzag } from "./encoded-kinds.js";
import { insidePath } from "./error-paths.js";
import { describeFunction, notTransferable, rowClassOf, subclassIdOf } from "./row-classes.js";
import { ERROR_CLASSES, EXTRA_PROTOTYPE, TAG, VIEW_BUFFER, VIEW_CLASSES } from "./value-tags.js";

/** A container whose contents are being written: elements of `items`, or the properties `names` of `items`. */
interface WrittenContainer {
  readonly items: Readonly<Record<string | number, unknown>>;
  readonly names: readonly string[] | undefined;
  readonly count: number;
  /** The next element's index, or EXTRA_PENDING if the property count must still be written after the base value. */
  at: number;
  readonly kind: FrameKind;
}

/** "array": missing elements are holes. "extra": the properties of an EXTRA, each with its enumerability. */
type FrameKind = "plain" | "array" | "extra";

const EXTRA_PENDING = -1;
const SPARSE_LENGTH_MIN = 64;
/** A record must fit in a column's int32 offsets. */
const VALUE_BYTES_MAX = INT32_MAX;

export class ValueEncoder {
  readonly sink: ByteSink;
  /** Tells the objects that must not be encoded, although they could be. */
  refuses: ((object: object) => boolean) | undefined;
  readonly #classes: ClassRegistry;
  /** The first object in a value. Most values contain no other, so they need no table. */
  #first: object | undefined;
  /** The back-reference numbers of all other objects. */
  readonly #numbers = new Map<object, number>();
  readonly #stack: WrittenContainer[] = [];
  /** The errors whose properties this encoder only tries out. */
  #outerErrors: readonly Error[] = [];

  constructor(classes: ClassRegistry, sink: ByteSink = new ByteSink()) {
    this.#classes = classes;
    this.sink = sink;
  }

  /**
   * Appends one value to the sink. Throws ROW_NOT_TRANSFERABLE, with the path to the unserializable value, or
   * RECORD_TOO_LARGE.
   */
  encode(value: unknown): void {
    const start = this.sink.length;
    try {
      this.#write(value);
      if (this.#stack.length > 0) this.#drain();
    } catch (error) {
      throw this.#withPath(error);
    } finally {
      if (this.#stack.length > 0) this.#stack.length = 0;
      this.#first = undefined;
      if (this.#numbers.size > 0) this.#numbers.clear();
    }
    if (this.sink.length - start > VALUE_BYTES_MAX) throw new VolleyError("RECORD_TOO_LARGE", "a record exceeds 2 GiB");
  }

  #drain(): void {
    const stack = this.#stack;
    while (stack.length > 0) {
      const frame = stack[stack.length - 1]!;
      if (frame.at === EXTRA_PENDING) {
        this.sink.varint(frame.count);
        frame.at = 0;
      } else if (frame.at === frame.count) {
        stack.pop();
      } else if (frame.names === undefined) {
        this.#writeElement(frame);
      } else {
        const name = frame.names[frame.at++]!;
        this.sink.string(name);
        if (frame.kind === "extra") this.sink.byte(enumerability(frame.items, name));
        this.#write(frame.items[name]);
      }
    }
  }

  #writeElement(frame: WrittenContainer): void {
    const index = frame.at++;
    const item = frame.items[index];
    if (item === undefined && frame.kind === "array" && !(index in frame.items)) this.sink.byte(TAG.HOLE);
    else this.#write(item);
  }

  #write(value: unknown): void {
    switch (typeof value) {
      case "string":
        return this.#string(value);
      case "number":
        return this.#number(value);
      case "boolean":
        return this.sink.byte(value ? TAG.TRUE : TAG.FALSE);
      case "undefined":
        return this.sink.byte(TAG.UNDEFINED);
      case "bigint":
        return this.#bigint(value);
      case "object":
        return value === null ? this.sink.byte(TAG.NULL) : this.#object(value);
      default:
        if (typeof value === "function" && this.#ownClass(value)) return;
        throw notTransferable(typeof value === "function" ? describeFunction(value) : `a ${typeof value}`);
    }
  }

  /** Writes a class reference if `value` is the own `constructor` property of one of its instances. */
  #ownClass(value: Function): boolean {
    const { items, names, at } = this.#stack.at(-1) ?? { items: {}, names: undefined, at: 0 };
    if (names?.[at - 1] !== "constructor" || value.prototype !== Object.getPrototypeOf(items)) return false;
    const classId = this.#classes.idOf(value);
    if (classId === undefined) return false;
    this.sink.byte(TAG.CLASS);
    this.sink.varint(classId);
    return true;
  }

  #number(value: number): void {
    if (isInt32(value)) {
      this.sink.byte(TAG.INT);
      this.sink.varint(zigzag(value));
    } else {
      this.sink.byte(TAG.DOUBLE);
      this.sink.double(value);
    }
  }

  #string(text: string): void {
    const sink = this.sink;
    const start = sink.length;
    sink.byte(TAG.LATIN1);
    sink.varint(text.length);
    if (sink.latin1(text)) return;
    sink.bytes[start] = TAG.UTF16;
    sink.utf16(text);
  }

  #bigint(value: bigint): void {
    this.sink.byte(TAG.BIGINT);
    this.sink.byte(value < 0n ? 1 : 0);
    const text = (value < 0n ? -value : value).toString(16);
    this.sink.varint(text.length);
    this.sink.latin1(text);
  }

  /**
   * Returns the back-reference number of an object that was already written. Otherwise assigns one and returns
   * undefined.
   */
  #numberOf(value: object): number | undefined {
    if (this.#first === undefined) this.#first = value;
    else if (this.#first === value) return 0;
    else {
      const number = this.#numbers.get(value);
      if (number !== undefined) return number;
      this.#numbers.set(value, this.#numbers.size + 1);
    }
    return undefined;
  }

  #object(value: object): void {
    const number = this.#numberOf(value);
    if (number !== undefined) {
      this.sink.byte(TAG.BACK);
      return this.sink.varint(number);
    }
    if (this.refuses?.(value) === true) throw notTransferable("an object that must not be copied");
    const prototype = Object.getPrototypeOf(value) as object | null;
    if (prototype === Object.prototype) return this.#properties(TAG.OBJECT, value);
    if (Array.isArray(value)) return this.#array(value, prototype);
    if (prototype === null && JSON.isRawJSON(value))
      throw notTransferable(
        "a result of JSON.rawJSON",
        "keep its text in a string, and call JSON.rawJSON just before saveAsJsonFile",
      );
    if (prototype === null) return this.#properties(TAG.BARE_OBJECT, value);
    if (this.#builtin(value, prototype)) return;
    if (isPlainObject(value)) return this.#properties(TAG.OBJECT, value);
    const { classId, privates } = rowClassOf(prototype, this.#classes, value);
    const enumName = enumNameOf(value, prototype);
    if (enumName !== undefined) {
      this.sink.byte(TAG.ENUM_MEMBER);
      this.sink.string(enumName);
    }
    if (privates === undefined) this.#properties(TAG.INSTANCE, value, classId);
    else this.#privateInstance(value, classId, privates.read(value));
  }

  /**
   * Returns the property names to write after the object's tag. If any is non-enumerable, an EXTRA record holds them
   * all instead, in order.
   */
  #namesOf(value: object): readonly string[] {
    if (!hasHiddenProperties(value)) return Object.keys(value);
    this.#startExtra(value, EXTRA_PROTOTYPE.base, Reflect.ownKeys(value));
    return [];
  }

  #properties(tag: number, value: object, classId?: number): void {
    const names = this.#namesOf(value);
    this.sink.byte(tag);
    if (classId !== undefined) this.sink.varint(classId);
    this.sink.varint(names.length);
    const items = value as Record<string, unknown>;
    const count = names.length;
    let at = 0;
    for (; at < count; at++) {
      const name = names[at]!;
      const item = items[name];
      if (!isLeaf(item)) break;
      this.sink.string(name);
      this.#write(item);
    }
    if (at < count) this.#push(items, names, count, "plain", at);
  }

  /** Private fields are written first, so their frame is pushed above that of the properties. */
  #privateInstance(value: object, classId: number, fields: readonly unknown[]): void {
    const names = this.#namesOf(value);
    this.sink.byte(TAG.PRIVATE_INSTANCE);
    this.sink.varint(classId);
    this.sink.varint(fields.length);
    this.#push(value as Record<string, unknown>, names, names.length, "plain", EXTRA_PENDING);
    this.#push(fields as unknown as Record<number, unknown>, undefined, fields.length);
  }

  #push(
    items: Readonly<Record<string | number, unknown>>,
    names: readonly string[] | undefined,
    count: number,
    kind: FrameKind = "plain",
    at = 0,
  ): void {
    if (count > 0 || at === EXTRA_PENDING) this.#stack.push({ items, names, count, at, kind });
  }

  #array(value: readonly unknown[], prototype: object | null): void {
    const length = value.length;
    this.#extra(value, prototype, Array.prototype, extraKeys(value));
    if (length > 0 && isNumbers(value)) return this.#numberArray(value);
    if (length > SPARSE_LENGTH_MIN && hasHoles(value)) {
      const indices = Object.getOwnPropertyNames(value).filter(isIndex);
      if (indices.length * 2 + SPARSE_LENGTH_MIN < length) return this.#sparseArray(value, indices);
    }
    this.sink.byte(TAG.ARRAY);
    this.sink.varint(length);
    this.#push(value as unknown as Record<number, unknown>, undefined, length, "array");
  }

  /**
   * Numeric arrays have their own tags so that the decoder allocates them at a separate site. V8 boxes numbers in
   * arrays from a site whose other arrays hold strings.
   */
  #numberArray(value: readonly number[]): void {
    const { sink } = this;
    const { length } = value;
    let ints = 0;
    while (ints < length && isInt32(value[ints]!)) ints++;
    sink.byte(ints === length ? TAG.INTS : TAG.DOUBLES);
    sink.varint(length);
    if (ints === length) {
      for (let i = 0; i < length; i++) sink.varint(zigzag(value[i]!));
    } else {
      for (let i = 0; i < length; i++) sink.double(value[i]!);
    }
  }

  #sparseArray(value: readonly unknown[], indices: readonly string[]): void {
    this.sink.byte(TAG.SPARSE_ARRAY);
    this.sink.varint(value.length);
    this.sink.varint(indices.length);
    this.#push(value as unknown as Record<string, unknown>, indices, indices.length);
  }

  /** Writes EXTRA before a built-in's encoding if the value has a different prototype or extra properties. */
  #extra(value: object, prototype: object | null, expected: object, keys = keysBesideElements(value)): void {
    if (prototype === null) this.#startExtra(value, EXTRA_PROTOTYPE.null, keys);
    else if (prototype !== expected && !isForeignBuiltin(prototype, expected))
      this.#startExtra(value, EXTRA_PROTOTYPE.firstClass + subclassIdOf(prototype, this.#classes), keys);
    else if (keys.length > 0) this.#startExtra(value, EXTRA_PROTOTYPE.base, keys);
  }

  #startExtra(value: object, prototype: number, keys: readonly OwnKey[]): void {
    const symbol = keys.find((key) => typeof key === "symbol");
    if (symbol !== undefined) throw notTransferable(`an object with symbol properties (${String(symbol)})`);
    this.sink.byte(TAG.EXTRA);
    this.sink.varint(prototype);
    this.#push(value as Record<string, unknown>, keys as readonly string[], keys.length, "extra", EXTRA_PENDING);
  }

  /** Writes a built-in that has a dedicated encoding. Returns false if `value` is not one. */
  #builtin(value: object, prototype: object): boolean {
    if (value instanceof Date) this.#date(value, prototype);
    else if (ArrayBuffer.isView(value)) this.#view(value, prototype);
    else if (value instanceof Map) this.#map(value, prototype);
    else if (value instanceof Set) this.#set(value, prototype);
    else if (value instanceof Error) this.#error(value, prototype);
    else if (value instanceof RegExp) this.#regExp(value, prototype);
    else if (value instanceof ArrayBuffer) this.#arrayBuffer(value, prototype);
    else if (value instanceof Number || value instanceof String || value instanceof Boolean || value instanceof BigInt)
      this.#boxed(value, prototype);
    else if (value instanceof URL) this.#url(value, prototype);
    else return this.#temporal(value, prototype);
    return true;
  }

  #temporal(value: object, prototype: object): boolean {
    const type = temporalTypeOf(value);
    if (type === undefined) return false;
    this.#extra(value, prototype, prototype);
    this.sink.byte(TAG.TEMPORAL);
    this.sink.byte(TEMPORAL_TYPES.indexOf(type));
    this.sink.string(temporalText(value, type));
    return true;
  }

  #date(value: Date, prototype: object): void {
    if (isFakeDate(value)) this.#extra(value, DATE_PROTOTYPE, DATE_PROTOTYPE, Object.keys(value));
    else this.#extra(value, prototype, isDatePrototype(prototype) ? prototype : DATE_PROTOTYPE);
    const nanoseconds = nanosecondsOf(value);
    this.sink.byte(nanoseconds === 0 ? TAG.DATE : TAG.EXACT_DATE);
    this.sink.double(Date.prototype.getTime.call(value));
    if (nanoseconds !== 0) this.sink.varint(nanoseconds);
  }

  #view(value: ArrayBufferView, prototype: object): void {
    this.#classes.onView?.(value);
    const isBuffer = value instanceof Buffer;
    const index = VIEW_CLASSES.findIndex((one) => one !== undefined && value instanceof one);
    if (index < 0) throw notTransferable(`an instance of the built-in class ${value.constructor.name}`);
    const expected = isBuffer ? Buffer.prototype : (VIEW_CLASSES[index]?.prototype as object);
    this.#extra(value, prototype, expected);
    this.sink.byte(TAG.VIEW);
    this.sink.byte(isBuffer ? VIEW_BUFFER : index);
    this.sink.varint(value.byteLength);
    this.sink.raw(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  }

  #arrayBuffer(value: ArrayBuffer, prototype: object): void {
    this.#extra(value, prototype, ArrayBuffer.prototype);
    this.sink.byte(TAG.ARRAY_BUFFER);
    this.sink.varint(value.byteLength);
    this.sink.raw(new Uint8Array(value));
  }

  #map(value: ReadonlyMap<unknown, unknown>, prototype: object): void {
    const isByValue = prototype === KeyMap.prototype;
    this.#extra(value, prototype, isByValue ? prototype : Map.prototype);
    const flat: unknown[] = [];
    Map.prototype.forEach.call(value, (item, key) => void flat.push(key, item));
    this.sink.byte(isByValue ? TAG.KEY_MAP : TAG.MAP);
    this.sink.varint(flat.length / 2);
    this.#items(flat);
  }

  #set(value: ReadonlySet<unknown>, prototype: object): void {
    this.#extra(value, prototype, Set.prototype);
    const items: unknown[] = [];
    Set.prototype.forEach.call(value, (item) => {
      items.push(item);
    });
    this.sink.byte(TAG.SET);
    this.sink.varint(items.length);
    this.#items(items);
  }

  /** Writes the elements of an array that the encoder itself built. */
  #items(items: readonly unknown[]): void {
    let at = 0;
    for (; at < items.length && isLeaf(items[at]); at++) this.#write(items[at]);
    if (at < items.length)
      this.#push(items as unknown as Record<number, unknown>, undefined, items.length, "plain", at);
  }

  #error(value: Error, prototype: object): void {
    const index = ERROR_CLASSES.findLastIndex((one) => value instanceof one);
    const base = ERROR_CLASSES[index]!.prototype;
    if (isClientError(value)) this.#clientError(value, prototype, base);
    else this.#extra(value, prototype, base);
    this.sink.byte(TAG.ERROR);
    this.sink.byte(index);
  }

  /** An error whose class the driver does not know keeps its name instead. */
  #clientError(value: Error, prototype: object, base: object): void {
    const succeeds = (write: (trial: ValueEncoder) => void): boolean => {
      const trial = new ValueEncoder(this.#classes);
      // A property may refer back to this error, or to one that contains it.
      trial.#outerErrors = [...this.#outerErrors, value];
      for (const error of trial.#outerErrors) trial.#numberOf(error);
      try {
        write(trial);
        return true;
      } catch (error) {
        if (VolleyError.is(error, "ROW_NOT_TRANSFERABLE")) return false;
        throw error;
      }
    };
    const hasClass = succeeds((trial) => trial.#extra(value, prototype, base, []));
    const copy = hasClass ? {} : { name: value.name };
    copyTransferable(value, copy, (member) => succeeds((trial) => trial.encode(member)));
    this.#extra(copy, hasClass ? prototype : base, base);
  }

  #regExp(value: RegExp, prototype: object): void {
    if (!isLeaf(value.lastIndex)) throw notTransferable("a RegExp whose lastIndex is not a number");
    const keys = Reflect.ownKeys(value).filter((key) => key !== "lastIndex");
    this.#extra(value, prototype, RegExp.prototype, keys);
    this.sink.byte(TAG.REGEXP);
    this.sink.string(value.source);
    this.sink.string(value.flags);
    this.#write(value.lastIndex);
  }

  #boxed(value: object, prototype: object): void {
    const primitive = unbox(value);
    const expected = (Object(primitive) as object).constructor.prototype as object;
    const builtIn = new Set(Reflect.ownKeys(Object(primitive) as object));
    const keys = Reflect.ownKeys(value).filter((key) => !builtIn.has(key));
    this.#extra(value, prototype, expected, keys);
    this.sink.byte(TAG.BOXED);
    this.#write(primitive);
  }

  #url(value: URL, prototype: object): void {
    if (prototype !== URL.prototype) throw notTransferable("an instance of a subclass of URL");
    this.#extra(value, prototype, URL.prototype);
    this.sink.byte(TAG.URL);
    this.sink.string(value.href);
  }

  /** Adds the offending value's path within the row to a ROW_NOT_TRANSFERABLE error. */
  #withPath(error: unknown): unknown {
    const path = this.#stack
      .filter(({ at }) => at !== EXTRA_PENDING)
      .map(({ names, at }) => (names === undefined ? `[${at - 1}]` : `.${names[at - 1] ?? "?"}`));
    return insidePath(path.join(""), error);
  }
}

/**
 * 1 for an enumerable property, otherwise 0. An enumerable getter is stored as the value that it returns, as in
 * `structuredClone`. Other accessors are rejected, because they may not be meant to run. Errors are the exception:
 * their properties are non-enumerable by convention, and newer versions of V8 implement `stack` as an accessor.
 */
function enumerability(owner: object, name: string): number {
  const property = Object.getOwnPropertyDescriptor(owner, name) ?? {};
  if (property.enumerable === true) return 1;
  if ("value" in property || owner instanceof Error) return 0;
  throw notTransferable(`an object with the non-enumerable accessor ${name}`, "define it on a class instead");
}
