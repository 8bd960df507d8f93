/**
 * The logical plan: relational operators over opaque SQL expressions.
 *
 * Every column has a generated name that is unique in its query, and keeps that name while it passes through
 * operators. Expressions are therefore plain text that is valid wherever their columns are available. Keys of joins,
 * groups, windows and sorts are always columns; a projection below the operator computes them.
 */

export interface Expression {
  readonly sql: string;
  /** The columns that the expression reads. */
  readonly columns: readonly string[];
  /** The same columns, each as often as it is read, with the struct field to which the use is limited. */
  readonly fields: readonly FieldReference[];
  /** Set if the expression is only a field, or a cast of one. */
  readonly operand?: RangeOperand | undefined;
  /** For the condition of a filter, a test that all rows which pass it also pass. */
  readonly range?: RangeTest | undefined;
  /** Whether two evaluations may differ, as for `random()` or a user-defined function. */
  readonly volatile: boolean;
  /** Whether the expression calls `unnest`, which changes the number of rows. */
  readonly unnests: boolean;
}

/** A column, or with a `path` a field of its struct. */
export interface FieldReference {
  readonly column: string;
  readonly path: readonly string[];
}

export interface RangeOperand extends FieldReference {
  /** Whether the field is cast to the type of the value with which it is compared. */
  readonly isCast: boolean;
}

export type Comparison = "=" | "<" | "<=" | ">" | ">=";

/** A condition that statistics can rule out for a set of rows. Each `value` is a constant. */
export type RangeTest =
  | { readonly kind: "and" | "or"; readonly tests: readonly RangeTest[] }
  | { readonly kind: "isNull" | "isNotNull"; readonly operand: RangeOperand }
  | {
      readonly kind: "compare";
      readonly operand: RangeOperand;
      readonly operator: Comparison;
      readonly value: { readonly sql: string };
    };

export interface NamedExpression {
  readonly name: string;
  readonly expression: Expression;
}

/** Reads the column at position `index` of a table or a subplan as `name`. */
export interface ColumnBinding {
  readonly name: string;
  readonly index: number;
}

/** An operator together with its output columns in order. A column may be listed more than once. */
export interface LogicalPlan {
  readonly node: LogicalNode;
  readonly outputs: readonly string[];
}

export interface ScanNode {
  readonly kind: "scan";
  /** Unique in the query, even if a table is scanned twice. */
  readonly id: string;
  readonly table: number;
  readonly bindings: readonly ColumnBinding[];
}

/** A reference to a common table. All references to one table share the same `plan` object. */
export interface CommonTableNode {
  readonly kind: "commonTable";
  readonly id: string;
  readonly plan: LogicalPlan;
  readonly bindings: readonly ColumnBinding[];
}

/** A query that Volley does not look into. Without inputs it is a constant, such as `VALUES` or `range(10)`. */
export interface OpaqueNode {
  readonly kind: "opaque";
  readonly query: { readonly sql: string };
  readonly columns: readonly string[];
  /** The tables that the query reads by name. */
  readonly inputs: readonly { readonly name: string; readonly plan: LogicalPlan }[];
  /** Why the query has no operators of its own. */
  readonly reason: string;
  /** Describes the query in a plan, instead of its text. */
  readonly step?: string;
  /** Whether it is a constant that has the same rows whenever it is evaluated. */
  readonly isStable?: boolean;
}

export interface FilterNode {
  readonly kind: "filter";
  readonly input: LogicalNode;
  readonly conditions: readonly Expression[];
}

export interface ProjectNode {
  readonly kind: "project";
  readonly input: LogicalNode;
  /** The input columns that are passed through. */
  readonly kept: readonly string[];
  readonly computed: readonly NamedExpression[];
}

export type JoinType = "inner" | "left" | "right" | "full" | "semi" | "anti" | "single" | "mark";

export interface JoinKey {
  readonly left: string;
  readonly right: string;
  /** Whether NULL matches NULL (`IS NOT DISTINCT FROM`). */
  readonly nullSafe: boolean;
}

