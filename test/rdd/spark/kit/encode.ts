/**
 * Encodes values as JSON without loss, using `{ "$": tag, v }` for undefined, NaN, the infinities, -0, bigint, Date,
 * Map and Set. Entries of maps and sets are sorted, because their order is not compared. `kit/Answers.scala` writes the
 * same format.
 */

import { temporalTypeOf } from "@volley/engine/lib/values/temporal.js";

export type Encoded = string | number | boolean | null | readonly Encoded[] | { readonly [name: string]: Encoded };

const NEAR = 1e-9;

export function encode(value: unknown): Encoded {
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (value === undefined) return { $: "undefined" };
  if (typeof value === "bigint") return { $: "bigint", v: String(value) };
  if (typeof value === "number") return encodeNumber(value);
  if (Array.isArray(value)) return Array.from(value, encode);
  if (value instanceof Date) return { $: "Date", v: value.toISOString() };
  if (ArrayBuffer.isView(value)) {
    return { $: "bytes", v: Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64") };
  }
  if (value instanceof Map) return { $: "Map", v: sortedByJson([...value].map(encode)) };
  if (value instanceof Set) return { $: "Set", v: sortedByJson([...value].map(encode)) };
  if (typeof value === "object" && temporalTypeOf(value) === undefined) {
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, encode(item)]));
  }
  throw new Error(`cannot encode a ${typeof value} as an answer`);
}

function encodeNumber(value: number): Encoded {
  if (Number.isNaN(value)) return { $: "NaN" };
  if (Object.is(value, -0)) return { $: "-0" };
  return Number.isFinite(value) ? value : { $: value > 0 ? "Infinity" : "-Infinity" };
}

/** Sorts items by their JSON string. */
export function sortedByJson(items: readonly Encoded[]): readonly Encoded[] {
  return items
    .map((item) => [JSON.stringify(item), item] as const)
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
    .map(([, item]) => item);
}

/** Sorts the entries of Spark's maps and sets by their JSON string. */
export function normalize(encoded: Encoded): Encoded {
  if (Array.isArray(encoded)) return encoded.map(normalize);
  if (encoded === null || typeof encoded !== "object") return encoded;
  const object = encoded as { readonly [name: string]: Encoded };
  const fields = Object.fromEntries(Object.entries(object).map(([name, item]) => [name, normalize(item)]));
  return object.$ === "Map" || object.$ === "Set" ? { ...fields, v: sortedByJson(fields.v as Encoded[]) } : fields;
}

/** Replaces numbers within 1e-9 of the expected ones with the expected ones, and leaves everything else unchanged. */
export function snapToExpected(got: Encoded, expected: Encoded): Encoded {
  if (typeof got === "number" && typeof expected === "number") {
    return Math.abs(got - expected) <= NEAR * Math.max(1, Math.abs(expected)) ? expected : got;
  }
  if (Array.isArray(got) && Array.isArray(expected))
    return got.map((item, i) => snapToExpected(item, expected[i] ?? null));
  return got;
}
