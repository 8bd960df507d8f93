/** Finds the columns of set operations in which DuckDB would turn numbers into text, because another side has text. */

import { sameName } from "../frame/columns.js";
import { isSelect, type QueryTree } from "../logical/syntax-tree.js";
import { anyScalar, isDateOrTimestamp } from "../types/changed-values.js";
import { type Field, isNumeric, isOneOf, type SqlType } from "../types/sql-type.js";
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

interface MixedColumn {
  readonly conflict: string;
  /** Whether one side is a constant, such as the label `'total'`, which its author means to stand among the others. */
  readonly hasConstant: boolean;
}

/** Describes such columns in a query. A side that does not bind on its own, because it is recursive, is left out. */
export async function mixedColumnsIn(
  tree: QueryTree,
  describe: DescribePart,
  builder: QueryBuilder,
): Promise<MixedColumn[]> {
  const found: MixedColumn[] = [];
  for (const { query: operation, scopes } of queriesIn(tree)) {
    if (operation.type !== "SET_OPERATION_NODE") continue;
    const earlier: { query: QueryTree; columns: Field[] }[] = [];
    for (const child of operation.children) {
      const side = (await describe(child, scopes)) ?? [];
      for (const { query, columns } of earlier) {
        for (const [index, { name, type }] of columns.entries()) {
          const isByName: boolean = operation.setop_type === "UNION_BY_NAME";
          const at = isByName ? side.findIndex((field) => sameName(field.name, name)) : index;
          const other = side[at]?.type;
          const conflict = other && mixedColumn(builder.restoreNames(name), type, other);
          if (conflict === undefined) continue;
          found.push({
            conflict: `${operation.setop_type.replaceAll("_", " ")}: ${conflict}`,
            hasConstant: isConstant(query, index) || isConstant(child, at),
          });
        }
      }
      earlier.push({ query: child, columns: side });
    }
  }
  return found;
}

function isConstant(query: QueryTree, index: number): boolean {
  if (query.type === "SET_OPERATION_NODE") return query.children.every((child) => isConstant(child, index));
  if (!isSelect(query) || query.select_list.some((item) => item.class === "STAR")) return false;
  return /^(CONSTANT|PARAMETER)$/.test(query.select_list[index]?.class ?? "");
}
