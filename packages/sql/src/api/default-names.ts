/** The name of a column that has no alias. For a column, a cast, an operator or a plain call, it is Spark's. */

import type { Expression } from "../expression/node.js";
import { partsOfName } from "../frame/columns.js";
import { withoutOrigin } from "../frame/origins.js";

const UPPER_CASE =
  /^(a?(sin|cos|tan)h?|atan2|cbrt|ceil|cot|degrees|exp|expm1|floor|hypot|log(10|1p|2)|radians|signum|sqrt)$/;
const INFIX = /^[-+*/%<=>]+$/;

export function defaultName(node: Expression): string {
  if (node.kind === "name") return partsOfName(node.name).at(-1) ?? "";
  const [first] = node.kind === "call" ? node.operands : [];
  if (node.kind !== "call" || first === undefined) return textOf(node);
  if (node.name === "time_window") return "window";
  if (node.name.startsWith("explode")) return "col";
  return node.name.endsWith("_cast") && first.kind === "name" ? defaultName(first) : textOf(node);
}

function textOf(node: Expression): string {
  switch (node.kind) {
    case "name":
      return partsOfName(withoutOrigin(node.name)).join(".");
    case "column":
      return "input_file_name()";
    case "literal":
      return node.sql.replace(/^'(.*)'$/s, "$1");
    case "value":
      return node.value === null ? "NULL" : String(node.value);
    case "text":
      return node.read(() => true).parts.join("?");
    case "template":
      return node.write(...node.operands.map(textOf));
    case "udf":
    case "lambda":
      return `${node.kind}(${node.operands.map(textOf).join(", ")})`;
    case "window":
      return `${callText(node.name, node.operands.slice(0, -1))} OVER (${textOf(node.operands.at(-1) as Expression).trim()})`;
    case "call":
      return callText(node.name, node.operands);
  }
}

function callText(name: string, nodes: readonly Expression[]): string {
  // Spark does not show options such as `ignoreNulls`.
  const operands = nodes.filter((node) => node.kind !== "literal" || !/^(true|false)$/.test(node.sql)).map(textOf);
  if (INFIX.test(name)) return `(${operands.join(` ${name} `)})`;
  if (name === "isnull" || name === "isnotnull") return `(${operands[0]} IS ${name === "isnull" ? "" : "NOT "}NULL)`;
  if (UPPER_CASE.test(name)) return `${name.toUpperCase()}(${operands.join(", ")})`;
  if (name === "field") return operands.join(".");
  if (name.endsWith("_cast")) return `CAST(${operands[0]} AS ${operands[1]?.toUpperCase()})`;
  if (/^(count|sum)_distinct$/.test(name)) return `${name.split("_")[0]}(DISTINCT ${operands.join(", ")})`;
  return `${name === "mean" ? "avg" : name}(${name === "count" && operands.length === 0 ? 1 : operands.join(", ")})`;
}
