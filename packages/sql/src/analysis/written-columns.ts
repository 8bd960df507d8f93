/**
 * Follows the columns that a CSV file writes in its own way through DuckDB's bound plan. A column that stays text although it
 * may be numbers or dates must not be ordered, and one that has been converted cannot give a text function the file's text.
 */

import { valueParser } from "volley/formats";
import { GENERATED_PREFIX, PATTERN_MARK } from "../base/sql-text.js";
import { findAll } from "../logical/syntax-tree.js";
import type { TableColumn } from "../types/sql-type.js";
import type { BoundExpression } from "./zone-casts.js";

/** The plan's stand-in for the marks at an index has this alias, followed by the index. */
const MARK = `${GENERATED_PREFIX}written_`;

interface Expression extends BoundExpression {
  readonly index?: number;
  readonly children?: readonly Expression[];
  readonly case_checks?: readonly { readonly when_expr: Expression; readonly then_expr: Expression }[];
  readonly else_expr?: Expression;
  readonly function_data?: BoundExpression["function_data"] & { readonly lambda_expr?: Expression };
  readonly lambda_expr?: Expression;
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

/** The marked columns whose values an output has. After a union, they can be several. */
export type Marks = readonly TableColumn[];

/** The marks of each output of an operator. The list ends where its layout is not known. */
type Outputs = { readonly columns: readonly Marks[]; readonly isComplete: boolean };

export interface WrittenUses {
  /** The columns with a doubt that are sorted or compared by size. */
  readonly ordered: ReadonlySet<TableColumn>;
  /** The converted columns that are used as text. */
  readonly asText: ReadonlySet<TableColumn>;
  /** The converted columns whose format the query states, as in `toDate(c, pattern)`. */
  readonly withPattern: ReadonlySet<TableColumn>;
  /** The columns that have been given the file's text, but are cast to dates or numbers without a pattern. */
  readonly asValue: ReadonlySet<TableColumn>;
}

const ORDERS = /^COMPARE_(LESS|GREATER|BETWEEN|NOT_BETWEEN)/;
const ORDERING_FUNCTIONS = /^(min|max|least|greatest|median|quantile_disc)$/;
/** Their second argument decides. */
const ORDERING_BY = /^(arg_?(min|max)(_null)?|(min|max)_by)$/;
const KEEPS_COLUMNS = /^LOGICAL_(FILTER|ORDER_BY|LIMIT|TOP_N|DISTINCT|SAMPLE|WINDOW|UNNEST)$/;
const SET_OPERATION = /^LOGICAL_(UNION|INTERSECT|EXCEPT)$/;
const VALUE_TYPES = /^(DATE|TIMESTAMP|DOUBLE|FLOAT|DECIMAL)|INT(EGER)?$/;

/** Follows the marked columns up through the plans of a query, in which an expression refers to its input by position. */
export class UseFinder implements WrittenUses {
  readonly ordered = new Set<TableColumn>();
  readonly asText = new Set<TableColumn>();
  readonly withPattern = new Set<TableColumn>();
  readonly asValue = new Set<TableColumn>();
  readonly #marked: Marks[] = [];
  /** The argument that each reference in a lambda stands for, or undefined for a parameter. Its index is not one of the input. */
  readonly #referenceToCaptured = new Map<Expression, Expression | undefined>();
  readonly #commonTables = new Map<number | undefined, Outputs>();

  /** Returns the alias of the expression that stands for these columns in a plan. */
  aliasOf(marks: Marks): string {
    return `${MARK}${this.#marked.push(marks) - 1}`;
  }

  /** Adds the uses in a plan, and returns the marks of its result. */
  addPlan(plan: object): readonly Marks[] {
    const [root] = (plan as { plans: Operator[] }).plans;
    return root === undefined ? [] : this.#visit(root).columns;
  }

