/** The options that some routes lack on purpose. `npm run docs` copies this table to docs/guide/schemas.md. */

export type OptionRoute = "RDDs" | "DataFrames" | "streams";

export interface OptionException {
  readonly direction: "read" | "save";
  readonly options: readonly string[];
  readonly notIn: readonly OptionRoute[];
  readonly why: string;
}

export const OPTION_EXCEPTIONS: readonly OptionException[] = [
  {
    direction: "read",
    options: ["enforceSchema"],
    notIn: ["RDDs", "streams"],
    why: "It applies to type names, which belong to DuckDB's reader, as does a `sep` of several bytes. With zod, pass `header: false` to go by position.",
  },
  { direction: "read", options: ["columns"], notIn: ["DataFrames"], why: "Use `select`." },
  {
    direction: "read",
    options: ["minPartitions"],
    notIn: ["DataFrames", "streams"],
    why: "The session or the query decides the partitions.",
  },
  {
    direction: "read",
    options: ["inferSchema"],
    notIn: ["RDDs", "streams"],
    why: "Without a schema, their fields are always text.",
  },
  {
    direction: "read",
    options: ["emptyValue"],
    notIn: ["RDDs", "streams"],
    why: "It serves programs that are ported from Spark's DataFrames. Use a zod transform.",
  },
  {
    direction: "read",
    options: ["pathGlobFilter", "basePath", "recursiveFileLookup"],
    notIn: ["RDDs", "streams"],
    why: "They serve programs that are ported from Spark's DataFrames. Use a pattern as the path.",
  },
  {
    direction: "read",
    options: ["mergeSchema"],
    notIn: ["RDDs", "streams"],
    why: "Use a schema with optional fields.",
  },
  { direction: "save", options: ["schema"], notIn: ["DataFrames"], why: "A DataFrame already has column types." },
  {
    direction: "save",
    options: ["mode", "replaceWhere", "overwriteSchema", "idempotencyKey", "singleFile", "array", "signal"],
    notIn: ["streams"],
    why: "A sink adds each batch to its target, until the query stops.",
  },
  {
    direction: "save",
    options: ["key", "sequenceBy", "autoOptimize"],
    notIn: ["RDDs", "DataFrames"],
    why: "Use `upsert` and `optimize` of `DeltaTable`.",
  },
];
