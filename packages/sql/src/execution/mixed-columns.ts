/** Finds the columns of set operations in which DuckDB would turn numbers into text, because another side has text. */

import type { QueryTree } from "../logical/syntax-tree.js";
import { anyScalar, isDateOrTimestamp } from "../types/changed-values.js";
import { type Field, fieldType, isNumeric, isOneOf, type SqlType, structType } from "../types/sql-type.js";
import type { QueryBuilder } from "./query-builder.js";
import { type DescribePart, queriesIn } from "./query-parts.js";

/** Describes the conflict if one type has text where the other has a number, a boolean or a time. */
export function mixedColumn(name: string, one: SqlType, other: SqlType): string | undefined {
  if (anyScalar("", one, other, isTextAndNumber) === undefined) return undefined;
  return `the column "${name}" is a ${one.sql} on one side and a ${other.sql} on the other`;
}

function isTextAndNumber(_: string, ...types: SqlType[]): string | undefined {
  const isConverted = (type: SqlType) => isNumeric(type) || isDateOrTimestamp(type) || type.id === "BOOLEAN";
  return types.some((type) => isOneOf(type, "VARCHAR", "ENUM")) && types.some(isConverted) ? "TRUE" : undefined;
}

/**
 * Describes the first such column in a query. A side that does not bind on its own, because it is
 * recursive, is left out.
 */
export async function mixedColumnIn(
  tree: QueryTree,
  describe: DescribePart,
  builder: QueryBuilder,
): Promise<string | undefined> {
  for (const { query: operation, scopes } of queriesIn(tree)) {
    if (operation.type !== "SET_OPERATION_NODE") continue;
    const earlier: Field[][] = [];
    for (const child of operation.children) {
      const side = (await describe(child, scopes)) ?? [];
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
