/** Lets a replica notice that new code reaches another state from the same log. */

import { createHash } from "node:crypto";
import { types } from "node:util";

/** The state that a replica had after the entry `index`, when it ran `code`. */
export interface StateHash {
  readonly index: number;
  readonly code: string;
  readonly hash: string;
}

/**
 * Hashes what `structuredClone` keeps of a value, apart from the order of an object's fields. V8's serialization will not do,
 * because its bytes also depend on how a string, a number or an array is represented in memory.
 */
export function hashState(state: unknown): string {
  const hash = createHash("sha256");
  const objectToNumber = new Map<object, number>();
  const pending = [state];
  while (pending.length > 0) {
    const value = pending.pop();
    if (typeof value !== "object" || value === null) {
      const text = String(value);
      hash.update(`${typeof value} ${text.length} ${text}`);
    } else if (objectToNumber.has(value)) {
      hash.update(`reference ${objectToNumber.get(value)} `);
    } else if (ArrayBuffer.isView(value)) {
      hash
        .update(`bytes ${value.byteLength} `)
        .update(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
    } else {
      objectToNumber.set(value, objectToNumber.size);
      const parts = partsOf(value);
      hash.update(`object ${parts.length} `);
      for (const part of parts) pending.push(part);
    }
  }
  return hash.digest("hex").slice(0, 32);
}

function partsOf(value: object): readonly unknown[] {
  if (Array.isArray(value)) return value;
  if (types.isMap(value)) return [...value].flat();
  if (types.isSet(value)) return [...value];
  if (types.isDate(value)) return [value.getTime()];
  if (types.isAnyArrayBuffer(value)) return [new Uint8Array(value)];
  return Object.entries(value)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flat();
}
