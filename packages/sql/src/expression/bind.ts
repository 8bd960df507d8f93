/** Looks up the leaves of an expression: names become columns, values parameters, and the user's SQL is parsed. */

import { VolleyError } from "volley";
import { hasNanoseconds } from "volley/schema";
import { NESTING_MAX, queryTooDeep } from "../base/limits.js";
import type { Binder, Names } from "./binder.js";
import { footprintOf } from "./footprint.js";
import { bindText } from "./fragment.js";
import {
  type Bound,
  call,
  type Expression,
  type NameNode,
  stringLiteral,
  type TemplateNode,
  template,
  type ValueNode,
} from "./node.js";
import { checkRepeatedList } from "./repeated-lists.js";
import { argumentTypes } from "./user-calls.js";

/** Binds one node after the other, so that the parameters have the same numbers in every action. */
export async function bind(node: Expression, scope: Names, builder: Binder, depth = 0): Promise<Bound> {
  if (depth > NESTING_MAX) throw queryTooDeep();
  const bindAll = async (nodes: readonly Expression[]) => {
    const bound: Bound[] = [];
    for (const each of nodes) bound.push(await bind(each, scope, builder, depth + 1));
    return bound;
  };
  switch (node.kind) {
    case "name":
      return bindName(node, scope);
    case "value":
      if (node.mayBeName && scope.has(node.value as string)) throw nameOrText(JSON.stringify(node.value));
      return bindValue(node, builder);
    case "column":
    case "literal":
      return node;
    case "call":
    case "window": {
      const bound = { ...node, operands: await bindAll(node.operands) };
      if (node.name === "repeated_list") checkRepeatedList(footprintOf(bound));
      return bound;
    }
    case "template":
      if (node.associative !== undefined) return grouped(node, await bindAll(chainOf(node)));
      return { ...node, operands: await bindAll(node.operands) };
    case "lambda":
      return {
        ...node,
        operands: await bindAll(node.operands),
        body: await bind(node.body, scope, builder, depth + 1),
      };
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

/** Returns the operands of a chain such as `a.or(b).or(c)`, in order. */
function chainOf(root: TemplateNode<Expression>): Expression[] {
  const operands: Expression[] = [];
  const pending: Expression[] = [root];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (node.kind === "template" && node.associative === root.associative) pending.push(...node.operands.toReversed());
    else operands.push(node);
  }
  return operands;
}

/** Groups the operands of a chain in halves, so that its depth is the logarithm of its length. */
function grouped(node: TemplateNode<Expression>, operands: readonly Bound[]): Bound {
  if (operands.length === 1) return operands[0] as Bound;
  const half = Math.ceil(operands.length / 2);
  return { ...node, operands: [grouped(node, operands.slice(0, half)), grouped(node, operands.slice(half))] };
}

function bindName({ name, side, isOperand }: NameNode, scope: Names): Bound {
  try {
    return scope.find(name, side);
  } catch (error) {
    if (!isOperand || !VolleyError.is(error) || !error.message.startsWith("there is no column")) throw error;
    throw new VolleyError(error.code, `${error.message}. For the text itself, write lit(${JSON.stringify(name)})`);
  }
}

function nameOrText(quoted: string): VolleyError {
  return new VolleyError(
    "SQL_ANALYSIS",
    `the string ${quoted} could be text or the column of that name. Write lit(${quoted}) for the text, or col(${quoted}) for the column`,
  );
}

function bindValue({ value, source }: ValueNode, builder: Binder): Bound {
  const parameter = builder.parameters.add(value, { isChecked: source === "text" });
  // In another zone, the query builder chooses the type, because a Date may also stand for a day.
  const isInstant =
    source === "lit" && value instanceof Date && !hasNanoseconds(value) && builder.action.settings.timeZone === "UTC";
  return isInstant ? template([parameter], (sql) => `CAST(${sql} AS TIMESTAMPTZ)`) : parameter;
}
