/** Prepares a row for a writer: it replaces the instances that have a `toJSON` method, and applies the user's schema. */

import { withBooleanTexts } from "./convert.js";
import type { ZodSchema } from "./from-zod.js";
import { describeIssue, typeOfSchema } from "./from-zod.js";
import { asStoredDate, temporalTypeOfValue } from "./temporal-columns.js";
import type { ValueType } from "./type.js";
import { kindOf } from "./values.js";

const DEPTH_MAX = 512;
/** Ends the walk of a circular row, which the writer then reports. */
class TooDeep extends Error {}

const schemaToInput = new WeakMap<ZodSchema, ValueType | undefined>();

function inputWithBooleanTexts(schema: ZodSchema): ValueType | undefined {
  const type = typeOfSchema(schema, "in");
  const hasTexts = (part: ValueType): boolean =>
    part.kind === "struct"
      ? part.fields.some((field) => hasTexts(field.type))
      : part.kind === "list"
        ? hasTexts(part.item)
        : "booleanTexts" in part;
  return hasTexts(type) ? type : undefined;
}

/**
 * Returns the row that a writer stores.
 *
 * @param invalid creates the error for a row that does not pass the schema
 * @example storedRow(Order, row, (problem) => new VolleyError("INVALID_DATA", problem))
 */
export function storedRow(schema: ZodSchema | undefined, row: unknown, invalid: (problem: string) => Error): unknown {
  if (schema === undefined) return withJsonResults(row);
  const input = schemaToInput.getOrInsertComputed(schema, inputWithBooleanTexts);
  const converted = withJsonResults(input === undefined ? row : withBooleanTexts(input, row));
  const result = schema.safeParse(converted);
  if (result.success) return withJsonResults(result.data);
  // The schema may ask for the instance itself, and convert it in its own way.
  const ofInstances = converted === row ? result : schema.safeParse(row);
  if (ofInstances.success) return withJsonResults(ofInstances.data);
  // The schema may ask for the text of a Temporal value, or for a Date.
  for (const ofTemporal of [String, asStoredDate]) {
    const replaced = withReplacements(converted, ofTemporal);
    const retried = replaced === converted ? result : schema.safeParse(replaced);
    if (retried.success) return withJsonResults(retried.data);
  }
  throw invalid(describeIssue(result.error.issues, converted));
}

/**
 * Replaces each object that has `toJSON` with its result, at any depth, unless it has a column type of its own or is a
 * Temporal value. Only the containers of such an object are copied.
 */
export function withJsonResults(value: unknown): unknown {
  return withReplacements(value, (temporal) => temporal);
}

type Replace = (temporal: object) => unknown;

function withReplacements(value: unknown, ofTemporal: Replace): unknown {
  try {
    return convert(value, 0, ofTemporal);
  } catch (error) {
    if (error instanceof TooDeep) return value;
    throw error;
  }
}

function convert(value: unknown, depth: number, ofTemporal: Replace): unknown {
  if (typeof value !== "object" || value === null || value instanceof Date) return value;
  if (depth > DEPTH_MAX) throw new TooDeep();
  if (Array.isArray(value)) return convertItems(value, depth, ofTemporal);
  const { toJSON, constructor } = value as { toJSON?: unknown; constructor?: unknown };
  const kind = constructor === Object ? "struct" : kindOf(value);
  if (kind !== "struct" && temporalTypeOfValue(value) !== undefined) return ofTemporal(value);
  if (kind === "struct" || kind === undefined) {
    if (typeof toJSON === "function") return convert(toJSON.call(value), depth + 1, ofTemporal);
    return kind === "struct" ? convertFields(value as Record<string, unknown>, depth, ofTemporal) : value;
  }
  if (kind === "date" || kind === "bytes" || ArrayBuffer.isView(value)) return value;
  const items = [...(value as Iterable<unknown>)];
  const converted = convertItems(items, depth, ofTemporal);
  if (converted === items) return value;
  return kind === "map" ? new Map(converted as [unknown, unknown][]) : converted;
}

function convertItems(items: readonly unknown[], depth: number, ofTemporal: Replace): readonly unknown[] {
  let copy: unknown[] | undefined;
  for (let at = 0; at < items.length; at++) {
    const item = items[at];
    if (typeof item !== "object") continue;
    const converted = convert(item, depth + 1, ofTemporal);
    if (converted === item) continue;
    copy ??= Array.from(items);
    copy[at] = converted;
  }
  return copy ?? items;
}

function convertFields(record: Record<string, unknown>, depth: number, ofTemporal: Replace): object {
  let copy: Record<string, unknown> | undefined;
  for (const name in record) {
    const field = record[name];
    if (typeof field !== "object") continue;
    const converted = convert(field, depth + 1, ofTemporal);
    if (converted === field) continue;
    // The getters of a class count as fields.
    copy ??= Object.setPrototypeOf({ ...record }, Object.getPrototypeOf(record)) as Record<string, unknown>;
    Object.defineProperty(copy, name, { value: converted, enumerable: true, writable: true, configurable: true });
  }
  return copy ?? record;
}
