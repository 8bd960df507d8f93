/**
 * Reads the structure of the user's zod 4 schema through `_zod.def`, the interface that zod documents for libraries.
 * Volley's own copy of zod is not involved.
 */

import { describeValueAt } from "volley/internal";
import { decimalType, InvalidDecimal } from "./decimal.js";
import { declaredStoredType } from "./stored-type.js";
import {
  type Field,
  isNested,
  isNumeric,
  type ScalarKind,
  type ScalarType,
  type StructType,
  tupleType,
  typeOfPart,
  typeOfStored,
  UNKNOWN_TYPE,
  type ValueType,
} from "./type.js";
import { kindOf } from "./values.js";

/** The members of a zod 4 schema that Volley uses. */
export interface ZodSchema {
  /** zod's internal properties. */
  readonly _zod: { readonly def: Definition; readonly values?: ReadonlySet<unknown> | undefined };
  /** Schemas of `zod/mini` do not have this method. */
  meta?(): { readonly decimal?: unknown; readonly stored?: unknown } | undefined;
  /** Validates a value, and returns the schema's output or the issues. */
  safeParse(value: unknown): { success: true; data: unknown } | { success: false; error: { issues: Issue[] } };
}

interface Issue {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

/** Which members exist depends on `type`. */
interface Definition
  extends Record<"innerType" | "in" | "out" | "element" | "keyType" | "valueType" | "left" | "right", ZodSchema> {
  readonly type: string;
  readonly check?: string;
  readonly format?: string;
  readonly coerce?: boolean;
  /** These three are the options of `z.iso.datetime`. */
  readonly offset?: boolean;
  readonly local?: boolean;
  readonly precision?: number | null;
  /** These five are the arguments of checks of ranges and lengths. */
  readonly value?: unknown;
  readonly inclusive?: boolean;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly length?: number;
  readonly checks?: readonly ZodSchema[];
  readonly catchall?: ZodSchema;
  readonly shape: Readonly<Record<string, ZodSchema>>;
  readonly items: readonly ZodSchema[];
  readonly rest?: ZodSchema | null;
  readonly options: readonly ZodSchema[];
  getter(): ZodSchema;
  /** The `decode` function of a codec, or the function of a transform. */
  readonly transform?: unknown;
  /** The `encode` function of a codec. */
  readonly reverseTransform?: (value: unknown, payload: object) => unknown;
}

/** Readers convert values to the schema's input, and writers store its output. */
type Side = "in" | "out";

/** The schemas that enclose the current one, each with the number of structs, lists and maps around it. */
type Ancestors = ReadonlyMap<ZodSchema, number>;

/** The built-in classes whose instances a column can hold. */
const STORABLE_CLASS = /^(?:Object|Map|Set|\w*Array)$/;
const TEMPORAL_COLUMNS: Readonly<Record<string, ScalarType>> = {
  "Temporal.Instant": { kind: "date", timeClass: "Instant" },
  "Temporal.PlainDate": { kind: "date", timeClass: "PlainDate", stored: "date" },
  "Temporal.PlainDateTime": { kind: "date", timeClass: "PlainDateTime", stored: "local_timestamp_us" },
};
const UNCHECKED_SCALARS = new Set(["string", "number", "bigint", "boolean", "date"]);

/** Whether a value is a schema of zod 4 or `zod/mini`. */
export function isZodSchema(value: unknown): value is ZodSchema {
  const schema = value as Partial<ZodSchema> | null | undefined;
  return typeof schema?._zod?.def?.type === "string" && typeof schema.safeParse === "function";
}

/**
 * Returns the type of a schema's input, to which readers convert, or of its output, which writers store. The result of
 * a transform and the recursive part of a schema are `unknown`.
 *
 * @throws INVALID_ARGUMENT if the precision or scale of a decimal is not valid
 * @example typeOfSchema(z.object({ id: z.int() }), "in") // a struct with the field "id" of kind "safeint"
 */
export function typeOfSchema(schema: ZodSchema, side: "in" | "out"): ValueType {
  return walk(schema, side, new Map(), 0);
}

function walk(schema: ZodSchema, side: Side, ancestors: Ancestors, depth: number): ValueType {
  if (ancestors.has(schema))
    return { kind: "unknown", isNullable: true, isOptional: true, levelsUp: depth - ancestors.get(schema)! };
  const type = typeOfDefinition(schema, side, ancestors, depth);
  const stored = schema.meta?.()?.stored;
  // The metadata of a transform describes its output.
  if (stored !== undefined && type.kind !== "unknown" && (side === "out" || unwrapped(schema).type !== "pipe"))
    return { ...(type as ScalarType), stored: declaredStoredType(stored, type.kind) };
  const decimal = declaredDecimal(schema);
  // The input of a transform may be any text.
  if (decimal === undefined || (side === "in" && unwrapped(schema).type !== "string")) return type;
  return { ...decimalType(decimal), isNullable: type.isNullable === true, isOptional: type.isOptional === true };
}

export function declaredDecimal(schema: ZodSchema): object | undefined {
  const decimal = schema.meta?.()?.decimal;
  return typeof decimal === "object" && decimal !== null ? decimal : undefined;
}

function unwrapped({ _zod: { def } }: ZodSchema): Definition {
  return def.innerType === undefined ? def : unwrapped(def.innerType);
}

function typeOfDefinition(schema: ZodSchema, side: Side, ancestors: Ancestors, depth: number): ValueType {
  const { def, values } = schema._zod;
  const enclosing = new Map(ancestors).set(schema, depth);
  const typeOf = (inner: ZodSchema) => walk(inner, side, enclosing, depth);
  const childType = (child: ZodSchema) => walk(child, side, enclosing, depth + 1);
  switch (def.type) {
    case "string":
      return stringType(def);
    case "bigint":
      return def.format === "uint64" ? typeOfStored("uint64") : { kind: "bigint" };
    case "boolean":
      return { kind: "boolean" };
    case "date":
      // zod gets the value as it was read, so that the result is its own.
      return def.coerce === true && side === "in" ? { kind: "unknown" } : { kind: "date" };
    case "template_literal":
      return { kind: "string" };
    case "number":
      return { kind: numberKind(def) };
    case "enum":
    case "literal":
    case "null":
    case "undefined":
      return unionOf(Array.from(values ?? [], typeOfLiteral), side);
    case "union":
      return unionOf(
        def.options.map((option) => (side === "in" ? withLiterals(typeOf(option), option) : typeOf(option))),
        side,
      );
    case "intersection":
      return side === "in" ? intersectionOf(typeOf(def.left), typeOf(def.right)) : UNKNOWN_TYPE;
    case "nullable":
      return { ...typeOf(def.innerType), isNullable: true };
    case "optional":
      return { ...typeOf(def.innerType), isOptional: true, ...(isExactOptional(schema) && { isExact: true }) };
    case "default":
    case "prefault":
      return { ...typeOf(def.innerType), isOptional: side === "in" };
    case "nonoptional":
      return { ...typeOf(def.innerType), isOptional: false };
    case "catch":
    case "readonly":
      return typeOf(def.innerType);
    case "lazy":
      return typeOf(def.getter());
    case "pipe":
      return side === "in" ? withBooleanTexts(typeOf(def.in), def) : typeOf(def.out);
    case "array":
      return { kind: "list", item: childType(def.element) };
    case "set":
      return { kind: "list", item: childType(def.valueType), isSet: true };
    case "map":
      return { kind: "map", key: childType(def.keyType), value: childType(def.valueType) };
    case "record":
      return { kind: "map", key: { kind: "string" }, value: childType(def.valueType), isObject: true };
    case "object": {
      const fields = Object.entries(def.shape).map(([name, field]): Field => ({ name, type: childType(field) }));
      const otherFields = def.catchall && (def.catchall._zod.def.type === "never" ? "rejected" : "kept");
      return { kind: "struct", fields, otherFields };
    }
    case "tuple": {
      const elements = def.items.map(childType);
      if (def.rest) return { kind: "list", item: unionOf([...elements, childType(def.rest)], "out") };
      return side === "in" ? tupleType(elements) : storedTuple(elements);
    }
    case "symbol":
    case "function":
    case "promise":
    case "file":
      return { kind: "unknown", opaque: `a ${def.type}` };
    default:
      return def.type === "custom" ? typeOfInstance(schema) : UNKNOWN_TYPE;
  }
}

function isExactOptional({ _zod }: ZodSchema): boolean {
  return (_zod as { traits?: ReadonlySet<string> }).traits?.has("$ZodExactOptional") === true;
}

/** A codec from text to booleans, as `z.stringbool` is, also takes the booleans that it has made, which files and rows have. */
function withBooleanTexts(type: ValueType, { out, reverseTransform: encode }: Definition): ValueType {
  if (type.kind !== "string" || encode === undefined || out._zod.def.type !== "boolean") return type;
  const textOf = (value: boolean) => String(encode(value, { value, issues: [] }));
  return { ...type, booleanTexts: [textOf(false), textOf(true)] };
}

/** As in inference, a tuple whose elements have one type is stored as a list. */
function storedTuple(elements: readonly ValueType[]): ValueType {
  const [first = UNKNOWN_TYPE] = elements;
  if (elements.some((type) => type.kind === "unknown" && !type.opaque && !type.alternatives))
    return { kind: "list", item: UNKNOWN_TYPE };
  const structure = (type: ValueType) =>
    JSON.stringify(type, (key, value: unknown) =>
      /^(isNullable|isOptional|allowsString)$/.test(key) ? undefined : value,
    );
  if (elements.every((type) => structure(type) === structure(first))) return { kind: "list", item: first };
  return elements.every(({ kind }) => isNumeric(kind))
    ? { kind: "list", item: { kind: "number" } }
    : tupleType(elements);
}

/** Text with an offset from UTC is stored as text, because a timestamp column would lose the offset. */
function stringType(def: Definition): ValueType {
  const formats = [def, ...(def.checks ?? []).map((check) => check._zod.def)];
  if (formats.some(({ format }) => format === "date")) return { kind: "string", stored: "date" };
  const { format, offset, local, precision } = formats.find((each) => each.format === "datetime") ?? def;
  if (format !== "datetime" || offset === true || (precision ?? 0) < 0) return { kind: "string" };
  const digits = precision ?? 6;
  const unit = digits <= 3 ? "ms" : digits <= 6 ? "us" : "ns";
  const stored = `${local === true ? "local_" : ""}timestamp_${unit}` as const;
  return { kind: "string", stored, ...(typeof precision === "number" && { fractionDigits: precision }) };
}

function numberKind(def: Definition): ScalarKind {
  const formats = [def, ...(def.checks ?? []).map((check) => check._zod.def)].map(({ format }) => format);
  if (formats.includes("int32")) return "int32";
  return formats.includes("safeint") || formats.includes("uint32") ? "safeint" : "number";
}

function typeOfLiteral(value: unknown): ValueType {
  if (value === undefined) return { kind: "unknown", isOptional: true };
  return value === null ? UNKNOWN_TYPE : { kind: kindOf(value) as ScalarKind };
}

/** Text is converted to the first alternative that is not a string. If that fails, it remains a string. */
function unionOf(alternatives: readonly ValueType[], side: Side): ValueType {
  const json = alternatives.find((type) => type.kind === "unknown" && type.isJson === true);
  if (json !== undefined && alternatives.every(holdsOnlyJson)) return { ...json, ...presenceOf(alternatives) };
  const known = alternatives.filter(({ kind }) => kind !== "unknown");
  const kinds = [...new Set(known.map(({ kind }) => (isNumeric(kind) ? "number" : kind)))];
  const hasSeveralKinds = known.some(({ kind }) => kind !== known[0]?.kind);
  const hasSeveralShapes = known.length > 1 && known.some(({ kind }) => isNested(kind));
  const isAmbiguous = hasSeveralShapes || (hasSeveralKinds && side === "out");
  const merged = hasSeveralShapes ? unionOfShapes(known, side) : undefined;
  const preferred = known.find(({ kind }) => kind !== "string") ?? known[0] ?? UNKNOWN_TYPE;
  // A stored type fits a union only if all alternatives have it.
  const storedOf = (type: ValueType) => (type as ScalarType).stored;
  const isOneColumn = known.every((type) => storedOf(type) === storedOf(preferred));
  const single =
    isOneColumn || storedOf(preferred) === undefined ? preferred : ({ kind: preferred.kind } as ScalarType);
  return {
    ...(isAmbiguous ? (merged ?? { kind: "unknown", alternatives: kinds }) : single),
    allowsString: known.some((type) => type.kind === "string" || type.allowsString === true),
    ...presenceOf(alternatives),
  };
}

function withLiterals(type: ValueType, { _zod: { def } }: ZodSchema): ValueType {
  if (type.kind !== "struct" || def.type !== "object") return type;
  const literals = Object.entries(def.shape).flatMap(([name, { _zod: field }]) =>
    field.values === undefined ? [] : [{ name, values: [...field.values] }],
  );
  return literals.length === 0 ? type : { ...type, literals };
}

function presenceOf(alternatives: readonly ValueType[]): { isNullable: boolean; isOptional: boolean } {
  return {
    isNullable: alternatives.some((type) => type.isNullable === true),
    isOptional: alternatives.some((type) => type.isOptional === true),
  };
}

/** A union of objects has the fields of all of them. A union that contains itself, as `z.json()` does, is free-form. */
function unionOfShapes(known: readonly ValueType[], side: Side): ValueType | undefined {
  if (known.every(isObjectType)) return unionOfStructs(known, side);
  const isRecursive = known.some((type) => {
    const part = type.kind === "list" ? type.item : typeOfPart(type, "value");
    return part.kind === "unknown" && part.levelsUp === 1;
  });
  return isRecursive && known.every(holdsOnlyJson) ? jsonOf(known) : undefined;
}

function jsonOf(alternatives: readonly ValueType[]): ValueType {
  return { kind: "unknown", isJson: true, alternatives: [...new Set(alternatives.map(({ kind }) => kind))] };
}

/** Whether JSON text reproduces the values. Those of an `unknown` part are checked when they are saved. */
function holdsOnlyJson(type: ValueType): boolean {
  if (type.kind === "struct") return type.fields.every((field) => holdsOnlyJson(field.type));
  if (type.kind === "list") return type.isSet !== true && holdsOnlyJson(type.item);
  if (type.kind === "map") return type.isObject === true && holdsOnlyJson(type.value);
  if (type.kind === "unknown") return type.opaque === undefined;
  return type.kind !== "bigint" && type.kind !== "date" && type.kind !== "bytes";
}

function isObjectType(type: ValueType): type is StructType {
  return type.kind === "struct" && type.isTuple !== true;
}

function isClosedStruct(type: ValueType): type is StructType {
  return isObjectType(type) && type.otherFields === undefined;
}

function unionOfStructs(structs: readonly StructType[], side: Side): StructType {
  const all = structs.flatMap(({ fields }) => fields);
  const fields = Array.from(new Set(all.map(({ name }) => name)), (name): Field => {
    const types = all.filter((field) => field.name === name).map(({ type }) => type);
    const isOptional = types.length < structs.length || types.some((one) => one.isOptional === true);
    return { name, type: { ...unionOfFields(types, side), isOptional } };
  });
  const keepsOthers = structs.some(({ otherFields }) => otherFields === "kept");
  const rejectsOthers = structs.every(({ otherFields }) => otherFields === "rejected");
  return {
    kind: "struct",
    fields,
    ...(keepsOthers && { otherFields: "kept" }),
    ...(rejectsOthers && { otherFields: "rejected" }),
    ...(side === "in" && { variants: structs.flatMap((struct) => struct.variants ?? struct) }),
  };
}

/** Returns one type for a field that several objects have. If its kind differs among them, it is not converted. */
function unionOfFields(types: readonly ValueType[], side: Side): ValueType {
  const [first = UNKNOWN_TYPE] = types;
  if (types.length === 1) return first;
  const presence = presenceOf(types);
  if (first.kind === "list" && types.every(({ kind }) => kind === "list")) {
    const items = types.map((type) => typeOfPart(type, "item"));
    return { ...first, item: unionOfFields(items, side), ...presence };
  }
  if (first.kind === "map" && types.every(({ kind }) => kind === "map")) {
    const values = types.map((type) => typeOfPart(type, "value"));
    return { ...first, value: unionOfFields(values, side), ...presence };
  }
  if (types.every(({ kind }) => kind === first.kind)) return unionOf(types, side);
  if (types.every(({ kind }) => isNumeric(kind))) return { kind: "number", ...presence };
  // A field that is null in some objects has the type that it has in the others.
  if (types.some(({ kind }) => kind === "unknown")) return side === "in" ? UNKNOWN_TYPE : unionOf(types, side);
  if (types.every(holdsOnlyJson)) return { ...jsonOf(types), ...presence };
  return side === "in" ? UNKNOWN_TYPE : unionOf(types, side);
}

function intersectionOf(left: ValueType, right: ValueType): ValueType {
  if (!isClosedStruct(left) || !isClosedStruct(right)) return UNKNOWN_TYPE;
  const added = right.fields.filter(({ name }) => !left.fields.some((field) => field.name === name));
  return { kind: "struct", fields: [...left.fields, ...added] };
}

/** The type of `z.instanceof`. The instances of a user's class are objects, whose fields the schema does not tell. */
function typeOfInstance(schema: ZodSchema): ValueType {
  const { Class } = (schema._zod as { bag?: { Class?: { name: string; prototype: object } } }).bag ?? {};
  if (Class === undefined) return UNKNOWN_TYPE;
  if (Class.name === "Uint8Array") return { kind: "bytes" };
  if (Class.name === "Date") return { kind: "date" };
  const temporal = String(Reflect.get(Class.prototype, Symbol.toStringTag));
  if (Object.hasOwn(TEMPORAL_COLUMNS, temporal)) return TEMPORAL_COLUMNS[temporal]!;
  const isBuiltIn = Reflect.get(globalThis, Class.name) === Class;
  if (!isBuiltIn || STORABLE_CLASS.test(Class.name) || Class.name.endsWith("Buffer")) return UNKNOWN_TYPE;
  return { kind: "unknown", opaque: `an instance of ${Class.name}`, hasToJson: "toJSON" in Class.prototype };
}

/** Whether a schema only states the scalar types of an object's fields, which a reader can check without zod. */
export function onlyStatesTypes({ _zod: { def } }: ZodSchema): boolean {
  if (def.type !== "object" || def.checks?.length || def.catchall) return false;
  return Object.values<ZodSchema>(def.shape).every(isBareScalar);
}

function isBareScalar(schema: ZodSchema): boolean {
  const { def } = schema._zod;
  if (declaredDecimal(schema) !== undefined) return false;
  if (def.checks?.length || def.coerce === true || def.format !== undefined) return false;
  return def.type === "nullable" ? isBareScalar(def.innerType) : UNCHECKED_SCALARS.has(def.type);
}

/** Describes the first issue that zod found in `input`, with the field and its value. */
export function describeIssue(issues: readonly Issue[], input: unknown): string {
  const { path, message } = issues[0]!;
  const value = path.reduce((parent, key) => (parent as Record<PropertyKey, unknown> | undefined)?.[key], input);
  const field = path.map(String).join(".");
  if (value instanceof InvalidDecimal) return `${describeValueAt(field, value.value)}: ${value.problem}`;
  return `${describeValueAt(field, value)}: ${message.replace(/^Invalid input: /, "")}`;
}

/** Returns the schema of an object's field, unless the schema of the whole object may change the field's value. */
export function fieldSchema({ _zod: { def } }: ZodSchema, name: string): ZodSchema | undefined {
  const overwrites = def.checks?.some((check) => check._zod.def.check === "overwrite") === true;
  return def.type === "object" && !overwrites && Object.hasOwn(def.shape, name) ? def.shape[name] : undefined;
}