  #visit(operator: Operator, isSideOfSet = false): Outputs {
    const { type, children = [], conditions = [], ...own } = operator;
    const sides: Outputs[] = [];
    for (const child of children) {
      sides.push(this.#visit(child, SET_OPERATION.test(type)));
      // The first child of a common table defines it, and the second reads it.
      if (sides.length === 1 && /_CTE$/.test(type)) this.#commonTables.set(operator.table_index, sides[0] as Outputs);
    }
    const [left = unmarked(0), right = unmarked(0)] = sides;
    this.#inspect(own, joined(left, right));
    for (const condition of conditions) {
      this.#inspectSide(condition.left, left, condition.comparison ?? "");
      this.#inspectSide(condition.right, right, condition.comparison ?? "");
    }
    if (type === "LOGICAL_PROJECTION" || type === "LOGICAL_AGGREGATE_AND_GROUP_BY") {
      const computed = [...(operator.groups ?? []), ...(operator.expressions ?? [])];
      const marksOf = (each: Expression) =>
        isSideOfSet && each.type === "OPERATOR_CAST" ? this.#widened(each, left) : this.#marksOf(each, left);
      return { columns: computed.map(marksOf), isComplete: true };
    }
    return passedOutputs(operator, sides) ?? this.#outputsOfLeaf(operator);
  }

  #outputsOfLeaf({ cte_index = -1, chunk_types, expr_types }: Operator): Outputs {
    const width = (chunk_types ?? expr_types)?.length;
    return (
      this.#commonTables.get(cte_index) ?? (width === undefined ? { columns: [], isComplete: false } : unmarked(width))
    );
  }

  #inspectSide(side: Expression | undefined, input: Outputs, comparison: string): void {
    this.#inspect(side, input);
    if (ORDERS.test(comparison)) this.#order(side, input);
  }

  #inspect(parts: unknown, input: Outputs): void {
    const expressions = expressionsIn(parts);
    for (const expression of expressions) this.#noteLambda(expression);
    // The order of `mode` only chooses among equally frequent values, each of which is a right answer.
    const tieBreakers = expressions.filter(({ qname }) => qname?.path.at(-1) === "mode").flatMap(sortKeysIn);
    for (const key of sortKeysIn(parts)) if (!tieBreakers.includes(key)) this.#order(key.expression, input);
    for (const expression of expressions) {
      for (const operand of orderedOperands(expression)) this.#order(operand, input);
      for (const parsed of this.#marksOf(patternOperand(expression), input))
        if (parsed.written?.format !== undefined) this.withPattern.add(parsed);
      for (const column of (expression.children ?? []).flatMap((operand) => this.#marksOf(operand, input))) {
        if (treatsAsText(expression, column)) this.asText.add(column);
        if (treatsAsValue(expression, column)) this.asValue.add(column);
      }
    }
  }

  /** DuckDB passes the columns that a lambda uses as further arguments of its function. */
  #noteLambda({ children = [], function_data }: Expression): void {
    const at = children.findIndex(({ lambda_expr }) => lambda_expr !== undefined);
    const captured = children.slice(at + 1);
    for (const inner of expressionsIn([children[at]?.lambda_expr, function_data?.lambda_expr])) {
      const same = captured.find(({ alias }) => alias !== undefined && alias === inner.alias);
      if (inner.type === "BOUND_REF") this.#referenceToCaptured.set(inner, same);
    }
  }

  #order(expression: Expression | undefined, input: Outputs): void {
    for (const column of this.#marksOf(expression, input))
      if (column.written?.doubt !== undefined) this.ordered.add(column);
  }

  #marksOf(expression: Expression | undefined, input: Outputs): Marks {
    if (expression !== undefined && this.#referenceToCaptured.has(expression))
      return this.#marksOf(this.#referenceToCaptured.get(expression), input);
    if (expression?.type === "BOUND_REF") return input.columns[expression.index ?? 0] ?? [];
    if (expression?.alias?.startsWith(MARK)) return this.#marked[Number(expression.alias.slice(MARK.length))] ?? [];
    const [first = [], ...others] = valuesOfCase(expression).map((value) => this.#marksOf(value, input));
    return first.filter((column) => others.every((marks) => marks.includes(column)));
  }

  /**
   * A union casts BIGINT to the DOUBLE of its other side. That looks like the user's own cast, which would misread the file's
   * text, so the marks lose their keys, and a text function fails.
   */
  #widened({ children: [operand] = [] }: Expression, input: Outputs): Marks {
    return this.#marksOf(operand, input).flatMap(({ written, ...column }) =>
      written?.format === undefined ? [] : { ...column, written: { format: written.format } },
    );
  }
}

function sortKeysIn(parts: unknown): { expression: Expression }[] {
  return findAll(parts, (node): node is { expression: Expression } => "null_order" in node);
}

