/** Walks a zod schema. */

import { isZodSchema, type ZodSchema } from "volley/schema";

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

/** Returns a schema and all the schemas in it. */
export function schemasIn(root: ZodSchema): ZodSchema[] {
  const found = new Set([root]);
  for (const { _zod } of found) {
    const { def } = _zod;
    const { innerType, out, element, keyType, valueType, left, right, items, rest, options, catchall } = def;
    const fields = def.type === "object" ? Object.values(def.shape) : [];
    const children = [
      fields,
      innerType,
      def.in,
      out,
      element,
      keyType,
      valueType,
      left,
      right,
      items,
      rest,
      options,
      catchall,
    ];
    for (const child of children.flat().filter(isZodSchema)) found.add(child);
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
