/**
 * Follows the columns that a CSV file writes in its own way through DuckDB's bound plan. A column that stays text because it
 * can be read in two ways must not be ordered, and one that has been converted cannot give a text function the file's text.
 */

import { valueParser } from "volley/formats";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { findAll } from "../logical/syntax-tree.js";
import type { TableColumn } from "../types/sql-type.js";
import type { BoundExpression } from "./zone-casts.js";

/** The plan's stand-in for the marked column at an index has this alias, followed by the index. */
export const MARK = `${GENERATED_PREFIX}written_`;

interface Expression extends BoundExpression {
  readonly index?: number;
  readonly children?: readonly Expression[];
  readonly qname?: { readonly path: readonly string[] };
}

interface Operator {
  readonly type: string;
  readonly children?: readonly Operator[];
  readonly expressions?: readonly Expression[];
  readonly groups?: readonly Expression[];
  readonly conditions?: readonly {
    readonly comparison?: string;
    readonly left?: Expression;
    readonly right?: Expression;
  }[];
  readonly join_type?: string;
  readonly table_index?: number;
  readonly cte_index?: number;
  readonly chunk_types?: readonly unknown[];
  readonly expr_types?: readonly unknown[];
}

/** The marked column that each output of an operator is, if any. The list ends where its layout is not known. */
type Outputs = { readonly columns: readonly (TableColumn | undefined)[]; readonly isComplete: boolean };

export interface WrittenUses {
  /** The columns with a doubt that are sorted or compared by size. */
  readonly ordered: ReadonlySet<TableColumn>;
  /** The converted columns that are used as text. */
  readonly asText: ReadonlySet<TableColumn>;
  /** The marked column that each column of the result is. */
  readonly result: Outputs["columns"];
}

const ORDERS = /^COMPARE_(LESS|GREATER|BETWEEN|NOT_BETWEEN)/;
const ORDERING_FUNCTIONS = /^(min|max|least|greatest|median|quantile_disc)$/;
/** Their second argument decides. */
const ORDERING_BY = /^(arg_?(min|max)(_null)?|(min|max)_by)$/;
const KEEPS_COLUMNS = /^LOGICAL_(FILTER|ORDER_BY|LIMIT|TOP_N|DISTINCT|SAMPLE|WINDOW|UNNEST)$/;

export function writtenUses(plan: object, marked: readonly TableColumn[]): WrittenUses {
  const ordered = new Set<TableColumn>();
  const asText = new Set<TableColumn>();
  const commonTables = new Map<number | undefined, Outputs>();

  function columnOf(expression: Expression | undefined, input: Outputs): TableColumn | undefined {
    if (expression?.type === "BOUND_REF") return input.columns[expression.index ?? 0];
    return expression?.alias?.startsWith(MARK) ? marked[Number(expression.alias.slice(MARK.length))] : undefined;
  }

  function order(expression: Expression | undefined, input: Outputs): void {
    const column = columnOf(expression, input);
    if (column?.written?.doubt !== undefined) ordered.add(column);
  }

  function inspect(parts: unknown, input: Outputs): void {
    for (const key of findAll(parts, (node): node is { expression: Expression } => "null_order" in node))
      order(key.expression, input);
    for (const { type, return_type, qname, children = [] } of findAll(
      parts,
      (node): node is Expression => "expression_class" in node,
    )) {
      const name = qname?.path.at(-1) ?? "";
      if (ORDERS.test(type) || ORDERING_FUNCTIONS.test(name)) for (const child of children) order(child, input);
      if (ORDERING_BY.test(name)) order(children[1], input);
      for (const column of children.map((child) => columnOf(child, input))) {
        const { format } = column?.written ?? {};
        if (column === undefined || format === undefined) continue;
        const isWritten = ({ children: [constant] = [] }: Expression) => {
          const text = constant?.value?.value;
          return typeof text === "string" && (valueParser(format)(text) ?? text) !== text;
        };
        const isCastToText = type === "OPERATOR_CAST" && return_type?.id === "VARCHAR";
        if (isCastToText || (/^COMPARE_(EQUAL|NOTEQUAL|IN|NOT_IN)$/.test(type) && children.some(isWritten)))
          asText.add(column);
      }
    }
  }

  function visit(operator: Operator): Outputs {
    const { type, children = [], conditions = [], ...own } = operator;
    const sides: Outputs[] = [];
    for (const child of children) {
      sides.push(visit(child));
      if (sides.length === 1 && /_CTE$/.test(type)) commonTables.set(operator.table_index, sides[0] as Outputs);
    }
    const [left = unmarked(0), right = unmarked(0)] = sides;
    const input = left.isComplete
      ? { columns: [...left.columns, ...right.columns], isComplete: right.isComplete }
      : left;
    inspect(own, input);
    for (const condition of conditions) {
      for (const [side, from] of [
        [condition.left, left],
        [condition.right, right],
      ] as const) {
        inspect(side, from);
        if (ORDERS.test(condition.comparison ?? "")) order(side, from);
      }
    }
    const { expressions = [], groups = [], join_type: join = "" } = operator;
    if (type === "LOGICAL_PROJECTION" || type === "LOGICAL_AGGREGATE_AND_GROUP_BY")
      return { columns: [...groups, ...expressions].map((each) => columnOf(each, input)), isComplete: true };
    if (/^LOGICAL_(WINDOW|UNNEST)$/.test(type)) return extended(left, expressions.length);
    if (KEEPS_COLUMNS.test(type) || /^(SEMI|ANTI)$/.test(join)) return left;
    if (join === "MARK") return extended(left, 1);
    if (/^RIGHT_(SEMI|ANTI)$/.test(join) || /_CTE$/.test(type)) return right;
    if (/_JOIN$|CROSS_PRODUCT/.test(type)) return input;
    if (/^LOGICAL_(UNION|INTERSECT|EXCEPT)$/.test(type))
      return { ...left, columns: left.columns.map((_, at) => sides.find(({ columns }) => columns[at])?.columns[at]) };
    const width = (operator.chunk_types ?? operator.expr_types)?.length;
    return (
      commonTables.get(operator.cte_index ?? -1) ??
      (width === undefined ? { columns: [], isComplete: false } : unmarked(width))
    );
  }

  const [root] = (plan as { plans: Operator[] }).plans;
  return { result: root === undefined ? [] : visit(root).columns, ordered, asText };
}

function unmarked(width: number): Outputs {
  return { columns: Array.from({ length: width }), isComplete: true };
}

function extended(outputs: Outputs, width: number): Outputs {
  return outputs.isComplete ? { columns: [...outputs.columns, ...unmarked(width).columns], isComplete: true } : outputs;
}
