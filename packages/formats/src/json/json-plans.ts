/** Decides which parts of JSON lines are built. */

import type { UsedParts } from "volley/extend";
import type { JsonPlan } from "volley/internal";
import { isRecord, type ZodSchema } from "volley/schema";

export const WHOLE: JsonPlan = {};

/** V8 builds an object with more properties as a dictionary, which gains nothing. */
const EXAMPLE_FIELDS_MAX = 100;
/** These bound the code that is generated for an example. */
const EXAMPLE_OBJECTS_MAX = 32;
const EXAMPLE_DEPTH_MAX = 8;

/** The schemas that pass their input to an inner schema and to nothing else. */
const WRAPPERS = new Set(["optional", "nullable", "nonoptional", "default", "prefault", "readonly"]);

/** A field that the line lacks must stay inherited, and assigning `__proto__` would set the prototype. */
function planOfFields(fields: readonly (readonly [string, JsonPlan])[]): JsonPlan {
  return fields.some(([name]) => name in Object.prototype) ? WHOLE : { fields };
}

/** Returns the plan for what a job reads. */
export function planOfParts(parts: UsedParts): JsonPlan {
  if (parts === "all") return WHOLE;
  if (typeof parts === "string") return { fields: [] };
  if ("item" in parts) return { item: planOfParts(parts.item) };
  const used = Object.entries(parts.fields).filter(([, part]) => part !== "unused");
  return planOfFields(used.map(([name, part]) => [name, planOfParts(part)]));
}

/** Returns the plan for what a schema reads. An object drops the keys that it does not declare before a user's function sees them. */
export function planOfSchema(schema: ZodSchema, ancestors: readonly ZodSchema[] = []): JsonPlan {
  if (ancestors.includes(schema)) return WHOLE;
  const { def } = schema._zod;
  const planOf = (part: ZodSchema) => planOfSchema(part, [...ancestors, schema]);
  if (WRAPPERS.has(def.type)) return planOf(def.innerType);
  if (def.type === "pipe") return planOf(def.in);
  if (def.type === "array") return { item: planOf(def.element) };
  if (def.type !== "object" || def.catchall !== undefined) return WHOLE;
  return planOfFields(Object.entries(def.shape).map(([name, field]) => [name, planOf(field)]));
}

/** Returns the plan for whole lines that have the objects of an example, which generated code builds faster than `JSON.parse`. */
export function planOfExample(example: unknown): JsonPlan {
  let objectCount = 0;
  const planOf = (value: unknown, depth: number): JsonPlan => {
    if (Array.isArray(value)) return isRecord(value[0]) ? { item: planOf(value[0], depth + 1) } : WHOLE;
    if (!isRecord(value) || depth > EXAMPLE_DEPTH_MAX || objectCount === EXAMPLE_OBJECTS_MAX) return WHOLE;
    const entries = Object.entries(value);
    if (entries.length > EXAMPLE_FIELDS_MAX) return WHOLE;
    objectCount++;
    return { ...planOfFields(entries.map(([name, field]) => [name, planOf(field, depth + 1)])), keys: "same" };
  };
  return planOf(example, 0);
}
