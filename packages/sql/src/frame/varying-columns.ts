/** Finds the columns of a query whose values may differ between two actions over the same input. */

import { traitsOfTree } from "../expression/footprint.js";
import {
  type ExpressionTree,
  type FunctionCatalog,
  findAll,
  isExpression,
  isSelect,
  type QueryTree,
  type SelectTree,
  type TableTree,
} from "../logical/syntax-tree.js";
import { isJoin } from "../spark/text/clauses.js";
import { sameName } from "./columns.js";

/**
 * From the least to the most. A column that is "shifting" has other values in each action, but nearly always in the same
 * order. So do the current time, a sum of doubles, and the result of most JavaScript functions.
 */
const VARIATIONS = ["fixed", "shifting", "random"] as const;

export interface VaryingColumn {
  /** It is empty if it is not known, as for the columns of a table function. */
  readonly name: string;
  readonly variation: (typeof VARIATIONS)[number];
  /** The alias of its table in a FROM clause. */
  readonly table?: string | undefined;
}

export interface Lineage {
  readonly functions: FunctionCatalog;
  /** Returns the query of a subquery or of a common table. */
  queryOf(table: TableTree): QueryTree | undefined;
  /** Returns the names that the definition of a common table gives to its first columns. */
  namesOf(table: TableTree): readonly string[] | undefined;
  /** Returns the columns of one of Volley's tables. */
  storedColumns(table: TableTree): readonly VaryingColumn[] | undefined;
}

function most(variations: readonly (VaryingColumn["variation"] | undefined)[]): VaryingColumn["variation"] {
  return VARIATIONS.findLast((variation) => variations.includes(variation)) ?? "fixed";
}

export class VaryingColumns {
  readonly #lineage: Lineage;
  readonly #queryToColumns = new Map<QueryTree, readonly VaryingColumn[]>();

  constructor(lineage: Lineage) {
    this.#lineage = lineage;
  }

  ofQuery(query: QueryTree): readonly VaryingColumn[] {
    const columns = this.#queryToColumns.get(query) ?? this.#find(query);
    this.#queryToColumns.set(query, columns);
    return columns;
  }

  /** Returns the columns of a FROM clause. */
  ofTable(table: TableTree): readonly VaryingColumn[] {
    if (isJoin(table)) {
      const left = this.ofTable(table.left);
      return /^(SEMI|ANTI)$/.test(table.join_type) ? left : [...left, ...this.ofTable(table.right)];
    }
    const query = this.#lineage.queryOf(table);
    const columns = query === undefined ? this.#lineage.storedColumns(table) : this.ofQuery(query);
    return (columns ?? [{ name: "", variation: "fixed" }]).map(({ name, variation }, index) => ({
      name: table.column_name_alias?.[index] ?? this.#lineage.namesOf(table)?.[index] ?? name,
      variation,
      table: table.alias || table.table_name,
    }));
  }

  #find(query: QueryTree): readonly VaryingColumn[] {
    if (isSelect(query)) return this.#ofSelect(query);
    if (query.type !== "SET_OPERATION_NODE") return [{ name: "", variation: "fixed" }];
    const sides = query.children.map((child) => this.ofQuery(child));
    const isByName = query.setop_type === "UNION_BY_NAME";
    const all = sides.flat();
    const columns = isByName
      ? all.filter(({ name }, at) => all.findIndex((other) => sameName(other.name, name)) === at)
      : sides[0];
    return (columns ?? []).map(({ name }, index) => {
      const matching = isByName ? all.filter((other) => sameName(other.name, name)) : sides.map((side) => side[index]);
      return { name, variation: most(matching.map((column) => column?.variation)) };
    });
  }

  #ofSelect(select: SelectTree): VaryingColumn[] {
    const inputs = this.ofTable(select.from_table);
    const varying = inputs.filter(({ variation }) => variation !== "fixed");
    const columns: VaryingColumn[] = [];
    for (const item of select.select_list) {
      const { relation_name: table, exclude_list: excluded = [] } = item;
      if (item.class === "STAR") {
        const own = inputs.filter((column) => !table || sameName(column.table, table));
        columns.push(...own.filter(({ name }) => !excluded.some((other) => sameName(other, name))));
        continue;
      }
      const variation = most(findAll(item, isExpression).map((node) => this.#ofNode(node, varying)));
      const column = { name: item.alias || (item.column_names?.at(-1) ?? ""), variation };
      columns.push(column);
      // A later item may refer to this one.
      if (variation !== "fixed") varying.push(column);
    }
    return columns;
  }

  #ofNode(node: ExpressionTree, varying: readonly VaryingColumn[]): VaryingColumn["variation"] {
    const traits = traitsOfTree(node, this.#lineage.functions);
    if (traits.includes("random")) return "random";
    if (traits.some((trait) => /^(clock|udf|sum|unstable|draw|subquery)$/.test(trait))) return "shifting";
    const read = varying.filter(({ name }) => node.column_names?.some((part) => sameName(part, name)));
    return most(read.map(({ variation }) => variation));
  }
}
