import { VolleyError } from "volley";
import { type ExpressionTree, isExpression, type QueryTree, rewrite } from "../logical/syntax-tree.js";

/** Rejects the uses of parameters that would match no row or sort nothing. */
export function checkParameters(tree: QueryTree, parameterIn: (node: ExpressionTree | undefined) => unknown): void {
  const testsForNull = ({ type, children }: ExpressionTree) =>
    type === "OPERATOR_IS_NULL" && parameterIn(children?.[0]) === null;
  rewrite(tree, (node) => {
    if (
      "null_order" in node &&
      "expression" in node &&
      typeof parameterIn(node.expression as ExpressionTree) === "string"
    )
      throw new VolleyError(
        "SQL_ANALYSIS",
        "a parameter in ORDER BY is a value. To sort by the column of that name, use identifier() in a template",
      );
    if (!isExpression(node)) return undefined;
    // `$city IS NULL OR city = $city` is an optional filter.
    if (node.type === "CONJUNCTION_OR" && node.children!.some(testsForNull)) return node;
    const isIn = /^COMPARE_(NOT_)?IN$/.test(node.type);
    const isEquality = /^COMPARE_(NOT)?EQUAL$/.test(node.type);
    const values = isIn ? node.children!.flatMap(parameterIn) : [node.left, node.right].map(parameterIn);
    if ((isIn || isEquality) && values.includes(null))
      throw new VolleyError(
        "SQL_ANALYSIS",
        "a comparison with a null parameter is never true. Use IS NULL or IS NOT NULL (isNull or isNotNull on a column), or IS NOT DISTINCT FROM",
      );
    return undefined;
  });
}
