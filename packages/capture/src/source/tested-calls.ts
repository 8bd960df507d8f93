/** Finds the calls whose results a script tests with `&&`, `||`, `??`, `!` or `?:`, at once or through a `const`, and the filters of a `&&`. */

import { readFileSync } from "node:fs";
import { calleeOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, MemberExpression } from "acorn";
import { SourceCode } from "./source-code.js";
import { type SyntaxTree, unwrapped } from "./syntax-tree.js";

export interface TestedCall {
  /** The name of the function or the method. */
  readonly name: string;
  readonly operator: string;
  /** Set for a call of `where` or `filter` whose argument the operator has made. */
  readonly isOfArgument?: true;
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
  for (const callee of text.includes("&&") ? filtersOfConjunctions(tree) : [])
    offsetToCall.set(callee.property.start, { name: nameOf(callee), operator: "&&", isOfArgument: true });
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

/** Finds the calls of `where` and `filter` with `a && b`, or with a variable that was assigned `x = x && y` where `y` lacks `x`. */
function filtersOfConjunctions(tree: SyntaxTree): MemberExpression[] {
  const nodes = [...nodesOf(tree.root)];
  const narrowed = new Set<object>(
    nodes.flatMap((node) => (node.type === "AssignmentExpression" && losesTarget(node) ? node.left : [])),
  );
  const references = narrowed.size === 0 ? [] : tree.scopes.scopes.flatMap((scope) => scope.references);
  const variables = references.filter(({ identifier }) => narrowed.has(identifier)).map(({ resolved }) => resolved);
  const uses = new Set<object>(
    variables.flatMap((variable) => variable?.references.map(({ identifier }) => identifier) ?? []),
  );
  return nodes.flatMap((node) => {
    if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression" || !node.arguments[0]) return [];
    const argument = unwrapped(node.arguments[0]);
    const isJoined = uses.has(argument) || losesOperand(argument);
    return isJoined && ["where", "filter"].includes(nameOf(node.callee)) ? node.callee : [];
  });
}

/** In `min && col("a").gt(min)`, the variable only guards the operand that uses it. */
function losesOperand(argument: AnyNode): boolean {
  const earlier = operandsOf(argument);
  const names = new Set([...nodesOf(earlier.pop() as AnyNode)].map((node) => node.type === "Identifier" && node.name));
  return earlier.some((operand) => operand.type !== "Identifier" || !names.has(operand.name));
}

function losesTarget({ left, operator, right }: AnyNode & { type: "AssignmentExpression" }): boolean {
  const isTarget = (node: AnyNode) =>
    node.type === "Identifier" && left.type === "Identifier" && node.name === left.name;
  const loses = ([first, ...later]: AnyNode[]) =>
    first !== undefined &&
    isTarget(first) &&
    later.length > 0 &&
    !later.some((node) => [...nodesOf(node)].some(isTarget));
  if (operator === "&&=") return loses([left, right]);
  const values = right.type === "ConditionalExpression" ? [right.consequent, right.alternate] : [right];
  return values.map(operandsOf).some(loses);
}

/** Returns the operands of a chain of `&&`, or any other expression itself. */
function operandsOf(given: AnyNode): AnyNode[] {
  const node = unwrapped(given);
  return node.type === "LogicalExpression" && node.operator === "&&" ? [...operandsOf(node.left), node.right] : [node];
}
