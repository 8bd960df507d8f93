/** Finds the calls whose results a script tests with `&&`, `||`, `??`, `!` or `?:`, at once or through a `const`. */

import { readFileSync } from "node:fs";
import { calleeOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode } from "acorn";
import { SourceCode } from "./source-code.js";
import { type SyntaxTree, unwrapped } from "./syntax-tree.js";

export interface TestedCall {
  /** The name of the function or the method. */
  readonly name: string;
  readonly operator: string;
}

/** The tested calls of each file, by the line and the column of their names, which is where a stack trace points. */
const fileToCalls = new Map<string, ReadonlyMap<string, TestedCall>>();

export function testedCallAt({
  file,
  line,
  column,
}: {
  file: string;
  line: number;
  column: number;
}): TestedCall | undefined {
  return fileToCalls.getOrInsertComputed(file, () => testedCalls(textOf(file))).get(`${line}:${column}`);
}

function textOf(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    // The code of a shell, or of `eval`, has no file.
    return "";
  }
}

export function testedCalls(text: string): Map<string, TestedCall> {
  const { tree } = SourceCode.ofModule(text);
  if (tree === undefined) return new Map();
  const offsetToCall = new Map<number, TestedCall>();
  let constants: Map<AnyNode, AnyNode> | undefined;
  for (const [operand, operator] of Array.from(nodesOf(tree.root), testsOf).flat()) {
    constants ??= constantValues(tree);
    const value = constants.get(unwrapped(operand)) ?? operand;
    const call = unwrapped(value);
    // An optional chain may also be undefined.
    if (
      value.type === "ChainExpression" ||
      (call.type !== "CallExpression" && call.type !== "TaggedTemplateExpression")
    )
      continue;
    const callee = call.type === "CallExpression" ? calleeOf(call) : call.tag;
    const start =
      call.type === "CallExpression"
        ? (callee.type === "MemberExpression" ? callee.property : callee).start
        : call.quasi.start;
    offsetToCall.set(start, { name: nameOf(callee), operator });
  }
  const calls = new Map<string, TestedCall>();
  let line = 0;
  let lineStart = 0;
  const lineStarts = Array.from(text.matchAll(/\r\n?|[\n\u2028\u2029]/g), (match) => match.index + match[0].length);
  for (const [offset, call] of [...offsetToCall].sort(([a], [b]) => a - b)) {
    while ((lineStarts[line] ?? Number.POSITIVE_INFINITY) <= offset) lineStart = lineStarts[line++] as number;
    calls.set(`${line + 1}:${offset - lineStart + 1}`, call);
  }
  return calls;
}

function testsOf(node: AnyNode): [operand: AnyNode, operator: string][] {
  if (node.type === "ConditionalExpression") return [[node.test, "?:"]];
  if (node.type === "UnaryExpression" && node.operator === "!") return [[node.argument, "!"]];
  if (node.type !== "LogicalExpression") return [];
  const { left, operator } = node;
  // `a && b && c` tests `b` too, whereas `(a && b) || c` may return it.
  const isChain = left.type === "LogicalExpression" && (operator === "&&" || operator === left.operator);
  return [[isChain ? left.right : left, operator]];
}

/** Returns the initial value for each use of a `const`. */
function constantValues({ scopes }: SyntaxTree): Map<AnyNode, AnyNode> {
  const values = new Map<AnyNode, AnyNode>();
  for (const { identifier, resolved } of scopes.scopes.flatMap(({ references }) => references)) {
    const [definition] = resolved?.defs ?? [];
    if (definition?.type !== "Variable" || definition.parent.kind !== "const") continue;
    const { id, init } = definition.node;
    if (id.type === "Identifier" && init) values.set(identifier as AnyNode, init as AnyNode);
  }
  return values;
}
