import type { Expression, LogicalNode } from "./nodes.js";

const TRUE: Expression = { sql: "TRUE", columns: [], fields: [], volatile: false, unnests: false };

/**
 * Returns the rows of `node` whose column `marker` is true, as a semi join, or undefined if the column is not the result
 * of a mark join. Unlike a mark join, a semi join need not know whether the right side has a NULL, so it can be shuffled.
 */
export function markToSemiJoin(node: LogicalNode, marker: string): LogicalNode | undefined {
  if (node.kind === "project") {
    const input = markToSemiJoin(node.input, marker);
    return input && { ...node, input };
  }
  if (node.kind !== "join" || node.marker !== marker) return undefined;
  const { marker: _, ...join } = node;
  const columns = node.columns.filter((name) => name !== marker);
  const input: LogicalNode = { ...join, type: "semi", columns };
  return { kind: "project", input, kept: columns, computed: [{ name: marker, expression: TRUE }] };
}
