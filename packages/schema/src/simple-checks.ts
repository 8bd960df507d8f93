/** Describes the zod schemas that only test scalar fields against constants, so that they can be checked without zod. */

import { declaredDecimal, type ZodSchema } from "./from-zod.js";
import { isUnicode, isValidDate } from "./values.js";

/** What a schema requires of a value that is not null, in addition to its type. */
export interface FieldChecks {
  /** Comparisons that must hold. Dates are given in milliseconds. */
  readonly bounds: readonly Bound[];
  /** Comparisons that must hold for the length of a string. */
  readonly lengths: readonly Bound[];
  /** The allowed values of an enum or a literal. */
  readonly values?: readonly string[] | readonly number[];
}

/** The checks of a value that may be an object or a list. For a list, `lengths` apply to its number of items. @internal */
export interface NestedChecks extends FieldChecks {
  readonly fields?: ReadonlyMap<string, NestedChecks>;
  readonly item?: NestedChecks;
}

interface Bound {
  readonly operator: "<" | "<=" | ">" | ">=";
  readonly limit: number | bigint;
}

const SCALARS = new Set(["string", "number", "bigint", "boolean", "date"]);

/**
 * Returns the checks by field, or undefined unless the schema is an object whose fields are scalars, enums or literals,
 * possibly nullable or optional, with no other checks than integer formats, ranges and lengths. Such a schema runs no
 * code of the user on a valid row, and does not change its values.
 */
export function simpleChecks(schema: ZodSchema): ReadonlyMap<string, FieldChecks> | undefined {
  const fields = nestedChecks(schema)?.fields;
  return fields?.values().every((field) => (field.fields ?? field.item) === undefined) ? fields : undefined;
}

/** Like `simpleChecks`, but the fields may also be such objects, and lists of any of these. @internal */
export function nestedChecks(schema: ZodSchema): NestedChecks | undefined {
  return schema._zod.def.type === "object" ? checksOf(schema, []) : undefined;
}

function checksOf(schema: ZodSchema, ancestors: readonly ZodSchema[]): NestedChecks | undefined {
  const { def } = schema._zod;
  if (declaredDecimal(schema) !== undefined || def.coerce === true || ancestors.includes(schema)) return undefined;
  const checksOfPart = (part: ZodSchema) => checksOf(part, [...ancestors, schema]);
  if (SCALARS.has(def.type)) return ownChecks(schema);
  if (def.type === "array") {
    const own = ownChecks(schema);
    const item = checksOfPart(def.element);
    return own && item && { ...own, item };
  }
  if (def.checks?.length) return undefined;
  if (def.type === "nullable" || def.type === "optional") return checksOfPart(def.innerType);
  if (def.type === "object" && !def.catchall) {
    const fields = Object.entries(def.shape).map(([name, field]) => [name, checksOfPart(field)] as const);
    const isSimple = fields.every((field): field is [string, NestedChecks] => field[1] !== undefined);
    return isSimple ? { bounds: [], lengths: [], fields: new Map(fields) } : undefined;
  }
  if (def.type !== "enum" && def.type !== "literal") return undefined;
  const values = [...(schema._zod.values ?? [])];
  const isUniform = values.every(isUnicode) || values.every(Number.isFinite);
  return isUniform && values.length > 0 ? { bounds: [], lengths: [], values: values as string[] } : undefined;
}

function ownChecks({ _zod: { def } }: ZodSchema): FieldChecks | undefined {
  const bounds: Bound[] = [];
  const lengths: Bound[] = [];
  // A format such as `z.int()` is both a schema and a check.
  const own = def.check === undefined && def.format === undefined ? [] : [def];
  for (const check of [...own, ...(def.checks ?? []).map(({ _zod }) => _zod.def)]) {
    const isOfLength = (def.type === "string" || def.type === "array") && LENGTH_OPERATORS.has(check.check);
    const found = isOfLength ? lengthBounds(check) : valueBounds(def.type, check);
    if (found === undefined) return undefined;
    (isOfLength ? lengths : bounds).push(...found);
  }
  return { bounds, lengths };
}

type ZodCheck = NonNullable<ZodSchema["_zod"]["def"]["checks"]>[number]["_zod"]["def"];

function valueBounds(type: string, { check, format, value, inclusive }: ZodCheck): Bound[] | undefined {
  if (type === "number" && check === "number_format") {
    if (format === "uint32")
      return [
        { operator: ">=", limit: 0 },
        { operator: "<", limit: 2 ** 32 },
      ];
    // The type of the field states these two formats.
    return format === "safeint" || format === "int32" ? [] : undefined;
  }
  const limit = check === "greater_than" || check === "less_than" ? limitOf(type, value) : undefined;
  if (limit === undefined) return undefined;
  return [{ operator: `${check === "less_than" ? "<" : ">"}${inclusive === true ? "=" : ""}`, limit }];
}

function lengthBounds({ check, minimum, maximum, length }: ZodCheck): Bound[] | undefined {
  const limit = minimum ?? maximum ?? length;
  if (limit === undefined || !Number.isSafeInteger(limit)) return undefined;
  return LENGTH_OPERATORS.get(check)?.map((operator) => ({ operator, limit }));
}

const LENGTH_OPERATORS = new Map<string | undefined, readonly Bound["operator"][]>([
  ["min_length", [">="]],
  ["max_length", ["<="]],
  ["length_equals", [">=", "<="]],
]);

function limitOf(type: string, value: unknown): number | bigint | undefined {
  if (type === "bigint") return typeof value === "bigint" ? value : undefined;
  if (type === "date" && isValidDate(value)) return value.getTime();
  return (type === "number" || type === "date") && Number.isFinite(value) ? (value as number) : undefined;
}
