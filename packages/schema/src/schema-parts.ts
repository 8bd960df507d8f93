/** Walks a zod schema. */

import { isZodSchema, type ZodSchema } from "./from-zod.js";

/** The kinds of schemas and checks that hold a function of the user. A default value may be one, too. */
const WITH_FUNCTIONS: ReadonlySet<unknown> = new Set([
  "transform",
  "custom",
  "overwrite",
  "default",
  "prefault",
  "catch",
  "lazy",
]);

/** The members of a definition that hold a schema or an array of them. The `shape` of an object has its fields. */
export const CHILD_KEYS = [
  "innerType",
  "in",
  "out",
  "element",
  "keyType",
  "valueType",
  "left",
  "right",
  "items",
  "rest",
  "options",
  "catchall",
] as const;

export function childrenOf({ _zod: { def } }: ZodSchema): ZodSchema[] {
  const fields = def.type === "object" ? Object.values(def.shape) : [];
  return [fields, ...CHILD_KEYS.map((key) => def[key])].flat().filter(isZodSchema);
}

/** Returns a schema and all the schemas in it. */
export function schemasIn(root: ZodSchema): ZodSchema[] {
  const found = new Set([root]);
  for (const schema of found) {
    for (const child of childrenOf(schema)) found.add(child);
  }
  return [...found];
}

/** Whether parsing may call a function that is not zod's own. */
export function callsUsersFunctions(schema: ZodSchema): boolean {
  return schemasIn(schema).some(({ _zod: { def } }) => {
    const checks = (def.checks ?? []).map((check) => check._zod.def.check);
    // A codec is a pipe that has its function itself.
    return [def.type, ...checks].some((kind) => WITH_FUNCTIONS.has(kind)) || "transform" in def;
  });
}
