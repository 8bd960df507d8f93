/**
 * `time % 86_400_000`, `(id * 2654435761) % buckets`: where the dividend turns out to be beyond int32, `lib/remainder.ts` is called. For all other values the operator
 * stays where it stood, and V8 compiles it for what it meets there.
 */

import { type AnyNode, childrenOf, isFunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import { type Cut, replacing } from "./text-cut.js";

/** What the changed text needs around it: a variable, and the function. */
export const DIVIDEND = "$dividend0";
export const REMAINDER = "$remainder0";

/** `x % 2` and `row.id % 10` are left as they read: their dividends are seldom large. */
const LITERAL_DIVISOR_MIN = 1000;

/** Those below `root` that may be large, in the order of the text, outer ones first. Not those of inner functions: they would keep the variable in the heap. */
export function largeRemainders(root: AnyNode, edits: readonly Edit[]): readonly AnyNode[] {
  const found: AnyNode[] = [];
  const statementStarts = new Set<number>();
  const pending = [root];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (isFunctionNode(node)) continue;
    // A parenthesis there would call what the line before ends with, if that has no semicolon.
    if (node.type === "ExpressionStatement") statementStarts.add(node.start);
    if (!mayBeLarge(node) || statementStarts.has(node.start)) pending.push(...childrenOf(node));
    else {
      found.push(node);
      // The divisor is written twice, so nothing in it is.
      pending.push(node["left"] as AnyNode);
    }
  }
  return found
    .filter((node) => !edits.some((edit) => crosses(edit, node)))
    .sort((a, b) => a.start - b.start || b.end - a.end);
}

/** Whether an edit would be lost if the text were cut at the node's operands. */
function crosses({ start, end }: Edit, node: AnyNode): boolean {
  const isInOperand = childrenOf(node).some((operand) => start >= operand.start && end <= operand.end);
  if (start === end) return start >= node.start && end <= node.end;
  return start < node.end && end > node.start && !isInOperand;
}

function mayBeLarge(node: AnyNode): boolean {
  if (node.type !== "BinaryExpression" || node["operator"] !== "%") return false;
  const { left, right } = node as unknown as Record<"left" | "right", AnyNode>;
  if (right.type !== "Literal") return true;
  const isComputed = left.type !== "Identifier" && left.type !== "MemberExpression";
  return typeof right["value"] === "number" && (isComputed || right["value"] >= LITERAL_DIVISOR_MIN);
}

/** The same text with these remainders changed, where the whole of one is asked for. */
export function withRemainders(remainders: readonly AnyNode[], cut: Cut): Cut {
  const changed: Cut = replacing(cut, remainders, (node) => {
    const { left, right } = node as unknown as Record<"left" | "right", AnyNode>;
    const divisor = `(${cut(right.start, right.end)})`;
    const isLarge = `typeof (${DIVIDEND} = (${changed(left.start, left.end)})) === "number" && ${DIVIDEND} > 0x7fffffff`;
    return `(${isLarge} ? ${REMAINDER}(${DIVIDEND}, ${divisor}) : ${DIVIDEND} % ${divisor})`;
  });
  return changed;
}
