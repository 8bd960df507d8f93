/** Looks up the leaves of an expression: names become columns, values parameters, and the user's SQL is parsed. */

import type { Binder, Names } from "./binder.js";
import { factsOf } from "./facts.js";
import { bindText } from "./fragment.js";
import { type Bound, call, type Expression, stringLiteral, template, type ValueNode } from "./node.js";
import { checkRepeatedList } from "./repeated-lists.js";
import { argumentTypes } from "./user-calls.js";

/** Binds one node after the other, so that the parameters have the same numbers in every action. */
export async function bind(node: Expression, scope: Names, builder: Binder): Promise<Bound> {
  const bindAll = async (nodes: readonly Expression[]) => {
    const bound: Bound[] = [];
    for (const each of nodes) bound.push(await bind(each, scope, builder));
    return bound;
  };
  switch (node.kind) {
    case "name":
      return scope.find(node.name, node.side);
    case "value":
      return bindValue(node, builder);
    case "column":
    case "literal":
      return node;
    case "call":
    case "window": {
      const bound = { ...node, operands: await bindAll(node.operands) };
      if (node.name === "repeated_list") checkRepeatedList(factsOf(bound));
      return bound;
    }
    case "template":
      return { ...node, operands: await bindAll(node.operands) };
    case "lambda":
      return { ...node, operands: await bindAll(node.operands), body: await bind(node.body, scope, builder) };
    case "udf": {
      const { macro } = node.definition;
      const types = argumentTypes(await builder.function(node.definition));
      const operands = (await bindAll(node.operands)).map((operand, index) => {
        const type = types[index];
        return type === undefined ? operand : call("column_cast", operand, stringLiteral(type));
      });
      return template(operands, (...sql) => `${macro}(${sql.join(", ")})`, ["udf"]);
    }
    case "text":
      return bindText(node, scope, builder, bindAll);
  }
}

function bindValue({ value, source }: ValueNode, builder: Binder): Bound {
  const parameter = builder.parameterNode(value, { isChecked: source === "text" });
  // In another zone, the query builder chooses the type, because a Date may also stand for a day.
  const isInstant = source === "lit" && value instanceof Date && builder.action.settings.timeZone === "UTC";
  return isInstant ? template([parameter], (sql) => `CAST(${sql} AS TIMESTAMPTZ)`) : parameter;
}
