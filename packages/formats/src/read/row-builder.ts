/**
 * Builds and validates the rows of a file from its columns, with a function that is generated for its fields.
 *
 * The optimization `inlineDecoding` puts the code that reads each value into that function, together with the simple checks of a
 * schema. It skips the columns that the job does not read as far as their validation allows. Precondition: the value already has
 * the type of its field. Any other value is converted and checked as it is without the optimization, so the bad records are the same.
 */

import type { InputFile } from "volley/extend";
import { describeValueAt } from "volley/internal";
import {
  describeIssue,
  describeKind,
  type FieldChecks,
  simpleChecks,
  type ValueType,
  type ZodSchema,
} from "volley/schema";
import { compileCached, keyCode } from "../base/generated-code.js";
import { Rejection } from "./bad-records.js";
import { checksOnlyType, NO_CHECKS, typeTestCode, validityCode } from "./check-code.js";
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

interface BuiltField<R> {
  readonly name: string;
  readonly type: ValueType;
  /** Undefined if the generated function does not validate the field. */
  readonly checks: FieldChecks | undefined;
  /** A field that is not used is only validated. */
  readonly isUsed: boolean;
  readonly reader: InlineReader<R> | ((record: R) => unknown);
}

/** `judge` gets the values of a record that has failed a check, and the index of the first such field. */
type BuilderFactory = <R>(
  readers: readonly BuiltField<R>["reader"][],
  judge: (values: readonly unknown[], suspect: number) => unknown,
) => RowBuilder<R>;

/** zod sees these in place of a column that is skipped because all its values are valid. */
const VALID_VALUES: Partial<Record<ValueType["kind"], unknown>> = {
  string: "",
  number: 0,
  safeint: 0,
  bigint: 0n,
  boolean: false,
  date: new Date(0),
};

/** Throws INVALID_DATA if the file lacks a column or differs from the first file. */
export function rowBuilder<R>(file: InputFile, columns: readonly Column<R>[], context: ReadContext): RowBuilder<R> {
  const { type, schema, isInlined } = context;
  const nameToChecks = isInlined === true && schema !== undefined ? simpleChecks(schema) : undefined;
  const fields: BuiltField<R>[] = [];
  const skipped: [string, unknown][] = [];
  for (const selected of selectColumns(file, columns, context)) {
    const { name } = selected.column;
    const checks = type !== undefined && schema === undefined ? NO_CHECKS : nameToChecks?.get(name);
    const field = builtField(selected, checks, context);
    if (field === undefined) skipped.push([name, VALID_VALUES[selected.type.kind]]);
    else fields.push(field);
  }
  const judge = (values: readonly unknown[], suspect: number) => {
    const present = fields.flatMap(({ name, type }, at): [string, unknown][] =>
      type.isExact === true && values[at] === undefined ? [] : [[name, values[at]]],
    );
    if (schema !== undefined) return parseRow(schema, Object.fromEntries([...present, ...skipped]));
    const { name, type } = fields[suspect]!;
    const reason = `${describeValueAt(name, values[suspect])}: expected ${describeKind(type.kind)}`;
    return new RejectedRow(reason, Object.fromEntries(present));
  };
  const readers = fields.map(({ reader }) => reader);
  const build = compileCached<BuilderFactory>(builderSource(fields), "readers, judge")(readers, judge);
  if (schema === undefined || nameToChecks !== undefined) return build;
  if (type === undefined || !hasVariants(type)) return (record) => parseRow(schema, build(record));
  return (record) => parseRow(schema, withoutOtherVariants(build(record), type));
}

/** Returns undefined for a column that is skipped. */
function builtField<R>(
  selected: SelectedColumn<R>,
  checks: FieldChecks | undefined,
  context: ReadContext,
): BuiltField<R> | undefined {
  const { column, type } = selected;
  const { usedFields, badRecords, isInlined } = context;
  // A refinement may look at any field, and a collected bad record shows all of them.
  const isSeen = context.type !== undefined && (checks === undefined || badRecords.areCollected);
  const isRead = isSeen || (usedFields?.includes(column.name) ?? true);
  const needsValue = isRead || (checks !== undefined && !checksOnlyType(checks));
  if (!needsValue && isAlwaysValid(selected, context)) return undefined;
  const inline = isInlined === true && canInline(type) ? column.inline?.(type, needsValue) : undefined;
  return { name: column.name, type, checks, isUsed: isRead || !isInlined, reader: inline ?? column.reader(type) };
}

/** The null of a field that is optional but not nullable becomes undefined. */
function canInline(type: ValueType): boolean {
  if ("timeClass" in type || "booleanTexts" in type) return false;
  if (type.kind === "unknown") return type.isNullable === true && type.levelsUp === undefined;
  return typeTestCode("", type) !== undefined;
}

/** Whether no value of a column could make a bad record. With a schema of zod, the text of every column must also be decodable. */
function isAlwaysValid<R>({ column, type }: SelectedColumn<R>, context: ReadContext): boolean {
  if (context.type === undefined || (context.isInlined && column.isAlwaysValid?.(type) === true)) return true;
  const isTotal = type.kind === "string" || type.kind === "boolean" || type.kind === "bigint";
  const allowsAll = isTotal && column.type === type.kind && (type.isNullable === true || column.isNeverNull === true);
  return allowsAll && context.schema === undefined;
}

/** Returns the output of the schema, or a `Rejection`. If `input` lacks parts of the record, `whole` returns what to show instead. */
export function parseRow(schema: ZodSchema, input: unknown, whole?: () => unknown): unknown {
  const result = schema.safeParse(input);
  return result.success ? result.data : new RejectedRow(describeIssue(result.error.issues, whole?.() ?? input), input);
}

/** V8 allocates an object literal several times faster than it adds properties. */
function builderSource<R>(fields: readonly BuiltField<R>[]): string {
  const declarations = fields.map((_, at) => `const reader${at} = readers[${at}], state${at} = reader${at}.state;`);
  const statements = fields.map(({ type, checks, reader }, at) => {
    const value = `value${at}`;
    const check =
      checks === undefined ? "" : `if (!(${validityCode(value, type, checks)}) && suspect < 0) suspect = ${at};`;
    if (typeof reader === "function") return `const ${value} = reader${at}(record); ${check}`;
    const hasType = typeTestCode(value, type) ?? `${value} !== undefined`;
    const isFinal = type.isNullable === true ? `${hasType} || ${value} === null` : hasType;
    const isCheckedAlways = checks !== undefined && !checksOnlyType(checks);
    return `let ${value} = ${reader.code(`state${at}`)};
      if (!(${isFinal})) { ${value} = reader${at}.convert(${value}, record); ${isCheckedAlways ? `} ${check}` : `${check} }`}`;
  });
  const properties = fields.flatMap(({ name, type, isUsed }, at) => {
    const property = `${keyCode(name)}: value${at}`;
    if (!isUsed) return [];
    return type.isExact === true ? `...(value${at} !== undefined && { ${property} })` : property;
  });
  return `${declarations.join("\n")}
    return (record) => {
      let suspect = -1;
      ${statements.join("\n")}
      return suspect < 0 ? { ${properties.join(", ")} } : judge([${fields.map((_, at) => `value${at}`).join(", ")}], suspect);
    };`;
}
