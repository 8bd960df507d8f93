/**
 * Converts the values that a reader finds to the types that the schema asks for. A value that cannot be converted exactly is
 * returned unchanged, so that validation reports it.
 */

import { normalizeDecimal } from "./decimal.js";
import { asTimeClass } from "./stored-times.js";
import { exactNumber, numberOfDigits, textParser } from "./text-values.js";
import { isNumeric, type StructType, type ValueType } from "./type.js";
import { entriesOf, fieldOf, isRecord } from "./values.js";

type Converter = (value: unknown) => unknown;

/**
 * JSON has its own numbers and booleans, so its strings are not converted to these. Parquet, Arrow and databases
 * have all types, so their strings are converted only if the schema does not allow a string.
 */
type Source = "json" | "columnar" | "text";

/** The converters of the enclosing structs, lists and maps, innermost first, for the recursive part of a schema. */
type Enclosing = readonly Converter[];

/**
 * Returns a function that converts a value to the input type of a schema, before the schema validates it. It modifies
 * objects in place. `source` is "text" if all scalars are strings, as in CSV, and "columnar" if they have their types.
 *
 * @example converterTo({ kind: "date" }, "text")("2026-01-05")
 */
export function converterTo(type: ValueType, source: Source): (value: unknown) => unknown {
  return nullableConverter(type, source, []);
}

function nullableConverter(type: ValueType, source: Source, enclosing: Enclosing): Converter {
  const convert = presentValueConverter(type, source, enclosing);
  const forNull = type.isNullable !== true && type.isOptional === true ? undefined : null;
  // Some writers of JSON, such as Spark, omit the fields that are null.
  const forMissing = type.isNullable === true && type.isOptional !== true ? null : undefined;
  return (value) => (value === null ? forNull : value === undefined ? forMissing : convert(value));
}

function presentValueConverter(type: ValueType, source: Source, enclosing: Enclosing): Converter {
  if (type.kind === "unknown") return enclosing[(type.levelsUp ?? 0) - 1] ?? ((value) => value);
  if (type.kind !== "struct" && type.kind !== "list" && type.kind !== "map") return scalarConverter(type, source);
  const child = (of: ValueType, from = source) =>
    nullableConverter(of, from, [(value) => convert(value), ...enclosing]);
  const convert: Converter =
    type.kind === "struct"
      ? structConverter(type, child)
      : type.kind === "list"
        ? listConverter(type.isSet === true, child(type.item))
        : mapConverter(type.isObject === true, child(type.key, source === "json" ? "text" : source), child(type.value));
  return convert;
}

function scalarConverter(type: ValueType, source: Source): Converter {
  // A number in JSON may already have been rounded.
  if (type.kind === "decimal" && source === "columnar") return (value) => normalizeDecimal(value, type);
  if (type.kind === "string" && type.booleanTexts !== undefined) return (value) => withBooleanTexts(type, value);
  const timeClass = type.kind === "date" ? type.timeClass : undefined;
  const isNative = source === "json" && (isNumeric(type.kind) || type.kind === "boolean");
  const keepsStrings = source === "columnar" && type.allowsString === true;
  const parse = isNative ? undefined : keepsStrings ? String : textParser(type);
  if (isNumeric(type.kind)) {
    return (value) => {
      if (typeof value === "bigint") return source === "json" ? numberOfDigits(value) : exactNumber(value);
      return typeof value === "string" && parse !== undefined ? parse(value) : value;
    };
  }
  if (parse === undefined) return (value) => value;
  return (value) => {
    if (typeof value === "string") return parse(value);
    if (timeClass !== undefined) return asTimeClass(value, timeClass);
    return type.kind === "bigint" && Number.isSafeInteger(value) ? BigInt(value as number) : value;
  };
}

/** Replaces each boolean that `z.stringbool` is going to check by its text, without modifying the value. */
export function withBooleanTexts(type: ValueType, value: unknown): unknown {
  if (typeof value === "boolean") return (type.kind === "string" && type.booleanTexts?.[Number(value)]) || value;
  if (type.kind === "list" && Array.isArray(value)) return value.map((item) => withBooleanTexts(type.item, item));
  if (type.kind !== "struct" || !isRecord(value)) return value;
  const present = type.fields.filter(({ name }) => fieldOf(value, name) !== undefined);
  return {
    ...value,
    ...Object.fromEntries(present.map((field) => [field.name, withBooleanTexts(field.type, value[field.name])])),
  };
}

function structConverter({ fields, isTuple }: StructType, converterOf: (type: ValueType) => Converter): Converter {
  const converters = fields.map(({ name, type }) => [name, converterOf(type), type.isExact] as const);
  if (isTuple === true)
    return (value) =>
      itemsOf(value)?.map((item, at) => (at < fields.length ? converters[at]![1](item) : item)) ?? value;
  return (value) => {
    if (!isRecord(value)) return value;
    // The reader has just created the object, so it can be modified.
    for (const [name, convert, isExact] of converters) {
      const field = fieldOf(value, name);
      const converted = convert(field);
      if (converted === undefined && isExact === true) delete value[name];
      else if (converted !== field) value[name] = converted;
    }
    return value;
  };
}

function listConverter(isSet: boolean, convertItem: Converter): Converter {
  return (value) => {
    const items = itemsOf(value)?.map((item) => convertItem(item));
    return items === undefined ? value : isSet ? new Set(items) : items;
  };
}

/** Returns the items of an array, or of a tuple that was stored as a struct with the fields "0", "1" and so on. */
function itemsOf(value: unknown): unknown[] | undefined {
  if (Array.isArray(value)) return value;
  const names = isRecord(value) ? Object.keys(value) : [];
  return names.length > 0 && names.every((name, at) => name === String(at))
    ? Object.values(value as object)
    : undefined;
}

/** JSON holds a Map as an array of pairs. */
function mapConverter(isObject: boolean, convertKey: Converter, convertValue: Converter): Converter {
  const isPair = (entry: unknown): entry is [unknown, unknown] => Array.isArray(entry) && entry.length === 2;
  return (value) => {
    const found = Array.isArray(value) && value.every(isPair) ? value : entriesOf(value);
    const entries = found?.map(([key, item]) => [convertKey(key), convertValue(item)] as const);
    return entries === undefined ? value : isObject ? Object.fromEntries(entries) : new Map(entries);
  };
}
