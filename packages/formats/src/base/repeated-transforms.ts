/** Readers and writers both run a schema's transforms, so rows that pass through both are transformed twice. */

import { warnInProcess } from "volley/internal";
import { isZodSchema, type ZodSchema } from "volley/schema";

type Role = "reader" | "writer";

/** Schemas that are derived with `extend` or `pick` share their transforms with the original. */
const firstUses = new WeakMap<ZodSchema, Role | "reported">();

/** Emits a warning, once per transform, when a reader and a writer have both been given it. */
export function warnOfRepeatedTransforms(schema: ZodSchema | undefined, role: Role, method: string): void {
  if (schema === undefined) return;
  for (const [transform, field] of transformsIn(schema, undefined, new Set())) {
    const first = firstUses.get(transform) ?? role;
    firstUses.set(transform, first);
    if (first === role || first === "reported") continue;
    warnInProcess(
      "TRANSFORM_REPEATED",
      `${method}: the transform of ${field === undefined ? "the row" : `field ${JSON.stringify(field)}`} is used by ` +
        "both a reader and a writer, so it runs twice on rows that pass through both. " +
        "Describe the stored rows with a schema that has no transform",
    );
    firstUses.set(transform, "reported");
  }
}

/** Yields each transform with the outermost field that contains it. */
function* transformsIn(
  schema: ZodSchema,
  field: string | undefined,
  visited: Set<ZodSchema>,
): Generator<[ZodSchema, string | undefined]> {
  if (visited.has(schema)) return;
  visited.add(schema);
  const { def } = schema._zod;
  if (def.type === "transform") yield [schema, field];
  if (def.type === "object") {
    for (const [name, child] of Object.entries(def.shape)) yield* transformsIn(child, field ?? name, visited);
  }
  const { innerType, out, element, keyType, valueType, left, right, items, options } = def;
  for (const child of [innerType, def.in, out, element, keyType, valueType, left, right, items, options].flat()) {
    if (isZodSchema(child)) yield* transformsIn(child, field, visited);
  }
}
