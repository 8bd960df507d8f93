/**
 * Builds and validates the rows of a file from its columns, with a function that is generated for its fields.
 *
 * The optimization `inlineDecoding` puts the code that reads each value into that function, and skips the columns that
 * the job does not read as far as their validation allows. Precondition: the value already has the type of its field.
 * Any other value is converted and checked as it is without the optimization, so the bad records are the same.
 */

import type { InputFile } from "volley/extend";
import { describeValueAt } from "volley/internal";
import { describeIssue, describeKind, isValidDate, type ValueType, type ZodSchema } from "volley/schema";
import { compileCached, keyCode } from "../base/generated-code.js";
import { Rejection } from "./bad-records.js";
import type { Column, InlineReader, ReadContext } from "./format-reader.js";
import { type SelectedColumn, selectColumns } from "./select-columns.js";
import { hasVariants, withoutOtherVariants } from "./union-variants.js";

/** Returns the row of a record, or a `Rejection`. */
export type RowBuilder<R> = (record: R) => unknown;

/** A `Rejection` that also has the values that were read. */
export class RejectedRow extends Rejection {
  readonly row: unknown;

  constructor(reason: string, row: unknown) {
    super(reason);
    this.row = row;
  }
}

type Check = (value: unknown) => boolean;
type BuilderFactory = <R>(
  readers: readonly (InlineReader<R> | ((record: R) => unknown))[],
  checks: readonly Check[],
  reject: (values: readonly unknown[]) => Rejection,
) => RowBuilder<R>;

/** The checks of the schemas that `onlyStatesTypes` accepts. They are the same as zod's. */
const CHECKS: Partial<Record<ValueType["kind"], Check>> = {
  string: (value) => typeof value === "string",
  number: Number.isFinite,
  bigint: (value) => typeof value === "bigint",
  boolean: (value) => typeof value === "boolean",
  date: isValidDate,
};

const isNumberCode = (value: string) => `typeof ${value} === "number" && ${value} - ${value} === 0`;

/** Code for whether an inlined value needs no conversion, and passes `CHECKS`. Inline readers return no invalid Date. */
const INLINE_TESTS: Partial<Record<ValueType["kind"], (value: string) => string>> = {
  unknown: (value) => `${value} !== undefined`,
  string: (value) => `typeof ${value} === "string"`,
  number: isNumberCode,
  int32: isNumberCode,
  safeint: isNumberCode,
  bigint: (value) => `typeof ${value} === "bigint"`,
  boolean: (value) => `typeof ${value} === "boolean"`,
  date: (value) => `${value} instanceof Date`,
};

/** Throws INVALID_DATA if the file lacks a column or differs from the first file. */
export function rowBuilder<R>(file: InputFile, columns: readonly Column<R>[], context: ReadContext): RowBuilder<R> {
  const selected = selectColumns(file, columns, context).filter((one) => !canSkip(one, context));
  const { schema } = context;
  const fields = selected.map(({ column, type }): BuiltField<R> => {
    const isUsed = !context.isInlined || isNeeded(column.name, context);
    const inline = context.isInlined && canInline(type) ? column.inline?.(type, isUsed) : undefined;
    return { name: column.name, type, isUsed, reader: inline ?? column.reader(type) };
  });
  const checks = context.type === undefined || schema !== undefined ? [] : selected.map(({ type }) => checkOf(type));
  const factory = compileCached<BuilderFactory>(builderSource(fields, checks.length > 0), "readers, checks, reject");
  const readers = fields.map(({ reader }) => reader);
  const build = factory(readers, checks, (values) => {
    const index = checks.findIndex((check, at) => !check(values[at]));
    const { name, type } = fields[index]!;
    const row = Object.fromEntries(fields.map((field, at) => [field.name, values[at]]));
    return new RejectedRow(`${describeValueAt(name, values[index])}: expected ${describeKind(type.kind)}`, row);
  });
  if (schema === undefined) return build;
  const { type } = context;
  if (type === undefined || !hasVariants(type)) return (record) => parseRow(schema, build(record));
  return (record) => parseRow(schema, withoutOtherVariants(build(record), type));
}

interface BuiltField<R> {
  readonly name: string;
  readonly type: ValueType;
  /** A field that is not used is only validated. */
  readonly isUsed: boolean;
  readonly reader: InlineReader<R> | ((record: R) => unknown);
}

/** The null of a field that is optional but not nullable becomes undefined. */
function canInline(type: ValueType): boolean {
  if ("timeClass" in type || "booleanTexts" in type) return false;
  return type.kind === "unknown" ? type.isNullable === true && type.levelsUp === undefined : type.kind in INLINE_TESTS;
}

/** A refinement may look at any field, and a collected bad record shows all of them. */
function isNeeded(name: string, { usedFields, type, schema, badRecords }: ReadContext): boolean {
  if (usedFields === undefined || usedFields.includes(name)) return true;
  return type !== undefined && (schema !== undefined || badRecords.areCollected);
}

/** A column is skipped only if the job does not read it and none of its values could make a bad record. */
function canSkip<R>({ column, type }: SelectedColumn<R>, context: ReadContext): boolean {
  if (isNeeded(column.name, context)) return false;
  if (context.type === undefined || (context.isInlined && column.isAlwaysValid?.(type) === true)) return true;
  const isTotal = type.kind === "string" || type.kind === "boolean" || type.kind === "bigint";
  return isTotal && column.type === type.kind && (type.isNullable === true || column.isNeverNull === true);
}

/** Returns the output of the schema, or a `Rejection`. */
export function parseRow(schema: ZodSchema, input: unknown): unknown {
  const result = schema.safeParse(input);
  return result.success ? result.data : new RejectedRow(describeIssue(result.error.issues, input), input);
}

function checkOf(type: ValueType): Check {
  const check = CHECKS[type.kind]!;
  return type.isNullable === true ? (value) => value === null || check(value) : check;
}

/** V8 allocates an object literal several times faster than it adds properties. */
function builderSource<R>(fields: readonly BuiltField<R>[], isChecked: boolean): string {
  const declarations = fields.map(
    (_, at) => `const reader${at} = readers[${at}], state${at} = reader${at}.state, check${at} = checks[${at}];`,
  );
  const statements = fields.map(({ type, reader }, at) => {
    const value = `value${at}`;
    const check = isChecked ? `if (!check${at}(${value})) isValid = false;` : "";
    if (typeof reader === "function") return `const ${value} = reader${at}(record); ${check}`;
    const test = `${INLINE_TESTS[type.kind]!(value)}${type.isNullable === true ? ` || ${value} === null` : ""}`;
    return `let ${value} = ${reader.code(`state${at}`)};
      if (!(${test})) { ${value} = reader${at}.convert(${value}, record); ${check} }`;
  });
  const properties = fields.flatMap(({ name, type, isUsed }, at) => {
    const property = `${keyCode(name)}: value${at}`;
    if (!isUsed) return [];
    return type.isExact === true ? `...(value${at} !== undefined && { ${property} })` : property;
  });
  return `${declarations.join("\n")}
    return (record) => {
      let isValid = true;
      ${statements.join("\n")}
      return isValid ? { ${properties.join(", ")} } : reject([${fields.map((_, at) => `value${at}`).join(", ")}]);
    };`;
}
