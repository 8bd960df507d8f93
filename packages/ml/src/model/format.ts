/**
 * The serialized form of models. JSON lacks some values, so they are written as tagged objects:
 * `{ "$number": "Infinity" }`, `{ "$regexp": [source, flags] }`, `$bigint`, `$date`, `$map`, `$set`, `$undefined`,
 * `$object` for an object whose own keys look like tags, and `{ "$rdd": 0 }` for an RDD that is saved separately.
 * Increase VERSION with every change to this file or to the shape of a kind that older readers would misread.
 */

import { RDD, VolleyError } from "volley";
import { exactDate, nanosecondsOf, showValue } from "volley/internal";
import { damagedModel, type ModelData, parseModelData } from "./kinds.js";
import type { ModelJSON } from "./types.js";

const FORMAT = "volley-ml";
const VERSION = 1;

/** Serializes a model, and appends the RDDs that it contains to `rdds`. */
export function encodeModel(data: ModelData, rdds: RDD<unknown>[] = []): ModelJSON {
  return { format: FORMAT, version: VERSION, model: encodeValue(data, rdds) };
}

/** Functions are left out. `reject` is called for them and for other values that would not be restored. */
export function encodeValue(value: unknown, rdds: RDD<unknown>[] = [], reject?: (value: unknown) => void): unknown {
  if (Object.is(value, -0)) return { $number: "-0" };
  if (typeof value === "number") return Number.isFinite(value) ? value : { $number: String(value) };
  if (typeof value === "bigint") return { $bigint: String(value) };
  if (typeof value === "function" || typeof value === "symbol") return void reject?.(value);
  return typeof value === "object" && value !== null ? encodeObject(value, rdds, reject) : value;
}

function encodeObject(value: object, rdds: RDD<unknown>[], reject: ((value: unknown) => void) | undefined): unknown {
  const encode = (part: unknown) => encodeValue(part, rdds, reject);
  if (ArrayBuffer.isView(value)) reject?.(value);
  if (Array.isArray(value) || ArrayBuffer.isView(value))
    return Array.from(value as unknown[], (element) =>
      element === undefined ? { $undefined: true } : (encode(element) ?? null),
    );
  if (value instanceof RegExp) return { $regexp: [value.source, value.flags] };
  if (value instanceof Date)
    return { $date: encode(value.getTime()), ...(nanosecondsOf(value) !== 0 && { nanoseconds: nanosecondsOf(value) }) };
  if (value instanceof Map) return { $map: encode([...value]) };
  if (value instanceof Set) return { $set: encode([...value]) };
  if (![Object.prototype, null].includes(Object.getPrototypeOf(value)) || JSON.isRawJSON(value)) reject?.(value);
  if (value instanceof RDD) return { $rdd: rdds.push(value) - 1 };
  const entries = Object.entries(value).flatMap(([key, field]) => {
    const encoded = encode(field);
    return encoded === undefined ? [] : [[key, encoded] as const];
  });
  // A key such as "$date" would be taken for one of the tags above.
  return entries.some(([key]) => key.startsWith("$")) ? { $object: entries } : Object.fromEntries(entries);
}

/** Validates and deserializes a model or its JSON text. `openRdd` returns an RDD that was saved with it. */
export function decodeModel(json: unknown, openRdd?: (index: number) => RDD<unknown>): ModelData {
  const { format, version, model } = Object(typeof json === "string" ? parseText(json) : json) as ModelJSON;
  if (format !== FORMAT) throw damagedModel(`expected the result of toJSON() or save(), not ${showValue(json)}`);
  if (version !== VERSION) {
    const problem = `the model has format version ${showValue(version)}, but this release of Volley reads version ${VERSION}`;
    const release = version > VERSION ? "the newer release" : "the release";
    throw new VolleyError("INVALID_DATA", `${problem}; load it with ${release} that saved it, or fit it again`);
  }
  return parseModelData(decodeValue(model, openRdd));
}

export function decodeValue(root: unknown, openRdd?: (index: number) => RDD<unknown>): unknown {
  const decode = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map(decode);
    if ("$number" in value) return Number(value.$number);
    if ("$undefined" in value) return undefined;
    if ("$regexp" in value) return parseRegExp(value.$regexp as [string, string]);
    if ("$bigint" in value && /^-?\d+$/.test(String(value.$bigint))) return BigInt(String(value.$bigint));
    if ("$date" in value) return exactDate(Number(decode(value.$date)), Number(Reflect.get(value, "nanoseconds") ?? 0));
    if ("$set" in value && Array.isArray(value.$set)) return new Set(value.$set.map(decode));
    if ("$map" in value) return new Map(parseEntries(decode(value.$map)));
    if ("$object" in value) return Object.fromEntries(parseEntries(decode(value.$object)));
    if (!("$rdd" in value)) return mapValues(value, decode);
    if (openRdd === undefined) throw damagedModel("it is distributed, so it must be read with loadModel");
    return openRdd(Number(value.$rdd));
  };
  return decode(root);
}

function parseEntries(entries: unknown): [unknown, unknown][] {
  if (Array.isArray(entries) && entries.every(Array.isArray)) return entries as [unknown, unknown][];
  throw damagedModel(`${showValue(entries)} is not a list of entries`);
}

function parseText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw damagedModel(`${showValue(text)} is not JSON (${(error as Error).message})`);
  }
}

function parseRegExp(parts: [source: string, flags: string]): RegExp {
  try {
    return new RegExp(...parts);
  } catch (error) {
    throw damagedModel(`${showValue(parts)} is not a regular expression (${(error as Error).message})`);
  }
}

function mapValues(object: object, f: (value: unknown) => unknown): object {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, f(value)]));
}
