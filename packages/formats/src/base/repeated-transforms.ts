/** Readers and writers both run a schema's transforms, so rows that pass through both are transformed twice. */

import type { RDD } from "volley";
import { rowsEqual, warnInProcess, warnOnce } from "volley/internal";
import { fieldOf, isRecord, readerSchemasOf, schemasIn, type ZodSchema } from "volley/schema";

type Role = "reader" | "writer";

/** A `transform`, a codec, or a check of the kind `overwrite`, such as `trim`. Schemas derived with `extend` or `pick` share them. */
type Transform = object;

/** The schema of a field, or without a name that of the whole row. */
type Part = readonly [name: string | undefined, schema: ZodSchema];

const firstUses = new WeakMap<Transform, Role | "reported">();

/** Emits a warning, once per transform, when a reader and a writer have both been given it. */
export function warnOfRepeatedTransforms(schema: ZodSchema | undefined, role: Role, method: string): void {
  for (const [name, part] of schema === undefined ? [] : partsOf(schema)) {
    for (const transform of transformsIn(part).filter(isTransformSchema)) {
      const first = firstUses.get(transform) ?? role;
      firstUses.set(transform, first);
      if (first === role || first === "reported") continue;
      warnInProcess(
        "TRANSFORM_SHARED",
        `${method}: the transform of ${describePart(name)} is used by both a reader and a writer, so it runs twice on ` +
          "rows that pass through both. Describe the stored rows with a schema that has no transform",
      );
      firstUses.set(transform, "reported");
    }
  }
}

/** Returns the rows of a save, which fail it if its schema changes a value that has passed the same transform in their reader. */
export function withTransformCheck(rows: RDD<unknown>, schema: ZodSchema | undefined, method: string): RDD<unknown> {
  if (schema === undefined) return rows;
  const applied = new Set(readerSchemasOf(rows).flatMap((each) => transformsIn(each)));
  const repeated = partsOf(schema).filter(([, part]) => transformsIn(part).some((transform) => applied.has(transform)));
  return repeated.length === 0 ? rows : rows.filter(checkTransforms.bind(undefined, method, repeated));
}

function checkTransforms(method: string, parts: readonly Part[], row: unknown): true {
  for (const [name, schema] of parts) {
    const value = name !== undefined && isRecord(row) ? fieldOf(row, name) : row;
    const once = schema.safeParse(value);
    if (!once.success || rowsEqual(once.data, value)) continue;
    // A transform that leaves its own results as they are, like `trim`, does no harm when it runs twice.
    const twice = schema.safeParse(once.data);
    // One that refuses them makes another type, unless both are numbers, as the 12 and the 0.12 of z.int().transform are.
    const isNumber = (root: unknown) =>
      !twice.success &&
      typeof twice.error.issues[0]?.path.reduce((parent, key) => Object(parent)[key], root) === "number";
    if (twice.success ? rowsEqual(twice.data, once.data) : !(isNumber(value) && isNumber(once.data))) continue;
    warnOnce(
      "TRANSFORM_REPEATED",
      `${method}: the reader has already run the transform of ${describePart(name)}, and the writer would change its values ` +
        "again. Describe the stored rows with a schema that has no transform, or change the values in map",
    );
  }
  return true;
}

/** Only a `transform` gets advice, because most of the others are like `trim`. */
function isTransformSchema(transform: Transform): boolean {
  return (transform as ZodSchema)._zod.def.type === "transform";
}

function describePart(name: string | undefined): string {
  return name === undefined ? "the row" : `field ${JSON.stringify(name)}`;
}

function partsOf(schema: ZodSchema): Part[] {
  const { def } = schema._zod;
  return def.type === "object" && overwritesOf(schema).length === 0 ? Object.entries(def.shape) : [[undefined, schema]];
}

function overwritesOf(schema: ZodSchema): Transform[] {
  const { checks = [] } = schema._zod.def;
  return checks.filter(({ _zod: { def } }) => "check" in def && def.check === "overwrite");
}

function transformsIn(schema: ZodSchema): Transform[] {
  return schemasIn(schema).flatMap((part) => ("transform" in part._zod.def ? [part] : overwritesOf(part)));
}
