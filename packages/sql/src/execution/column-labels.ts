/** Gives the generated columns of a plan, such as `_24`, names that a user recognizes. They are only for display. */

import { inputsOf, type LogicalNode, type LogicalPlan, type NamedExpression, type ScanNode } from "../logical/nodes.js";

/** A string is matched first, so that its contents stay as they are. */
const GENERATED_COLUMN = /'(?:[^']|'')*'|"(_\d+)"|(?<![\w"/.-])(_\d+)\b/g;
const LABEL_LENGTH_MAX = 40;

/**
 * Returns a function that rewrites the text of a plan. A column is named after the table's column, the result's column,
 * or the expression that computes it.
 */
export function columnLabeler(
  plan: LogicalPlan,
  resultNames: readonly string[],
  namesOfTable: (scan: ScanNode) => readonly string[],
): (text: string) => string {
  const labels = new Map<string, string>();
  const relabel = (text: string) =>
    text
      .replace(GENERATED_COLUMN, (all, quoted?: string, plain?: string) => labels.get(quoted ?? plain ?? "") ?? all)
      .replace(/CAST\('(-?[\d.]+?)(?:\.0)?' AS (?:DOUBLE|FLOAT|DECIMAL\([\d, ]+\))\)/g, "$1")
      .replace(/CAST\(('[^']*'|-?[\d.]+) AS [A-Z]+(?:\([\d, ]+\))?\)/g, "$1")
      .replace(/"([-+*/%]|\|\|)"\(([^(),]+), ([^(),]+)\)/g, "($2 $1 $3)")
      .replaceAll("count_star()", "count(*)");
  const labelAll = (names: readonly string[], labelOf: (index: number) => string | undefined) => {
    for (const [index, name] of names.entries()) {
      if (!labels.has(name)) labels.set(name, labelOf(index) ?? `column${index + 1}`);
    }
  };
  const labelComputed = (computed: readonly NamedExpression[]) => {
    for (const { name, expression } of computed) {
      // The step that computes a window function shows its window, which is too long for a name.
      const sql = expression.sql.replaceAll('"system".main.', "").replace(/\) OVER \(.*/s, ")");
      const text = resultNames[plan.outputs.indexOf(name)] ?? relabel(sql);
      labels.set(name, text.length <= LABEL_LENGTH_MAX ? text : `${text.slice(0, LABEL_LENGTH_MAX - 1)}…`);
    }
  };

  const visited = new Set<LogicalNode>();
  const visit = (node: LogicalNode): void => {
    if (visited.has(node)) return;
    visited.add(node);
    for (const input of inputsOf(node)) visit(input);
    switch (node.kind) {
      case "scan":
      case "commonTable": {
        const names = node.kind === "scan" ? namesOfTable(node) : node.plan.outputs.map((name) => labels.get(name));
        for (const { name, index } of node.bindings) labels.set(name, names[index] ?? `column${index + 1}`);
        return;
      }
      case "project":
        return labelComputed(node.computed);
      case "aggregate":
        return labelComputed([...node.calls, ...node.groupings]);
      case "window":
        return labelComputed(node.calls);
      case "join":
        return labelAll(node.marker === undefined ? [] : [node.marker], () => "has_match");
      case "setOperation":
        return labelAll(node.columns, (index) => labels.get(node.inputs[0]!.outputs[index]!));
      case "opaque":
        return labelAll(node.columns, (index) => resultNames[plan.outputs.indexOf(node.columns[index]!)]);
      default:
    }
  };
  visit(plan.node);
  // Without generated names, `city AS city` says nothing.
  return (text) => relabel(text).replace(/(?<=[[ ])([^[\s,][^[]{0,80}?) AS \1(?=[\],]| by |$)/gm, "$1");
}
