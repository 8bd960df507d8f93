/** Builds and validates the rows of a file from its columns. */

import { compileFunction } from "node:vm";
import {
  describeIssue,
  describeKind,
  describeValueAt,
  type InputFile,
  isValidDate,
  type ValueType,
  type ZodSchema,
} from "volley/extend";
import { Rejection } from "./bad-records.js";
import type { Column, ReadContext } from "./format-reader.js";
import { type SelectedColumn, selectColumns } from "./select-columns.js";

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
  readers: readonly ((record: R) => unknown)[],
  checks: readonly Check[],
  reject: (row: Record<string, unknown>) => Rejection,
) => RowBuilder<R>;

/** The checks of the schemas that `onlyStatesTypes` accepts. They are the same as zod's. */
const CHECKS: Partial<Record<ValueType["kind"], Check>> = {
  string: (value) => typeof value === "string",
  number: Number.isFinite,
  bigint: (value) => typeof value === "bigint",
  boolean: (value) => typeof value === "boolean",
  date: isValidDate,
};

const FACTORIES_MAX = 64;
const factories = new Map<string, BuilderFactory>();

/** Throws INVALID_DATA if the file lacks a column or differs from the first file. */
export function rowBuilder<R>(file: InputFile, columns: readonly Column<R>[], context: ReadContext): RowBuilder<R> {
  const selected = selectColumns(file, columns, context).filter((one) => !canSkip(one, context));
  const names = selected.map(({ column }) => column.name);
  const readers = selected.map(({ column, type }) => column.reader(type));
  const { schema } = context;
  const checks = context.type === undefined || schema !== undefined ? [] : selected.map(({ type }) => checkOf(type));
  const build = builderFactory(names, checks.length > 0)(readers, checks, (row) => {
    const index = checks.findIndex((check, at) => !check(row[names[at] as string]));
    const { column, type } = selected[index] as (typeof selected)[number];
    return new RejectedRow(
      `${describeValueAt(column.name, row[column.name])}: expected ${describeKind(type.kind)}`,
      row,
    );
  });
  return schema === undefined ? build : (record) => parseRow(schema, build(record));
}

/** A column is skipped only if the job does not read it and none of its values could make a bad record. */
function canSkip<R>({ column, type }: SelectedColumn<R>, context: ReadContext): boolean {
  if (context.usedFields === undefined || context.usedFields.includes(column.name)) return false;
  if (context.type === undefined) return true;
  // A refinement may look at any field, and a collected bad record shows all of them.
  if (context.schema !== undefined || context.badRecords.areCollected) return false;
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

/** Generates an object literal for these names, which V8 allocates several times faster than it adds properties. */
function builderFactory(names: readonly string[], isChecked: boolean): BuilderFactory {
  const each = (code: (index: number) => string, separator: string) => names.map((_, at) => code(at)).join(separator);
  // A literal key named __proto__ would set the prototype, but a computed one does not.
  const key = (at: number) => (names[at] === "__proto__" ? '["__proto__"]' : JSON.stringify(names[at]));
  const source = `
    const [${each((at) => `read${at}`, ", ")}] = readers, [${each((at) => `check${at}`, ", ")}] = checks;
    return (record) => {
      ${each((at) => `const value${at} = read${at}(record);`, " ")}
      const row = { ${each((at) => `${key(at)}: value${at}`, ", ")} };
      return ${isChecked ? `${each((at) => `check${at}(value${at})`, " && ")} ? row : reject(row)` : "row"};
    };`;
  let factory = factories.get(source);
  if (factory === undefined) {
    if (factories.size >= FACTORIES_MAX) factories.clear();
    factory = compileFunction(source, ["readers", "checks", "reject"]) as BuilderFactory;
    factories.set(source, factory);
  }
  return factory;
}
