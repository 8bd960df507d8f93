/**
 * Copies rows, so that a function may modify the row that it is given. A copy keeps classes, cycles and the references
 * within its row.
 *
 * A copy is whole, or is not made. A function, an accessor or a client may refer to the rest of its value in ways that
 * cannot be seen, so a value with such a part is passed on as it is. Copying never runs the user's code.
 */

// biome-ignore lint/correctness/noNodejsModules: these are pure tests, which unlike `instanceof` ignore the prototype
import { types } from "node:util";
import { VolleyError } from "../../lib/errors.js";
import type { CapturedObjects } from "../../lib/values/captured-objects.js";
import { enumNameOf, shareEnumMember } from "../../lib/values/enum-members.js";
import { copyOfDate, isDatePrototype } from "../../lib/values/exact-dates.js";
import { extraKeys, isBareArray } from "../../lib/values/own-properties.js";
import { isReference } from "../../lib/values/plain-object.js";
import { RecordTest } from "../../lib/values/record-test.js";
import { isSparseArray } from "../../lib/values/sparse-arrays.js";
import { temporalTypeOf } from "../../lib/values/temporal.js";
import { TYPED_ARRAYS } from "../../lib/values/typed-arrays.js";
import type { Use } from "../../lib/values/use.js";
import type { ClassRegistry } from "../types.js";
import { hasOnlyProperties } from "./row-classes.js";
import { decodeValue, encodeValue, NO_CLASSES } from "./value-codec.js";

type Fields = Record<PropertyKey, unknown>;

/** The objects of a row are found by a linear search up to this number, and beyond it in a Map. */
const SEARCHED_MAX = 24;

const TYPED_PROTOTYPES: ReadonlySet<unknown> = new Set(TYPED_ARRAYS.map((type) => type.prototype));

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/**
 * Returns a deep copy of a value, with its classes and cycles. A value with a part that cannot be copied, such as a
 * function, is returned as it is.
 *
 * @example const own = copyRow({ tags: ["a"] });
 */
export function copyRow<T>(value: T): T {
  return isObject(value) ? (new RowCopier(NO_CLASSES).copy(value) as T) : value;
}

export class RowCopier {
  readonly #classes: ClassRegistry;
  readonly #captured: CapturedObjects | undefined;
  /** The enum members that are copied like other objects. */
  readonly #ownMembers: ReadonlySet<object> | undefined;
  /** The objects that the current row shares instead of copying them. */
  #shared: CapturedObjects | undefined;
  readonly #records = new RecordTest();
  /** The objects of the current row that have been copied, each followed by its copy. */
  readonly #pairs: (object | undefined)[] = [];
  #pairsEnd = 0;
  #originalToCopy: Map<object, object> | undefined;
  /** Copies that still refer to original objects. A row can be too deep for recursion. */
  readonly #unfinished: object[] = [];
  /** Set when the current copy meets a part that cannot be copied. */
  #hasFailed = false;
  /** Whether a value can be copied, for those of which that would be costly to find out each time that they are repeated. */
  readonly #valueToCopyable = new WeakMap<object, boolean>();

  constructor(classes: ClassRegistry, captured?: CapturedObjects, ownMembers?: ReadonlySet<object>) {
    this.#classes = classes;
    this.#captured = captured;
    this.#ownMembers = ownMembers;
  }

  copy(value: unknown): unknown {
    if (!isObject(value)) return value;
    const copy = this.#deepCopy(value);
    return this.#endRow() ? copy : value;
  }

