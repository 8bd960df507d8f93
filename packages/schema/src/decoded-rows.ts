/** Knows which schemas the readers of some rows have run, so that a writer does not decode a `z.codec` a second time. */

import type { RDD } from "volley";
import { nodeOf, schemasOfReaders, setSchemasOfReaders } from "volley/internal";
import { isZodSchema, type ZodSchema } from "./from-zod.js";
import { CHILD_KEYS, childrenOf, schemasIn } from "./schema-parts.js";

/** The methods with which zod derives a schema. Those of `zod/mini` have no `meta`. */
interface Derivable {
  clone(def: object, params: { parent: true }): ZodSchema;
  meta(data: object): ZodSchema;
}

/** Records that the rows of a source are the output of these schemas. */
export function declareReaderSchemas<T>(source: RDD<T>, ...schemas: (ZodSchema | undefined)[]): RDD<T> {
  setSchemasOfReaders(nodeOf(source), schemas.filter(isZodSchema));
  return source;
}

/** Returns the schemas of all readers that the rows are computed from. */
export function readerSchemasOf(rows: RDD<unknown>): ZodSchema[] {
  return schemasOfReaders(nodeOf(rows)) as ZodSchema[];
}

/**
 * Returns the schema with which a writer checks these rows. Each codec that one of their readers has run is replaced by its output
 * side. `z.output(schema)` does that to all of them, but also drops transforms.
 */
export function writerSchema(rows: RDD<unknown>, schema: ZodSchema | undefined): ZodSchema | undefined {
  if (schema === undefined || !schemasIn(schema).some(isCodec)) return schema;
  const decoded = readerSchemasOf(rows).flatMap(schemasIn).filter(isCodec);
  // `refine` and `meta` return copies of a codec.
  const wasRun = ({ _zod: { def } }: ZodSchema) =>
    decoded.some(({ _zod: { def: other } }) => other.in === def.in && other.transform === def.transform);
  const replacements = new Map<ZodSchema, ZodSchema>();

  const replace = (part: ZodSchema): ZodSchema => {
    // While a recursive schema is being replaced, it stands for itself.
    if (!replacements.has(part)) replacements.set(part, part).set(part, replacementOf(part));
    return replacements.get(part) as ZodSchema;
  };
  const replacementOf = (part: ZodSchema): ZodSchema => {
    const { def } = part._zod;
    if (def.type === "pipe" && (isCodec(part) ? wasRun(part) : replace(def.out) !== def.out))
      return outputSide(part, replace(def.out));
    if (isCodec(part) || childrenOf(part).every((child) => replace(child) === child)) return part;
    // The value of a `prefault` is an input.
    if (def.type === "prefault") return replace(def.innerType);
    const changes = CHILD_KEYS.filter((key) => def[key]).map((key) => {
      const child = def[key] as ZodSchema | ZodSchema[];
      return [key, Array.isArray(child) ? child.map(replace) : replace(child)];
    });
    if (def.type !== "object") return derived(part, Object.fromEntries(changes));
    const shape = Object.fromEntries(Object.entries(def.shape).map(([name, field]) => [name, replace(field)]));
    return derived(part, { ...Object.fromEntries(changes), shape });
  };
  return replace(schema);
}

function isCodec({ _zod: { def } }: ZodSchema): boolean {
  return def.type === "pipe" && def.transform !== undefined;
}

/** The checks and the metadata of a pipe describe its output. */
function outputSide(pipe: ZodSchema, out: ZodSchema): ZodSchema {
  const checked = derived(out, { checks: [out, pipe].flatMap(({ _zod: { def } }) => def.checks ?? []) });
  const { decimal, stored } = { ...out.meta?.(), ...pipe.meta?.() };
  return (decimal ?? stored) === undefined ? checked : (checked as ZodSchema & Derivable).meta({ decimal, stored });
}

function derived(schema: ZodSchema, changes: object): ZodSchema {
  const descriptors = {
    ...Object.getOwnPropertyDescriptors(schema._zod.def),
    ...Object.getOwnPropertyDescriptors(changes),
  };
  return (schema as ZodSchema & Derivable).clone(Object.defineProperties({}, descriptors), { parent: true });
}
