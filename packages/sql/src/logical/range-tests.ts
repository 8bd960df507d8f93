/** Finds the parts of a condition that the minimum and maximum of a column can decide. */

import type { Comparison, FieldReference, RangeOperand, RangeTest } from "./nodes.js";
import { columnOf, type ExpressionTree, findAll, isExpression } from "./syntax-tree.js";

/** The operator, and the same operator with its operands swapped. */
const COMPARISONS: Readonly<Record<string, readonly [Comparison, Comparison]>> = {
  COMPARE_EQUAL: ["=", "="],
  COMPARE_LESSTHAN: ["<", ">"],
  COMPARE_LESSTHANOREQUALTO: ["<=", ">="],
  COMPARE_GREATERTHAN: [">", "<"],
  COMPARE_GREATERTHANOREQUALTO: [">=", "<="],
};

/** Testing more alternatives against every row group would cost more than it is likely to save. */
const MAX_ALTERNATIVES = 500;

/** Returns a test that every row which passes the condition also passes. `print` converts a constant to SQL. */
export function rangeTestOf(
  tree: ExpressionTree,
  print: (constant: ExpressionTree) => { readonly sql: string },
): RangeTest | undefined {
  const compare = (left: ExpressionTree, operator: Comparison, value: ExpressionTree): RangeTest | undefined => {
    const operand = operandOf(left);
    const isConstant = findAll(value, isExpression).every((node) => node.column_names === undefined);
    return operand && isConstant ? { kind: "compare", operand, operator, value: print(value) } : undefined;
  };
  const { children = [] } = tree;
  switch (tree.type) {
    case "CONJUNCTION_AND":
      return allOf(children.map((child) => rangeTestOf(child, print)));
    case "CONJUNCTION_OR":
      return anyOf(children.map((child) => rangeTestOf(child, print)));
    case "COMPARE_IN":
      return anyOf(children.slice(1).map((value) => compare(children[0]!, "=", value)));
    case "COMPARE_BETWEEN":
      return allOf([compare(tree.input!, ">=", tree.lower!), compare(tree.input!, "<=", tree.upper!)]);
    case "OPERATOR_IS_NULL":
    case "OPERATOR_IS_NOT_NULL": {
      const operand = operandOf(children[0]!);
      return operand && { kind: tree.type === "OPERATOR_IS_NULL" ? "isNull" : "isNotNull", operand };
    }
    default: {
      const operators = COMPARISONS[tree.type];
      if (operators === undefined) return undefined;
      return compare(tree.left!, operators[0], tree.right!) ?? compare(tree.right!, operators[1], tree.left!);
    }
  }
}

/** Combines tests with AND. An undefined test passes every row. */
export function allOf(candidates: readonly (RangeTest | undefined)[]): RangeTest | undefined {
  const tests = candidates.filter((test) => test !== undefined);
  return tests.length === 0 ? undefined : { kind: "and", tests };
}

function anyOf(tests: readonly (RangeTest | undefined)[]): RangeTest | undefined {
  return tests.length <= MAX_ALTERNATIVES && tests.every((test) => test !== undefined)
    ? { kind: "or", tests }
    : undefined;
}

/** Returns the field that an expression is, possibly after one cast. */
export function operandOf(tree: ExpressionTree): RangeOperand | undefined {
  const isCast = tree.class === "CAST" && tree.try_cast !== true;
  const field = fieldOf(isCast ? tree.child! : tree);
  return field && { ...field, isCast };
}

/** Returns the columns and struct fields that an expression reads. */
export function fieldsOf(tree: unknown, found: FieldReference[] = []): FieldReference[] {
  if (typeof tree !== "object" || tree === null) return found;
  const field = isExpression(tree) ? fieldOf(tree) : undefined;
  if (field !== undefined) {
    found.push(field);
  } else {
    for (const child of Object.values(tree)) fieldsOf(child, found);
  }
  return found;
}

function fieldOf(tree: ExpressionTree): FieldReference | undefined {
  const column = columnOf(tree);
  if (column !== undefined) return { column, path: [] };
  if (tree.function_name !== "struct_extract") return undefined;
  const [struct, key] = (tree.arguments ?? []).map(({ expression }) => expression);
  const name = (key?.child ?? key)?.literal;
  if (struct === undefined || name?.kind !== "STRING") return undefined;
  // DuckDB's export casts every extracted field to its own type.
  const isField = struct.class === "CAST" && struct.child?.function_name === "struct_extract";
  const parent = fieldOf(isField ? struct.child! : struct);
  return parent && { column: parent.column, path: [...parent.path, name.text] };
}
