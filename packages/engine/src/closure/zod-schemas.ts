/** Rebuilds zod 4 schemas by running their constructor on their definition. */

/** Maps each uninitialized schema to its class, definition, metadata, added internals and nested schemas. */
export type UnfinishedSchemas = Map<object, () => readonly unknown[]>;

/** Runs the schema's constructor, once its definition is complete. */
export function finishSchema(schema: object, unfinished: UnfinishedSchemas): void {
  const partsOf = unfinished.get(schema);
  if (partsOf === undefined) return;
  unfinished.delete(schema);
  const [schemaClass, definition, metadata, added, ...inner] = partsOf() as [
    Function,
    unknown,
    unknown,
    unknown,
    ...object[],
  ];
  for (const one of inner) finishSchema(one, unfinished);
  Reflect.apply(schemaClass, schema, [definition]);
  if (added !== undefined) Object.assign((schema as { _zod: object })._zod, added);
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
