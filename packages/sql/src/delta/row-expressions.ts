/**
 * Resolves the conditions and values of a merge, an update or a constraint. Each kind of clause sees other tables, although
 * one query evaluates them all. So every column gets a name that includes its side, such as "target.id".
 */

import { VolleyError } from "volley";
import type { TableField } from "volley/formats";
import { FUNCTION_PREFIX } from "../analysis/pin-function-filters.js";
import { varies } from "../analysis/varying-expressions.js";
import { GENERATED_PREFIX, quoteName } from "../base/sql-text.js";
import { hasQualifier } from "../execution/named-tables.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { isSameName } from "../execution/saved-columns.js";
import { footprintOf, hasTrait, NO_FOOTPRINT } from "../expression/footprint.js";
import type { Expression } from "../expression/node.js";
import { rowOfNulls } from "../expression/resolve.js";
import type { Scope as Names } from "../frame/columns.js";
import { fieldNode, withIds } from "../frame/columns.js";
import { project } from "../frame/merge.js";
import type { Frame } from "../frame/node.js";
import {
  type ExpressionTree,
  findAll,
  isExpression,
  readsClock,
  rewrite,
  type SelectTree,
  selectTree,
} from "../logical/syntax-tree.js";
import { tableSqlType } from "../types/delta-types.js";
import { type Field, type SqlType, scalarType } from "../types/sql-type.js";
import type { RowFilter } from "./changes.js";

export interface RowExpression {
  readonly expression: Expression;
  /** Checks a callback, whose columns have the sides of `callbackTable`. */
  check?(names: Names, builder: QueryBuilder): Promise<void>;
  /** Set for a value of an update that has a subquery, which can read the session's views and tables. */
  readonly query?: RowFilter;
  /** The strings that the user has written in double quotes. */
  readonly doubleQuoted?: readonly string[];
}

/** The paths of names that may precede a column, such as `["t"]` or `["shop", "orders"]`. */
export type Qualifiers = readonly (readonly string[])[];

export interface Side {
  readonly role: "target" | "source";
  readonly qualifiers: Qualifiers;
  readonly columns: readonly Field[];
}

export interface ChangeContext {
  readonly builder: QueryBuilder;
  readonly sides: readonly Side[];
  /** The current time, which all queries of one change must agree on. */
  readonly nowMs: number;
  readonly evolvesSchema?: boolean;
}

/** The name by which the columns of a callback refer to a side. */
export function callbackTable(role: Side["role"]): string {
  return GENERATED_PREFIX + role;
}

export function targetSide(columns: readonly TableField[], qualifiers: Qualifiers = []): Side {
  return { role: "target", qualifiers, columns: columns.map(({ name, type }) => ({ name, type: tableSqlType(type) })) };
}

export function sideColumn(role: Side["role"], name: string): string {
  return quoteName(`${role}.${name}`);
}

/** Returns the select list that gives the columns of a table the names of `sideColumn`. */
export function sideItems({ role, columns }: Side): string {
  return columns.map(({ name }) => `${quoteName(name)} AS ${sideColumn(role, name)}`).join(", ");
}

/** Returns the SQL of a value. Throws SQL_UNSUPPORTED if it depends on other rows. */
export async function valueSql(value: RowExpression, scope: ChangeContext): Promise<string> {
  return printExpression(await resolveExpression(value, scope), scope);
}

/** Like `valueSql`. A condition is evaluated more than once, so it must always have the same result. */
export async function conditionSql(condition: RowExpression, scope: ChangeContext): Promise<string> {
  const tree = await resolveExpression(condition, scope);
  const { volatile } = scope.builder.action.analyzer.functions;
  for (const node of findAll(tree, isExpression)) {
    const name = node.function_name ?? "";
    if (varies(node, volatile) || name.startsWith(FUNCTION_PREFIX))
      throw notPerRow("a condition whose result may vary, as with a random number or a JavaScript function,");
  }
  const sql = await printExpression(tree, scope);
  const [type] = await typesOf([sql], scope);
  if (type?.id === "BOOLEAN" || type?.id === "SQLNULL") return sql;
  throw new VolleyError("SQL_ANALYSIS", `a condition must be true or false, but it has the type ${type?.sql}`);
}

export async function typesOf(values: readonly string[], { builder, sides }: ChangeContext): Promise<SqlType[]> {
  if (values.length === 0) return [];
  const items = values.map((sql, index) => `${sql} AS ${GENERATED_PREFIX}value${index}`);
  const frame = await builder.text([{ name: "nulls", frame: nullsOf(sides) }], `SELECT ${items.join(", ")} FROM nulls`);
  return (await builder.describe(frame)).map(({ type }) => type);
}

export async function printExpression(tree: ExpressionTree, { builder }: ChangeContext): Promise<string> {
  const [sql = ""] = await builder.action.analyzer.print([selectTree(tree)]);
  return `(${sql.slice("SELECT ".length)})`;
}