/** Returns the operands whose order decides the result: both in `a < b`, and the second in `arg_max(a, b)`. */
function orderedOperands({ type, qname, children = [] }: Expression): readonly Expression[] {
  const name = qname?.path.at(-1) ?? "";
  if (ORDERS.test(type) || ORDERING_FUNCTIONS.test(name)) return children;
  return ORDERING_BY.test(name) ? children.slice(1, 2) : [];
}

function expressionsIn(parts: unknown): Expression[] {
  return findAll(parts, (node): node is Expression => "expression_class" in node);
}

/** Returns the branches of a CASE that are not null. If all are one column, the CASE only turns some of its values into null. */
function valuesOfCase(expression: Expression | undefined): Expression[] {
  if (expression?.else_expr === undefined || patternOperand(expression) !== undefined) return [];
  const isNull = ({ type, value, children = [] }: Expression): boolean =>
    type === "OPERATOR_CAST" ? children.every(isNull) : value?.is_null === true;
  const { case_checks: checks = [], else_expr: otherwise } = expression;
  return [...checks.map((check) => check.then_expr), otherwise].filter((branch) => !isNull(branch));
}

/** Returns the operand of `withPattern` in spark/functions/time.ts. */
function patternOperand({ case_checks: [check] = [] }: Expression): Expression | undefined {
  return check?.when_expr.children?.[0]?.value?.value === PATTERN_MARK ? check.then_expr : undefined;
}

/** Whether an expression casts a converted column to text, or compares it with a value as the file writes it, such as '1,5'. */
function treatsAsText({ type, return_type, children = [] }: Expression, column: TableColumn): boolean {
  const format = column.written?.format;
  if (format === undefined) return false;
  if (type === "OPERATOR_CAST" && return_type?.id === "VARCHAR") return true;
  const isWritten = ({ children: [constant] = [] }: Expression) => {
    const text = constant?.value?.value;
    return typeof text === "string" && (valueParser(format)(text) ?? text) !== text;
  };
  return /^COMPARE_(EQUAL|NOTEQUAL|IN|NOT_IN)$/.test(type) && children.some(isWritten);
}

/** Spark's casts read only plain numbers and ISO 8601, so `year` would fail for 9/30/2024, and a cast would make 1.2 of 1.200. */
function treatsAsValue({ type, return_type }: Expression, { written }: TableColumn): boolean {
  return written?.inferredType !== undefined && type === "OPERATOR_CAST" && VALUE_TYPES.test(return_type?.id ?? "");
}

/** Returns the outputs of an operator that passes on the columns of its children, or undefined for any other. */
function passedOutputs(
  { type, expressions = [], join_type: join = "" }: Operator,
  sides: readonly Outputs[],
): Outputs | undefined {
  const [left = unmarked(0), right = unmarked(0)] = sides;
  if (/^LOGICAL_(WINDOW|UNNEST)$/.test(type)) return extended(left, expressions.length);
  if (KEEPS_COLUMNS.test(type) || /^(SEMI|ANTI)$/.test(join)) return left;
  if (join === "MARK") return extended(left, 1);
  if (/^RIGHT_(SEMI|ANTI)$/.test(join) || /_CTE$/.test(type)) return right;
  if (/_JOIN$|CROSS_PRODUCT/.test(type)) return joined(left, right);
  if (!SET_OPERATION.test(type)) return undefined;
  const marksAt = (_: unknown, at: number) => [...new Set(sides.flatMap(({ columns }) => columns[at] ?? []))];
  const length = Math.max(...sides.map(({ columns }) => columns.length));
  return { columns: Array.from({ length }, marksAt), isComplete: sides.some(({ isComplete }) => isComplete) };
}

/** The positions of the right side are unknown unless the left side is complete. */
function joined(left: Outputs, right: Outputs): Outputs {
  return left.isComplete ? { columns: [...left.columns, ...right.columns], isComplete: right.isComplete } : left;
}

function unmarked(width: number): Outputs {
  return { columns: Array.from({ length: width }, () => []), isComplete: true };
}

function extended(outputs: Outputs, width: number): Outputs {
  return outputs.isComplete ? { columns: [...outputs.columns, ...unmarked(width).columns], isComplete: true } : outputs;
}