export interface JoinNode {
  readonly kind: "join";
  readonly type: JoinType;
  readonly asOf: boolean;
  readonly left: LogicalNode;
  readonly right: LogicalNode;
  readonly keys: readonly JoinKey[];
  /** The conditions other than the equalities in `keys`. */
  readonly conditions: readonly Expression[];
  /** The side that DuckDB's optimizer expects to be smaller. */
  readonly buildSide: "left" | "right";
  /** The column in which a mark join reports whether the left row has a match. */
  readonly marker?: string;
  readonly columns: readonly string[];
}

export interface AggregateCall extends NamedExpression {
  readonly function: string;
  readonly arguments: readonly Expression[];
  /** Whether the call has `DISTINCT` or `ORDER BY`. */
  readonly modified: boolean;
}

export interface AggregateNode {
  readonly kind: "aggregate";
  readonly input: LogicalNode;
  readonly keys: readonly string[];
  /** The grouping sets, unless the only set is `keys`. */
  readonly sets?: readonly (readonly string[])[];
  readonly calls: readonly AggregateCall[];
  /** The calls of `GROUPING`. */
  readonly groupings: readonly NamedExpression[];
}

/** Appends window functions that share one `PARTITION BY`. */
export interface WindowNode {
  readonly kind: "window";
  readonly input: LogicalNode;
  readonly keys: readonly string[];
  readonly calls: readonly NamedExpression[];
}

export interface SortKey {
  readonly column: string;
  /** For example `DESC NULLS LAST`. */
  readonly direction: string;
}

/** Keeps one row for each key: the first by `order`. */
export interface DistinctNode {
  readonly kind: "distinct";
  readonly input: LogicalNode;
  readonly keys: readonly string[];
  readonly order: readonly SortKey[];
}

export interface SortNode {
  readonly kind: "sort";
  readonly input: LogicalNode;
  readonly order: readonly SortKey[];
}

/** A limit, which is a top-k if `order` is not empty. */
export interface LimitNode {
  readonly kind: "limit";
  readonly input: LogicalNode;
  readonly order: readonly SortKey[];
  readonly limit: number | undefined;
  readonly offset: number;
}

export interface SetOperationNode {
  readonly kind: "setOperation";
  readonly operator: "UNION ALL" | "INTERSECT" | "INTERSECT ALL" | "EXCEPT" | "EXCEPT ALL";
  readonly inputs: readonly LogicalPlan[];
  readonly columns: readonly string[];
}

export type LogicalNode =
  | ScanNode
  | CommonTableNode
  | OpaqueNode
  | FilterNode
  | ProjectNode
  | JoinNode
  | AggregateNode
  | WindowNode
  | DistinctNode
  | SortNode
  | LimitNode
  | SetOperationNode;

export function namesOf(items: readonly { readonly name: string }[]): string[] {
  return items.map(({ name }) => name);
}

/** Returns the columns that an operator produces, each once. */
export function columnsOf(node: LogicalNode): readonly string[] {
  switch (node.kind) {
    case "scan":
    case "commonTable":
      return namesOf(node.bindings);
    case "opaque":
    case "join":
    case "setOperation":
      return node.columns;
    case "project":
      return [...node.kept, ...namesOf(node.computed)];
    case "aggregate":
      return [...node.keys, ...namesOf(node.calls), ...namesOf(node.groupings)];
    case "window":
      return [...columnsOf(node.input), ...namesOf(node.calls)];
    default:
      return columnsOf(node.input);
  }
}

export function inputsOf(node: LogicalNode): readonly LogicalNode[] {
  switch (node.kind) {
    case "scan":
      return [];
    case "commonTable":
      return [node.plan.node];
    case "opaque":
      return node.inputs.map(({ plan }) => plan.node);
    case "join":
      return [node.left, node.right];
    case "setOperation":
      return node.inputs.map((plan) => plan.node);
    default:
      return [node.input];
  }
}
