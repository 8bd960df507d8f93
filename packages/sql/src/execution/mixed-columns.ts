/** Finds the columns of set operations in which DuckDB would turn numbers into text, because another side has text. */

import { withTables } from "../base/sql-text.js";
import type { CommonTableTree, QueryTree, SelectTree, SetOperationTree } from "../logical/syntax-tree.js";
import { anyScalar } from "../types/changed-values.js";
import { type Field, fieldType, type SqlType, structType } from "../types/sql-type.js";
import type { QueryBuilder } from "./query-builder.js";

/** The common tables that a query can read. Each list is that of one WITH clause, from the outermost one. */
type Scopes = readonly (readonly CommonTableTree[])[];

/** Describes the conflict if one type has text where the other has a number, a boolean or a time. */
export function mixedColumn(name: string, one: SqlType, other: SqlType): string | undefined {
  if (anyScalar("", one, other, isTextAndNumber) === undefined) return undefined;
  return `the column "${name}" is a ${one.sql} on one side and a ${other.sql} on the other`;
}

function isTextAndNumber(_: string, ...types: SqlType[]): string | undefined {
  const has = (ids: RegExp) => types.some(({ id }) => ids.test(id));
  return has(/^(VARCHAR|ENUM)$/) && has(/INT$|^(INTEGER|FLOAT|DOUBLE|DECIMAL|BOOLEAN|DATE|TIMESTAMP)/)
    ? "TRUE"
    : undefined;
}

/**
 * Describes the first such column in a query over `views`. A side that does not bind on its own, because it is
 * correlated or recursive, is left out.
 */
export async function mixedColumnIn(
  tree: QueryTree,
  views: readonly { name: string; sql: string }[],
  builder: QueryBuilder,
): Promise<string | undefined> {
  const { analyzer } = builder.action;
  for (const { operation, scopes } of setOperations(tree, [])) {
    const wrapper = (await analyzer.parse("SELECT * FROM (SELECT 1)")) as SelectTree;
    const wrap = (node: QueryTree, map: readonly CommonTableTree[]): QueryTree => ({
      ...wrapper,
      cte_map: { map },
      from_table: { ...wrapper.from_table, subquery: { ...wrapper.from_table.subquery, node } },
    });
    const earlier: Field[][] = [];
    for (const sql of await analyzer.print(operation.children.map((side) => scopes.reduceRight(wrap, side)))) {
      const side = (await builder.describeIfValid(withTables(views, sql))) ?? [];
      for (const columns of earlier) {
        for (const [index, { name, type }] of columns.entries()) {
          const other =
            operation.setop_type === "UNION_BY_NAME" ? fieldType(structType(side), [name]) : side[index]?.type;
          const conflict = other && mixedColumn(builder.restoreNames(name), type, other);
          if (conflict !== undefined) return `${operation.setop_type.replaceAll("_", " ")}: ${conflict}`;
        }
      }
      earlier.push(side);
    }
  }
  return undefined;
}

function* setOperations(tree: unknown, outer: Scopes): Generator<{ operation: SetOperationTree; scopes: Scopes }> {
  if (typeof tree !== "object" || tree === null) return;
  const { cte_map: commonTables, ...parts } = tree as Partial<QueryTree>;
  const own = commonTables?.map ?? [];
  for (const [index, { value }] of own.entries()) yield* setOperations(value, [...outer, own.slice(0, index)]);
  const scopes = own.length === 0 ? outer : [...outer, own];
  if (parts.type === "SET_OPERATION_NODE") yield { operation: tree as SetOperationTree, scopes };
  for (const part of Object.values(parts)) yield* setOperations(part, scopes);
}
