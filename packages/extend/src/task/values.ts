/** The core's semantics of keys and values, for libraries that hash, sort or store them themselves. */

import { decodeValue, encodeValue, NO_CLASSES } from "@volley/engine/columnar/values/value-codec.js";
import { hashKey, partitionOfHash } from "@volley/engine/lib/keys/hash.js";

/**
 * Returns the partition that `new HashPartitioner(numPartitions)` assigns to a key.
 *
 * @throws UNSUPPORTED_KEY
 */
export function partitionOfKey(key: unknown, numPartitions: number): number {
  return partitionOfHash(hashKey(key), numPartitions);
}

/**
 * Serializes a value as the core serializes rows, preserving `undefined`, `-0`, bigints, Dates, typed arrays, Maps,
 * Sets and cycles.
 *
 * @throws ROW_NOT_TRANSFERABLE for functions, symbols and instances of user classes
 */
export function serialize(value: unknown): Uint8Array {
  return encodeValue(value, NO_CLASSES);
}

/**
 * Deserializes the result of `serialize`.
 *
 * @throws BLOCK_CORRUPT
 */
export function deserialize(bytes: Uint8Array): unknown {
  return decodeValue(bytes, NO_CLASSES);
}
