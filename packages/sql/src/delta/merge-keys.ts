/** Finds the equalities in the condition of a merge, by which it can skip files. */

import { quoteName } from "../base/sql-text.js";
import { type ExpressionTree, findAll, isExpression } from "../logical/syntax-tree.js";
import { type Field, integerBits, isFloat, isInteger, type SqlType } from "../types/sql-type.js";
import {
  type ChangeContext,
  printExpression,
  type RowExpression,
  resolveExpression,
  type Side,
  typesOf,
} from "./row-expressions.js";

/** A column of the table that equals a value of the source in every match. */
interface MergeKey {
  readonly name: string;
  /** The item of a select list that gives the value the column's name and type. */
  readonly item: string;
  readonly matchesNull: boolean;
}

export async function mergeKeys(on: RowExpression, target: Side, scope: ChangeContext): Promise<MergeKey[]> {
  const columnToKey = new Map<Field, MergeKey>();
  for (const term of termsOf(await resolveExpression(on, scope))) {
    const matchesNull = term.type === "COMPARE_NOT_DISTINCT_FROM";
    if (!matchesNull && term.type !== "COMPARE_EQUAL") continue;
    const operands = [term.left, term.right].flatMap((operand) => operand ?? []);
    const names = operands.map(({ column_names }) => column_names?.join("\0"));
    const column = target.columns.find(({ name }) => names.includes(`target.${name}`));
    const value = operands.find(isOfSource);
    if (column === undefined || value === undefined) continue;
    const sql = await printExpression(value, scope);
    const [type] = await typesOf([sql], scope);
    if (type === undefined || !equalsOneValue(type, column.type)) continue;
    const { name } = column;
    columnToKey.set(column, {
      name,
      item: `TRY_CAST(${sql} AS ${column.type.sql}) AS ${quoteName(name)}`,
      matchesNull,
    });
  }
  return [...columnToKey.values()];
}

function termsOf(tree: ExpressionTree): readonly ExpressionTree[] {
  return tree.type === "CONJUNCTION_AND" ? (tree.children ?? []).flatMap(termsOf) : [tree];
}

function isOfSource(tree: ExpressionTree): boolean {
  const nodes = findAll(tree, isExpression);
  const reads = (prefix: string) => nodes.some(({ column_names }) => column_names?.[0]?.startsWith(prefix));
  return reads("source.") && !reads("target.") && nodes.every(({ collation }) => collation === undefined);
}

/** Whether a value can equal only its own cast to the column's type. A DOUBLE equals several BIGINTs, and 1 equals '01'. */
function equalsOneValue(value: SqlType, column: SqlType): boolean {
  if (isInteger(column)) return isInteger(value) || (value.id === "DOUBLE" && integerBits(column) <= 32);
  return value.sql === column.sql && column.children.length === 0 && !isFloat(column);
}
