/**
 * Typed arrays in rows that wait in a writer until their batch is full. Then the batch is written down and they serve the next one: a new typed array
 * of more than 64 bytes costs V8 a microsecond, most of what such a row costs.
 */

import type { BlockWriter } from "../columnar/block-writer.js";
import type { ArrayOf } from "../columnar/plan-binary.js";
import type { EachElement } from "../lib/vector-loops.js";
import { isOwnVector, NEW_ARRAYS, newTyped, type TypedPlace, typedFrom, type Vector } from "./own-vectors.js";

/** Bytes of all that are kept: a filter may let one row of thousands pass, and the writer then waits long. */
const BYTES_MAX = 4 << 20;

export class WaitingVectors implements TypedPlace {
  readonly #writer: () => BlockWriter;
  readonly #reuses: boolean;
  /** All of one class and length: `#next` of them may be in rows that wait. */
  #kept: Float64Array[] = [];
  #made: ArrayOf<Float64Array> | undefined;
  #length = 0;
  #next = 0;

  constructor(writer: () => BlockWriter, reuses: boolean) {
    this.#writer = writer;
    this.#reuses = reuses;
  }

  /** `made.from(source, f)`. */
  from(made: ArrayOf<Float64Array>, source: unknown, f?: EachElement): unknown {
    return typedFrom(this.#reuses ? this : NEW_ARRAYS, made, source, f);
  }

  /** `new made(argument)`. */
  make(made: ArrayOf<Float64Array>, argument: unknown): unknown {
    return this.#reuses ? newTyped(this, made, argument) : new made(argument as number);
  }

  /** A vector for what `source.map` would make; undefined where `map` must be called. */
  like(source: unknown): Vector | undefined {
    if (!this.#reuses || Array.isArray(source) || !isOwnVector(source)) return undefined;
    return this.typed(source.constructor as never, source.length);
  }

  /** A vector to keep. */
  own<T>(value: T): T {
    return value !== undefined && value === this.#kept[this.#next - 1] ? ((value as Vector).slice() as T) : value;
  }

  typed(made: ArrayOf<Float64Array>, length: number): Float64Array {
    if (made !== this.#made || length !== this.#length) {
      // Those of the other kind are let go of: rows that wait may have them.
      [this.#kept, this.#made, this.#length, this.#next] = [[], made, length, 0];
    } else if (this.#writer().isEmpty) this.#next = 0;
    const kept = this.#kept[this.#next];
    if (kept !== undefined) {
      this.#next++;
      return kept;
    }
    const vector = new made(length);
    if ((this.#kept.length + 1) * vector.byteLength <= BYTES_MAX) this.#next = this.#kept.push(vector);
    return vector;
  }
}