export async function resolveExpression(
  expression: RowExpression,
  { builder, sides, nowMs }: ChangeContext,
): Promise<ExpressionTree> {
  const { analyzer } = builder.action;
  const names = sides.flatMap(({ columns }) => columns.map(({ name }) => name));
  refuseQuotedColumns(expression.doubleQuoted ?? [], names);
  const frame = nullsOf(sides);
  const scope = namesOf(frame, sides);
  await expression.check?.(scope, builder);
  const value = await builder.bind(expression.expression, scope);
  if (hasTrait(footprintOf(value), "subquery")) throw notPerRow("a subquery");
  if (hasTrait(footprintOf(value), "window", "star", "generator", "aggregate"))
    throw notPerRow("an aggregate, a window function, a generator or *");
  // This checks the expression, and decides the types of its Dates.
  await builder.describe(project(frame, [{ name: `${GENERATED_PREFIX}value`, value }]));
  const sql = await builder.sqlOf(value, scope);
  const instant = `make_timestamptz(${nowMs}000)`;
  const query = (await analyzer.parse(`SELECT ${instant}, CAST(${instant} AS DATE), (${sql})`)) as SelectTree;
  const [now, today, tree] = query.select_list;
  return rewrite(tree as ExpressionTree, (node) => {
    if (!isExpression(node) || !readsClock(node)) return undefined;
    const name = node.column_names?.join() ?? node.function_name ?? "";
    if (/^(now|(get_)?current_timestamp)$/i.test(name)) return { ...now, alias: node.alias };
    return /^(today|current_date)$/i.test(name) ? { ...today, alias: node.alias } : undefined;
  });
}

/** In most other dialects, `"day" <> 'a'` tests a column. In Spark's, it is true for every row. */
export function refuseQuotedColumns(doubleQuoted: readonly string[], names: readonly string[]): void {
  const column = names.find((name) => doubleQuoted.some((text) => isSameName(text, name)));
  if (column === undefined) return;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `in Spark's SQL, "${column}" is a string. Write \`${column}\` for the column, or '${column}' for the string`,
  );
}

/** Returns undefined for the variable of a lambda, and for an unknown name, which DuckDB reports. */
function resolvePath(path: readonly string[], sides: readonly Side[]): string[] | undefined {
  const columnOf = ({ role, columns }: Side, [first = "", ...fields]: readonly string[]) =>
    columns.filter(({ name }) => isSameName(name, first)).map(({ name }) => [`${role}.${name}`, ...fields]);
  const qualified = sides.flatMap((side) =>
    [...side.qualifiers, [callbackTable(side.role)]]
      .filter((qualifier) => hasQualifier(path, qualifier))
      .flatMap((qualifier) => columnOf(side, path.slice(qualifier.length))),
  );
  const [found, other] = qualified.length > 0 ? qualified : sides.flatMap((side) => columnOf(side, path));
  const written = path.join(".").replace(GENERATED_PREFIX, "");
  if (other !== undefined)
    throw new VolleyError("SQL_ANALYSIS", `both the target and the source have ${written}. Qualify it with an alias`);
  const mayBeOfSide = sides.some((side) =>
    [...side.qualifiers, [callbackTable(side.role)]].some((each) => hasQualifier(path, each)),
  );
  if (found !== undefined || !mayBeOfSide) return found;
  throw missingColumn(written, sides);
}

/** Returns a row of nulls with the names of `sideColumn`. */
function nullsOf(sides: readonly Side[]): Frame {
  const fields = sides.flatMap(({ role, columns }) =>
    columns.map(({ name, type }) => ({ name: `${role}.${name}`, type })),
  );
  const all = [...fields, { name: `${GENERATED_PREFIX}row`, type: scalarType("BOOLEAN") }];
  return { kind: "text", inputs: [], sql: rowOfNulls(all), footprint: NO_FOOTPRINT, columns: withIds(all) };
}

function namesOf(frame: Frame, sides: readonly Side[]): Names {
  return {
    inputs: [{ frame }],
    has: (name) => sides.some(({ columns }) => columns.some((column) => column.name === name)),
    findPath: (path) => resolvePath(path, sides),
    find(name, table) {
      const own = sides.filter(({ role }) => table === undefined || table === callbackTable(role));
      const isPlain =
        !name.includes(".") || own.some(({ columns }) => columns.some((each) => isSameName(each.name, name)));
      const path = isPlain ? [...(table === undefined ? [] : [table]), name] : name.split(".");
      const [id, ...fields] = resolvePath(path, own) ?? [];
      if (id === undefined) throw missingColumn(name, own);
      return fieldNode({ kind: "column", id, name }, fields);
    },
  };
}

function missingColumn(written: string, sides: readonly Side[]): VolleyError {
  const known = sides.map(({ role, columns }) => `The ${role} has ${columns.map(({ name }) => name).join(", ")}`);
  return new VolleyError("SQL_ANALYSIS", `there is no column ${written}. ${known.join(". ")}`);
}

function notPerRow(construct: string): VolleyError {
  return new VolleyError(
    "SQL_UNSUPPORTED",
    `${construct} is not supported here. Compute it as a column of a merge's source`,
  );
}
