/**
 * Describes a query by the calls that the user has made, such as `where` and `plus`, and not by the SQL that they become.
 * `refresh` and `durable` store a hash of this description, which must outlive a change of the SQL printer.
 *
 * The description is therefore a stored format, which test/package/releases/ has samples of. If it has to change, increment
 * RECORD_FORMAT in refresh-record.ts and QUERY_FORMAT in durable-plan.ts, so that the rebuild is given its true reason.
 */

import type { Expression } from "../expression/node.js";
import type { QueryNode } from "./query-builder.js";

/** A call of the public API. */
export interface Call {
  readonly name: string;
  /** The receiver and the arguments as data, with a placeholder for each of `parts`. */
  readonly data: unknown;
  /** The nodes of the DataFrames and the columns among them, and objects such as windows. */
  readonly parts: readonly object[];
}

/** What an action has found out about the DataFrames of its query. */
export interface Findings {
  /** Returns the views that a name stands for now. */
  inputsOf(node: QueryNode): Promise<readonly QueryNode[]>;
  /** The columns may depend on the rows, as after `pivot`. */
  namesOf(node: QueryNode): readonly string[] | undefined;
}

const resultToCall = new WeakMap<object, Call>();

/** Records the call that has returned a `QueryNode`, an `Expression`, or an object such as a window. */
export function setCall(result: object, call: Call): void {
  resultToCall.set(result, call);
}

/**
 * Returns the steps of a query, which refer to each other by their positions. It does not describe the tables, or the code
 * of functions. Returns undefined if Volley itself has built one of the DataFrames, as it does for a merge.
 */
export async function describeCalls(roots: Iterable<QueryNode>, findings: Findings): Promise<unknown[] | undefined> {
  const partToPosition = new Map<object, number>();
  const positionOf = (part: object) => {
    if (!partToPosition.has(part)) partToPosition.set(part, partToPosition.size);
    return partToPosition.get(part);
  };
  for (const root of roots) positionOf(root);
  const functions: object[] = [];
  const steps: unknown[] = [];
  // The iteration also visits the parts that it adds.
  for (const part of partToPosition.keys()) {
    const call =
      resultToCall.get(part) ?? ("kind" in part ? callOfExpression(part as Expression, functions) : undefined);
    if (call === undefined) return undefined;
    const step = [call.name, call.data, call.parts.map(positionOf)];
    if (isQueryNode(part)) {
      // A transformation has its inputs among its parts, but a text or a name finds its views only now.
      const views = typeof part.origin === "string" ? await findings.inputsOf(part) : [];
      step.push(views.map(positionOf), findings.namesOf(part));
    }
    steps.push(step);
  }
  return steps;
}

function isQueryNode(part: object): part is QueryNode {
  return "build" in part;
}

/** Describes the result of a function such as `sum` or `lit`. `functions` numbers the user's own. */
function callOfExpression(node: Expression, functions: object[]): Call {
  const described = (data: unknown, parts: readonly Expression[] = []) => ({ name: node.kind, data, parts });
  switch (node.kind) {
    case "name":
      return described([node.name, node.side]);
    case "column":
      return described([node.id, node.side]);
    case "value":
      return described([node.value, node.source]);
    case "literal":
      return described(node.sql);
    case "call":
    case "window":
      return described(node.name, node.operands);
    case "udf":
      if (!functions.includes(node.definition)) functions.push(node.definition);
      return described(functions.indexOf(node.definition), node.operands);
    case "text": {
      const { parts, operands } = node.read(() => false);
      return described(parts, operands);
    }
    case "template":
    case "lambda": {
      // Only their own SQL tells these apart. Few functions make them: `struct`, and those that take a callback.
      const operands = node.kind === "lambda" ? [...node.operands, node.body] : node.operands;
      return described(node.write(...operands.map((_, index) => `operand${index}`)), operands);
    }
  }
}
