/**
 * The typed arrays of one pipeline that the `arrayPooling` pass has rewritten. Arrays are handed out in order. Between
 * two rows, the pipeline calls `release`, and the same arrays are handed out again, except those that the sink holds.
 *
 * Whenever an assumption fails, the pool closes. Its arrays are ordinary ones, so they remain valid.
 */

import type { Template } from "../../closure/envelope-format.js";
import { recipeOf } from "../../closure/factories.js";
import {
  HEAP_ARRAY_BYTES_MAX,
  POOL_NAMES,
  POOLED_TYPES,
  type RewrittenSources,
} from "../../lib/memory/pooled-arrays.js";
import { builtinsAreUnmodified } from "../../lib/values/builtins.js";

type PooledType = (typeof POOLED_TYPES)[number];
type Pooled = InstanceType<PooledType>;
type UserFunction = (...args: unknown[]) => unknown;

const [FLOAT64, FLOAT32, INT32] = POOLED_TYPES;
/** For a larger array, the cost of allocating it is small next to that of filling it. */
const ARRAY_BYTES_MAX = 16 << 10;
/** Holds the arrays of one batch of a block. */
const POOL_BYTES_MAX = 4 << 20;
/** A fold releases after this many arrays, which amortizes searching its state and still fits in a core's cache. */
const FOLD_ARRAYS = 128;
/** A state with more values than this is not searched. */
const STATE_VALUES_MAX = 256;
/** If the pool is still empty after this many calls, the task calls the copies for plain arrays from then on. */
const EMPTY_CALLS_MAX = 1024;

/** The rewritten source of each source, and the copy of each function. */
interface Copies {
  readonly sources: ReadonlyMap<string, string>;
  readonly functions: Map<unknown, unknown>;
}

export class ArrayPool {
  /** A rewritten function may have a variable of this name. */
  readonly Array = Array;
  readonly #typed: Copies;
  readonly #plain: Copies;
  readonly #compile: (template: Template) => UserFunction;
  readonly #arrays: (Pooled | undefined)[] = [];
  /** Arrays are identified by their buffers, because a function can create another view of one. */
  readonly #bufferToIndex = new Map<unknown, number>();
  #bytes = 0;
  #next = 0;
  #emptyCalls = 0;
  #isOpen = builtinsAreUnmodified();

  constructor(sources: readonly RewrittenSources[], compile: (template: Template) => UserFunction) {
    const rewritten = sources.filter(([original, , plain]) => plain !== original);
    this.#typed = { sources: new Map(sources.map(([original, typed]) => [original, typed])), functions: new Map() };
    this.#plain = { sources: new Map(rewritten.map(([original, , plain]) => [original, plain])), functions: new Map() };
    this.#compile = compile;
  }

