/** Passes the keys of a join's small side to the scan of its large side, which skips the data outside their range. */

import { columnsOf, type JoinNode, type LogicalNode, type RangeOperand } from "../../logical/nodes.js";
import type { Input, Relation } from "../physical.js";
import { onlyFragment } from "../relations.js";
import { opposite, type Side } from "./join-operator.js";

/** The caller combines the result with `small`, and drops the rows of `side` that have no match. */
export function withKeyFilters(node: JoinNode, side: Side, large: Relation, small: Relation): Relation {
  const filters = node.keys.flatMap((key) => {
    const origin = key.nullSafe ? undefined : originOf(node[side], { column: key[side], path: [], isCast: false });
    const keys = `SELECT ${key[opposite(side)]} AS key FROM (${onlyFragment(small).sql})`;
    return origin === undefined ? [] : [{ ...origin, keys }];
  });
  const withFilters = (input: Input): Input => {
    if (input.kind !== "scan" || input.all) return input;
    const own = filters.filter(({ scan }) => scan === input.scan).map(({ operand, keys }) => ({ operand, keys }));
    return { ...input, keyFilters: [...(input.keyFilters ?? []), ...own] };
  };
  const fragments = large.fragments.map((fragment) => ({ ...fragment, inputs: fragment.inputs.map(withFilters) }));
  return { ...large, fragments };
}

/** Follows a key down to its scan, through the operators for which dropping an input row only drops its own results. */
function originOf(node: LogicalNode, operand: RangeOperand): { scan: string; operand: RangeOperand } | undefined {
  if (node.kind === "scan") return { scan: node.id, operand };
  if (node.kind === "filter") return originOf(node.input, operand);
  if (node.kind === "project") {
    const computed = node.computed.find(({ name }) => name === operand.column);
    if (computed === undefined) return originOf(node.input, operand);
    const source = operand.isCast || operand.path.length > 0 ? undefined : computed.expression.operand;
    return source && originOf(node.input, source);
  }
  if (node.kind !== "join" || node.asOf) return undefined;
  if (columnsOf(node.left).includes(operand.column))
    return node.type === "right" || node.type === "full" ? undefined : originOf(node.left, operand);
  return node.type === "inner" ? originOf(node.right, operand) : undefined;
}