  /** Returns the parts of one row as values that share no object which their uses let escape. Unlike `copy`, it leaves captured objects as they are. */
  copyParts(parts: readonly unknown[], uses: readonly Use[]): unknown[] {
    const copies = parts.slice();
    this.#shared = this.#captured;
    for (let i = 0; i < parts.length; i++) {
      if (this.#valueToCopyable.get(parts[i] as object) !== false) this.#copyEscaping(parts[i], uses[i] as Use);
    }
    for (let i = 0; this.#pairsEnd > 0 && i < parts.length; i++) copies[i] = this.#withCopies(parts[i], uses[i] as Use);
    let isCopiedWhole = true;
    for (let i = 0; isCopiedWhole && i < parts.length; i++)
      isCopiedWhole = copies[i] === parts[i] || copies[i] === this.#find(parts[i] as object);
    let isWhole = this.#endRow();
    if (isWhole && isCopiedWhole) return copies;
    // The paths that are not used must be copyable too, or the answer would depend on the analysis.
    for (let i = 0; isWhole && i < parts.length; i++)
      isWhole = copies[i] === parts[i] || uses[i]?.kind === "escapes" || this.#isCopyable(parts[i]);
    if (isWhole) return copies;
    const narrowed = uses.map((use, i): Use => (this.#isCopyable(parts[i]) ? use : { kind: "unused" }));
    return narrowed.every((use, i) => use.kind === uses[i]?.kind) ? parts.slice() : this.copyParts(parts, narrowed);
  }

  #isCopyable(value: unknown): boolean {
    if (!isObject(value)) return true;
    if (!this.#valueToCopyable.has(value)) {
      this.#shared = this.#captured;
      this.#deepCopy(value);
      this.#valueToCopyable.set(value, this.#endRow());
    }
    return this.#valueToCopyable.get(value) === true;
  }

  /** Copies the objects in `value` that escape. */
  #copyEscaping(value: unknown, use: Use): void {
    if (!isObject(value) || use.kind === "unused" || use.kind === "tested" || this.#shared?.has(value)) return;
    if (use.kind === "object" && this.#records.has(value)) {
      for (const name in use.fields) this.#copyEscaping(value[name], use.fields[name] as Use);
    } else if (use.kind === "array" && isPlainArray(value)) {
      for (let i = 0; i < use.elements.length; i++) this.#copyEscaping(value[i], use.elements[i] as Use);
    } else if (use.kind === "vector" && isPlainArray(value)) {
      for (let i = 0; i < value.length; i++) this.#copyEscaping(value[i], use.item);
    } else if (use.kind === "escapes" || use.kind === "object" || !ArrayBuffer.isView(value)) {
      this.#deepCopy(value);
    }
  }

  /** Returns a value in which every path that is used leads to the copies. The other paths stay as they are. */
  #withCopies(value: unknown, use: Use): unknown {
    if (!isObject(value) || use.kind === "unused" || use.kind === "tested") return value;
    const copy = this.#find(value);
    if (copy !== undefined || use.kind === "escapes") return copy ?? value;
    let result = value as Fields;
    const replace = (key: string | number, partUse: Use) => {
      const part = this.#withCopies(result[key], partUse);
      if (Object.is(part, result[key])) return;
      if (result === value) result = (Array.isArray(value) ? value.slice() : { ...value }) as Fields;
      result[key] = part;
    };
    if (use.kind === "object") {
      for (const name in this.#records.has(value) ? use.fields : {}) replace(name, use.fields[name] as Use);
    } else if (isPlainArray(value)) {
      const length = use.kind === "array" ? use.elements.length : value.length;
      for (let i = 0; i < length; i++) replace(i, use.kind === "array" ? (use.elements[i] as Use) : use.item);
    }
    return result;
  }

  #deepCopy(value: unknown): unknown {
    const copy = this.#copyOf(value);
    while (this.#unfinished.length > 0 && !this.#hasFailed) this.#finish(this.#unfinished.pop() as object);
    return copy;
  }

  /** Returns the copy of a value, which may be unfinished. */
  #copyOf(value: unknown): unknown {
    if (typeof value === "function") return this.#fail(value);
    if (!isObject(value)) return value;
    let copy = this.#find(value);
    if (copy === undefined) {
      copy = this.#start(value);
      this.#remember(value, copy);
    }
    return copy;
  }

  #start(value: object): object {
    if (this.#shared?.has(value)) return value;
    // An index expression that has seen arrays of objects makes V8 box the numbers of every array that it reads.
    if (isPlainArray(value)) return value.some(isReference) ? this.#toFinish(value.slice()) : value.slice();
    // Spreading keeps the hidden class, and keeps a field named __proto__ as a field.
    if (this.#records.has(value)) return this.#toFinish({ ...value });
    const prototype = Object.getPrototypeOf(value) as object | null;
    if (TYPED_PROTOTYPES.has(prototype) && extraKeys(value as Uint8Array).length === 0)
      return (value as Uint8Array).slice();
    if (isDatePrototype(prototype) && isBare(value)) return copyOfDate(value as Date);
    if (prototype === Map.prototype && isBare(value)) return this.#toFinish(new Map(value as Map<unknown, unknown>));
    if (prototype === Set.prototype && isBare(value)) return this.#toFinish(new Set(value as Set<unknown>));
    if (Array.isArray(value)) return this.#startDecoded(value);
    if (prototype === null && JSON.isRawJSON(value)) return value;
    if (prototype === Object.prototype || prototype === null) return this.#startProperties(value, prototype);
    if (temporalTypeOf(value) !== undefined) return value;
    if (enumNameOf(value, prototype) !== undefined && !this.#ownMembers?.has(value)) return shareEnumMember(value);
    return hasOnlyProperties(value) ? this.#startProperties(value, prototype) : this.#startDecoded(value);
  }

  #toFinish(copy: object): object {
    this.#unfinished.push(copy);
    return copy;
  }

  /** Copies an object with any prototype and any kinds of data properties. Like a decoded row, the copy is not frozen. */
  #startProperties(value: object, prototype: object | null): object {
    const copy = Object.create(prototype) as Fields;
    for (const key of Reflect.ownKeys(value)) {
      const property = Object.getOwnPropertyDescriptor(value, key) as PropertyDescriptor;
      if (!("value" in property)) return this.#fail(value);
      property.writable = true;
      property.configurable = true;
      Object.defineProperty(copy, key, property);
    }
    this.#unfinished.push(new WithProperties(copy));
    return copy;
  }

  #startDecoded(value: object): object {
    const copy = this.#decodedCopy(value);
    if (copy !== value) this.#unfinished.push(new Decoded(value, copy));
    return copy;
  }

  /** Decoding has copied the parts of the object too, but the rest of the row may refer to the same parts. */
  #relink({ original, copy }: Decoded): void {
    const keys = types.isTypedArray(original) ? extraKeys(original) : Reflect.ownKeys(original);
    for (const key of keys) {
      const part: unknown = Object.getOwnPropertyDescriptor(original, key)?.value;
      if (isReference(part)) Object.defineProperty(copy, key, { value: this.#copyOf(part) });
    }
    // The methods of a subclass are the user's code.
    if (types.isMap(original)) {
      Map.prototype.clear.call(copy);
      for (const [key, value] of Map.prototype.entries.call(original))
        Map.prototype.set.call(copy, this.#copyOf(key), this.#copyOf(value));
    } else if (types.isSet(original)) {
      Set.prototype.clear.call(copy);
      for (const item of Set.prototype.values.call(original)) Set.prototype.add.call(copy, this.#copyOf(item));
    }
  }

  #finish(copy: object): void {
    if (copy instanceof Decoded) {
      this.#relink(copy);
    } else if (Array.isArray(copy)) {
      for (let i = 0; i < copy.length; i++) {
        if (isReference(copy[i])) copy[i] = this.#copyOf(copy[i]);
      }
    } else if (copy instanceof Map) {
      const entries = [...copy];
      copy.clear();
      for (const [key, value] of entries) copy.set(this.#copyOf(key), this.#copyOf(value));
    } else if (copy instanceof Set) {
      const items = [...copy];
      copy.clear();
      for (const item of items) copy.add(this.#copyOf(item));
    } else if (copy instanceof WithProperties) {
      for (const key of Reflect.ownKeys(copy.object)) {
        const part: unknown = Object.getOwnPropertyDescriptor(copy.object, key)?.value;
        // The instances of decimal.js and big.js have their class as a property.
        const isOwnClass =
          key === "constructor" && typeof part === "function" && part.prototype === Object.getPrototypeOf(copy.object);
        if (isReference(part) && !isOwnClass) copy.object[key] = this.#copyOf(part);
      }
    } else {
      const fields = copy as Fields;
      for (const name in fields) {
        const part = fields[name];
        if (isReference(part) && Object.hasOwn(fields, name)) fields[name] = this.#copyOf(part);
      }
    }
  }

  /** Copies an object whose state is not in its properties, such as an error, through the format of rows. */
  #decodedCopy(value: object): object {
    try {
      return decodeValue(encodeValue(value, this.#classes), this.#classes) as object;
    } catch (error) {
      if (!VolleyError.is(error, "ROW_NOT_TRANSFERABLE")) throw error;
      return this.#fail(value);
    }
  }

  #fail<T>(value: T): T {
    this.#hasFailed = true;
    return value;
  }

  #find(original: object): object | undefined {
    for (let i = 0; i < this.#pairsEnd; i += 2) {
      if (this.#pairs[i] === original) return this.#pairs[i + 1];
    }
    return this.#originalToCopy?.get(original);
  }

  #remember(original: object, copy: object): void {
    if (this.#pairsEnd < 2 * SEARCHED_MAX) {
      this.#pairs[this.#pairsEnd++] = original;
      this.#pairs[this.#pairsEnd++] = copy;
    } else {
      this.#originalToCopy ??= new Map();
      this.#originalToCopy.set(original, copy);
    }
  }

  /** Returns whether the copy is whole. */
  #endRow(): boolean {
    const isWhole = !this.#hasFailed;
    if (!isWhole) this.#unfinished.length = 0;
    this.#hasFailed = false;
    while (this.#pairsEnd > 0) this.#pairs[--this.#pairsEnd] = undefined;
    this.#originalToCopy = undefined;
    this.#shared = undefined;
    return isWhole;
  }
}

/** Marks an unfinished copy that may have symbols or hidden properties. */
class WithProperties {
  readonly object: Fields;

  constructor(object: Fields) {
    this.object = object;
  }
}

/** Marks an unfinished copy that was made by encoding and decoding the original. */
class Decoded {
  readonly original: object;
  readonly copy: object;

  constructor(original: object, copy: object) {
    this.original = original;
    this.copy = copy;
  }
}

function isPlainArray(value: object): value is unknown[] {
  return Array.isArray(value) && isBareArray(value) && !isSparseArray(value);
}

function isBare(value: object): boolean {
  return Reflect.ownKeys(value).length === 0;
}