  /**
   * Returns a binding, or what `wrap` makes of its two copies and itself. If a copy throws, the wrapper must call the
   * original with the same arguments, so that the error has the user's text and line numbers.
   */
  bind(value: unknown, wrap: (typed: unknown, plain: unknown, original: unknown) => UserFunction): unknown {
    const typed = this.#isOpen ? this.#copyOf(value, this.#typed) : value;
    return Object.is(typed, value) ? value : wrap(typed, this.#copyOf(value, this.#plain), value);
  }

  #copyOf(value: unknown, copies: Copies): unknown {
    const recipe = typeof value === "function" ? recipeOf(value) : undefined;
    if (recipe === undefined) return value;
    const { sources, functions } = copies;
    if (!functions.has(value)) {
      const { template } = recipe;
      const source = Function.prototype.toString.call(value);
      const pooled = sources.get(source);
      const values = recipe.values.map((captured) => this.#copyOf(captured, copies));
      const isSame = pooled === undefined && values.every((copy, at) => Object.is(copy, recipe.values[at]));
      const text = `(${Object.values(POOL_NAMES)})=>${template.text.replace(source, () => pooled ?? source)}`;
      functions.set(value, isSame ? value : (this.#compile({ ...template, text })(this) as UserFunction)(...values));
    }
    return functions.get(value);
  }

  /**
   * Whether a wrapper should call the copy for typed arrays. The pass cannot tell which arrays `map` is called on, and
   * one copy with both loops is slower on either kind. Switching between the two is safe at any call, because the
   * functions are pure and the copy for plain arrays never uses the pool.
   */
  wantsCall(): boolean {
    return this.#arrays.length > 0 || (this.#isOpen && this.#emptyCalls++ < EMPTY_CALLS_MAX);
  }

  /** Called before each batch. Rows that are not plain data can run code that the pass has not seen. */
  check(isPlainData: boolean): void {
    if (!isPlainData || !builtinsAreUnmodified()) this.close();
  }

  /** Whether a fold should call `release`. */
  get isDue(): boolean {
    return this.#next >= FOLD_ARRAYS;
  }

  /** Makes all arrays available again, except those that can be reached from `state`, which leave the pool. */
  release(state?: unknown): void {
    const values = [state];
    for (const value of values) {
      if (typeof value !== "object" || value === null) continue;
      if (ArrayBuffer.isView(value)) {
        const index = this.#bufferToIndex.get(value.buffer);
        if (index !== undefined) this.#remove(index);
        continue;
      }
      const prototype = Object.getPrototypeOf(value) as unknown;
      if (prototype !== Object.prototype && prototype !== Array.prototype) return this.close();
      const keys = Reflect.ownKeys(value);
      if (values.length + keys.length > STATE_VALUES_MAX) return this.close();
      for (const key of keys) values.push((value as Record<PropertyKey, unknown>)[key]);
    }
    this.#next = 0;
  }

  /** Hands out no array again. */
  close(): void {
    this.#isOpen = false;
    this.#next = this.#arrays.length = 0;
    this.#bufferToIndex.clear();
  }

  #remove(index: number): void {
    const array = this.#arrays[index];
    if (array === undefined) return;
    this.#arrays[index] = undefined;
    this.#bufferToIndex.delete(array.buffer);
    this.#bytes -= array.byteLength;
  }

  /** Returns an array with arbitrary contents. */
  #take(type: PooledType, length: number): Pooled {
    const array = this.#arrays[this.#next];
    if (array === undefined || array.length !== length || array.constructor !== type) return this.#add(type, length);
    this.#next++;
    return array;
  }

  #add(type: PooledType, length: number): Pooled {
    const array = new type(length);
    const bytes = array.byteLength;
    if (!this.#isOpen || bytes <= HEAP_ARRAY_BYTES_MAX || bytes > ARRAY_BYTES_MAX) return array;
    this.#remove(this.#next);
    if (this.#bytes + bytes > POOL_BYTES_MAX) return array;
    this.#bytes += bytes;
    this.#bufferToIndex.set(array.buffer, this.#next);
    this.#arrays[this.#next++] = array;
    return array;
  }

  // Rewritten functions call the remaining methods (array-allocations.ts).

  same(value: unknown): unknown {
    return value;
  }

  /** Whether `map` and `slice` apply to a value. */
  handles(value: unknown): boolean {
    if (!ArrayBuffer.isView(value) || !this.#isOpen) return false;
    const type = value.constructor;
    return type === FLOAT64 || type === FLOAT32 || type === INT32;
  }

  isPlainArray(value: unknown): boolean {
    return Array.isArray(value) && value.constructor === Array && value.map === Array.prototype.map && this.#isOpen;
  }

  create(type: PooledType, argument: unknown): Pooled {
    if (!this.#isOpen) return new type(argument as number);
    if (typeof argument !== "number") return this.#copy(type, argument) ?? new type(argument as number);
    const array = this.#take(type, argument);
    for (let i = 0; i < array.length; i++) array[i] = 0;
    return array;
  }

  from(type: PooledType, values: unknown): Pooled {
    return this.#copy(type, values) ?? (type as typeof FLOAT64).from(values as number[]);
  }

  slice(values: Pooled): Pooled {
    return this.#copy(values.constructor as PooledType, values) ?? values.slice();
  }

  /** Returns an array of the same type and length, with arbitrary contents. */
  takeLike(values: Pooled): Pooled {
    return this.#take(values.constructor as PooledType, values.length);
  }

  #copy(type: PooledType, values: unknown): Pooled | undefined {
    if (!(this.#isOpen && Array.isArray(values)) && !this.handles(values)) return undefined;
    const array = this.#take(type, (values as Pooled).length);
    for (let i = 0; i < array.length; i++) array[i] = (values as Pooled)[i]!;
    return array;
  }
}
