/** Lets the column types of a source follow its rows through the operators that do not replace them. */

import type { RDD } from "volley";
import type { CallSite, Planner } from "volley/extend";
import { declaredUpstream, nodeOf } from "volley/internal";
import { PRECISION_MAX } from "./decimal.js";
import { declareReaderSchemas } from "./decoded-rows.js";
import { typeOfSchema, type ZodSchema } from "./from-zod.js";
import { isTemporal } from "./stored-type.js";
import { combineTypes, isNumeric, type ScalarType, type StructType, UNKNOWN_TYPE, type ValueType } from "./type.js";

type RddNode = ReturnType<typeof nodeOf>;
type FindType = (planner: Planner) => ValueType | PromiseLike<ValueType>;

interface Action {
  readonly site: CallSite;
  readonly signal: AbortSignal | undefined;
}

const nodeToFindType = new WeakMap<RddNode, FindType>();

/**
 * Tells writers the stored types of a source's rows. `find` runs on the driver when the rows are saved without a schema.
 * The parts of its result that are `unknown` are inferred from the rows. If the source has a `schema`, the result refines it.
 * `added` are the fields that the source sets after it has applied the schema.
 *
 * @example declareRowType(rdd, () => ({ kind: "struct", fields: [{ name: "due", type: typeOfStored("date") }] }))
 */
export function declareRowType<T>(
  rdd: RDD<T>,
  find: FindType,
  schema?: ZodSchema,
  added: StructType["fields"] = [],
): RDD<T> {
  nodeToFindType.set(nodeOf(rdd), async (planner) => {
    const stored = await find(planner);
    const type = schema === undefined ? stored : combineTypes(typeOfSchema(schema, "out"), stored, refine);
    if (type.kind !== "struct") return type;
    const missing = added.filter(({ name }) => !type.fields.some((field) => field.name === name));
    return missing.length === 0 ? type : { ...type, fields: [...type.fields, ...missing] };
  });
  return schema === undefined ? rdd : declareReaderSchemas(rdd, schema);
}

/** A schema's `z.number()` or `z.date()` says less than the column that it reads, such as an INTEGER or a DATE. */
function refine(declared: ValueType, column: ValueType): ValueType {
  const { stored } = column as ScalarType;
  if (declared.kind === "string" && isTemporal(stored)) return { kind: "string", stored };
  if (declared.kind === "string" && (column as ScalarType).isJson === true) return { kind: "string", stored: "json" };
  if (declared.kind === "unknown" || (declared as ScalarType).stored !== undefined) return declared;
  if (declared.kind === "number" && column.kind === "bigint")
    return stored === undefined ? { kind: "safeint" } : declared;
  const isSame = declared.kind === column.kind && declared.kind !== "decimal";
  const isNarrower =
    declared.kind === "number" ? isNumeric(column.kind) : declared.kind === "string" && column.kind === "decimal";
  return isSame || isNarrower ? column : declared;
}

/**
 * Returns the declared type of the sources whose rows reach this RDD unchanged, or `unknown` if some rows come from
 * anywhere else. Outside of planning, `runner` is the action on whose behalf the sources may run jobs.
 *
 * @example const type = await rowTypeOf(rdd.filter((row) => row.total > 0), planner)
 */
export async function rowTypeOf(rdd: RDD<unknown>, runner: Planner | Action): Promise<ValueType> {
  const planner = "site" in runner ? plannerOfAction(runner) : runner;
  const sources = declaredUpstream(rdd, nodeToFindType);
  if (sources === undefined) return UNKNOWN_TYPE;
  const types: ValueType[] = [];
  for (const find of sources) types.push(await find(planner));
  return types.reduce(commonType);
}

/** Lets code that takes a planner run jobs for an action. Its `collect` returns the rows of all partitions. */
export function plannerOfAction({ site, signal }: Action): Planner {
  return {
    collect: (rdd) => site.attribute(() => rdd.collect({ signal })),
    numPartitions: (rdd) => site.attribute(() => rdd.getNumPartitions({ signal })),
  };
}

/**
 * Returns a type for the rows of two tables: it has the fields of both, and a column type that holds the values of both.
 * Where there is no such column type, it is `unknown`.
 *
 * @example commonType(typeOfStored("int8"), { kind: "int32" }) // { kind: "int32" }
 */
export function commonType(a: ValueType, b: ValueType): ValueType {
  if (a.kind !== b.kind) return UNKNOWN_TYPE;
  if (a.kind === "struct" && b.kind === "struct") {
    if (a.isTuple !== b.isTuple) return UNKNOWN_TYPE;
    const types = new Map(a.fields.map(({ name, type }) => [name, type]));
    for (const { name, type } of b.fields) types.set(name, commonType(types.get(name) ?? type, type));
    const otherFields = b.otherFields === "kept" ? "kept" : a.otherFields;
    return { ...a, otherFields, fields: Array.from(types, ([name, type]) => ({ name, type })) };
  }
  if (a.kind === "list" && b.kind === "list") return { ...a, item: commonType(a.item, b.item) };
  if (a.kind === "map" && b.kind === "map")
    return { ...a, key: commonType(a.key, b.key), value: commonType(a.value, b.value) };
  if (a.kind === "decimal" && b.kind === "decimal") {
    const scale = Math.max(a.scale, b.scale);
    const precision = scale + Math.max(a.precision - a.scale, b.precision - b.scale);
    return precision <= PRECISION_MAX ? { kind: "decimal", precision, scale } : UNKNOWN_TYPE;
  }
  return (a as ScalarType).stored === (b as ScalarType).stored ? a : ({ kind: a.kind } as ScalarType);
}
