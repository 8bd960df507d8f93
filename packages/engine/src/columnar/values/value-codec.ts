/**
 * Serializes and deserializes a single value. Columns store many such values consecutively; see ValueEncoder and
 * ValueDecoder.
 */
import { VolleyError } from "../../lib/errors.js";
import type { ClassRegistry } from "../types.js";
import { ValueDecoder } from "./value-decoder.js";
import { ValueEncoder } from "./value-encoder.js";

/** Serializes a value. Throws ROW_NOT_TRANSFERABLE. */
export function encodeValue(value: unknown, classes: ClassRegistry): Uint8Array {
  const encoder = new ValueEncoder(classes);
  encoder.encode(value);
  return encoder.sink.take();
}

/** Deserializes a value. Throws BLOCK_CORRUPT. */
export function decodeValue(bytes: Uint8Array, classes: ClassRegistry): unknown {
  const decoder = new ValueDecoder(classes);
  decoder.attach(bytes);
  return decoder.decode(0, bytes.length);
}

/** For values that may outlive the application. Class ids are valid only within one. */
export const NO_CLASSES: ClassRegistry = {
  idOf: () => undefined,
  byId: () => {
    throw new VolleyError("BLOCK_CORRUPT", "the bytes contain a class instance, so `serialize` did not produce them");
  },
};
