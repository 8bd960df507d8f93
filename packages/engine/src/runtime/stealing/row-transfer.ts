/** Encodes the rows that pass between the slots of one task, or between the jobs of one action. */

import type { ClassRegistry } from "../../columnar/types.js";
import { ValueEncoder } from "../../columnar/values/value-encoder.js";
import { VolleyError } from "../../lib/errors.js";
import type { CapturedObjects } from "../../lib/values/captured-objects.js";
import type { InputPosition } from "../task/input-position.js";
import type { EncodedRows } from "./stealing-host.js";

/** A batch of offered rows is freed as a whole. */
const BATCH_BYTES = 1 << 20;

interface OpenBatch {
  readonly encoder: ValueEncoder;
  readonly ends: number[];
  readonly inputFile: string | undefined;
  readonly unit: InputPosition["unit"] | undefined;
  readonly offsets: number[];
}

export class RowTransfer {
  readonly #classes: ClassRegistry;
  readonly #captured: CapturedObjects | undefined;
  readonly #batches: EncodedRows[] = [];
  #open: OpenBatch | undefined;
  /** The size of the rows that have been added and not taken. */
  bytes = 0;

  constructor(classes: ClassRegistry, captured: CapturedObjects | undefined) {
    this.#classes = classes;
    this.#captured = captured;
  }

  /** Returns undefined if the value cannot be encoded, or with `isObserved` if a function could tell it from its copy. */
  encode(value: unknown, isObserved: boolean): Uint8Array | undefined {
    const encoder = this.#newEncoder(isObserved);
    return tryToEncode(encoder, value) ? encoder.sink.take() : undefined;
  }

  /** Adds a row. Returns false where `encode` would return undefined. */
  add(row: unknown, inputFile: string | undefined, isObserved = true, position?: InputPosition): boolean {
    const unit = position?.unit;
    if (this.#open?.inputFile !== inputFile || this.#open?.unit !== unit) this.#endBatch();
    this.#open ??= { encoder: this.#newEncoder(isObserved), ends: [], inputFile, unit, offsets: [] };
    const { encoder, ends, offsets } = this.#open;
    const isEncoded = tryToEncode(encoder, row);
    if (isEncoded) {
      this.bytes += encoder.sink.length - (ends.at(-1) ?? 0);
      ends.push(encoder.sink.length);
      if (position !== undefined) offsets.push(position.offset);
    }
    if (!isEncoded || encoder.sink.length >= BATCH_BYTES) this.#endBatch();
    return isEncoded;
  }

  take(): EncodedRows[] {
    this.#endBatch();
    this.bytes = 0;
    return this.#batches.splice(0);
  }

  #endBatch(): void {
    if (this.#open === undefined) return;
    const { encoder, ends, inputFile, unit, offsets } = this.#open;
    const inputPositions = unit && { unit, offsets: Float64Array.from(offsets) };
    if (ends.length > 0)
      this.#batches.push({ bytes: encoder.sink.take(), ends: Uint32Array.from(ends), inputFile, inputPositions });
    this.#open = undefined;
  }

  #newEncoder(isObserved: boolean): ValueEncoder {
    const encoder = new ValueEncoder(this.#classes);
    if (isObserved) encoder.refuses = (object) => this.#captured?.has(object) === true || losesBehavior(object);
    return encoder;
  }
}

/** Encoding reads getters, and a decoded object is writable. */
function losesBehavior(object: object): boolean {
  if (Array.isArray(object) || ArrayBuffer.isView(object)) return !Object.isExtensible(object);
  const hasGetter = (key: string) => Object.getOwnPropertyDescriptor(object, key)?.get !== undefined;
  return !Object.isExtensible(object) || Object.keys(object).some(hasGetter);
}

function tryToEncode(encoder: ValueEncoder, value: unknown): boolean {
  try {
    encoder.encode(value);
    return true;
  } catch (error) {
    if (VolleyError.is(error, "CANCELLED")) throw error;
    // The owner passes such a row on itself. If its sink must encode it, that reports the error with the row and the line.
    return false;
  }
}
