/** Serialization with V8's structured clone format, which later Node versions can always read. */

import { Deserializer, deserialize, Serializer, serialize } from "node:v8";

/** Encodes the replica's own structures. Byte arrays are written without the rest of their underlying buffer. */
export function encode(value: unknown): Uint8Array {
  return serialize(value);
}

/** Byte arrays in the result are views into `bytes`. */
export function decode<T>(bytes: Uint8Array): T {
  return deserialize(bytes) as T;
}

/** Encodes a command, result or state with the semantics of `structuredClone`. Throws if that is impossible. */
export function encodeUserValue(value: unknown): Uint8Array {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return serializer.releaseBuffer();
}

/** The result shares no memory with `bytes`, so user code that mutates it cannot corrupt the log. */
export function decodeUserValue<T>(bytes: Uint8Array): T {
  const deserializer = new Deserializer(bytes);
  deserializer.readHeader();
  return deserializer.readValue() as T;
}
