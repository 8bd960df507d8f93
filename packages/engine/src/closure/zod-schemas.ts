/** Rebuilds zod 4 schemas by running their constructor on their definition. */

/** Maps each uninitialized schema to its class, definition, metadata, added internals, compiler and nested schemas. */
export type UnfinishedSchemas = Map<object, () => readonly unknown[]>;

type Compiler = <S>(schema: S) => S;

const schemaToCompiler = new WeakMap<object, Compiler>();

/**
 * In a task, returns an equivalent schema that `z.compile` of the user's zod has made faster, if that version has it. Its
 * refinements and transforms run twice for an invalid value.
 */
export function compiledSchema<S extends object>(schema: S): S {
  return schemaToCompiler.get(schema)?.(schema) ?? schema;
}

/** Runs the schema's constructor, once its definition is complete. */
export function finishSchema(schema: object, unfinished: UnfinishedSchemas): void {
  const partsOf = unfinished.get(schema);
  if (partsOf === undefined) return;
  unfinished.delete(schema);
  const [schemaClass, definition, metadata, added, compile, ...inner] = partsOf() as [
    Function,
    unknown,
    unknown,
    unknown,
    unknown,
    ...object[],
  ];
  for (const one of inner) finishSchema(one, unfinished);
  Reflect.apply(schemaClass, schema, [definition]);
  if (added !== undefined) Object.assign((schema as { _zod: object })._zod, added);
  if (typeof compile === "function") schemaToCompiler.set(schema, compile as Compiler);
  // Bypasses the registry's `add`, because some versions reject a second schema with the same id.
  if (metadata !== undefined) zodRegistry()?._map.set(schema, metadata);
}

interface ZodRegistry {
  readonly _map: WeakMap<object, unknown>;
  get(schema: object): unknown;
}

/** Returns the registry that holds the metadata from `describe` and `meta`. */
export function zodRegistry(): ZodRegistry | undefined {
  return (globalThis as { __zod_globalRegistry?: ZodRegistry }).__zod_globalRegistry;
}
