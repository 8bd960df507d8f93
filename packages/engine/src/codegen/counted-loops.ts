/**
 * `for (let d = 0; d < x.length; d++) dot += x[d] * w[d];`, four rounds at a time. V8 asks in each round of a loop whether it is to stop, which takes as long as a
 * multiplication and an addition do; only the V8s of Node 22 and later do by themselves what is done here.
 *
 * Only loops whose number of rounds their bodies cannot change: they call nothing but `Math`, leave the loop nowhere, and assign to elements at `d` and to other names only.
 */

import type { AnyNode } from "../closure/syntax.js";
import { nodesOf } from "./param-pattern.js";
import { type Cut, replacing } from "./text-cut.js";
import { isIdentifier, isNamed } from "./vector-places.js";

const ROUNDS = 4;
/** Larger bodies take so long themselves that nothing is gained. */
const BODY_LENGTH_MAX = 200;

interface CountedLoop {
  readonly start: number;
  readonly end: number;
  readonly index: string;
  readonly first: AnyNode;
  readonly limit: AnyNode;
  readonly body: AnyNode;
}

/** What may stand in a body. */
const KNOWN_NODES = new Set([
  "ArrayExpression",
  "AssignmentExpression",
  "BinaryExpression",
  "BlockStatement",
  "ConditionalExpression",
  "EmptyStatement",
  "ExpressionStatement",
  "Identifier",
  "IfStatement",
  "Literal",
  "LogicalExpression",
  "MemberExpression",
  "UnaryExpression",
  "UpdateExpression",
  "VariableDeclaration",
  "VariableDeclarator",
]);

/** The same text with the counted loops below `root` unrolled, where the whole of one is asked for. */
export function unrolled(root: AnyNode, cut: Cut): Cut {
  const loops = [...nodesOf(root)].map(countedLoop).filter((loop) => loop !== undefined);
  if (loops.length === 0) return cut;
  loops.sort((a, b) => a.start - b.start);
  return replacing(cut, loops, (loop) => textOf(loop, cut));
}

/** The lines of such a loop that the compiler writes itself: `round` for each `index` below `length`. `end` is a name for that. */
export function countedLines(index: string, end: string, length: string, round: string): readonly string[] {
  const start = `let ${index} = 0; const ${end} = ${length};`;
  const rest = `for (; ${index} < ${end}; ${index}++) { ${round} }`;
  if (round.length > BODY_LENGTH_MAX) return [start, rest];
  const rounds = new Array<string>(ROUNDS).fill(`  { ${round} } ${index}++;`);
  return [start, `while (${index} + ${ROUNDS - 1} < ${end}) {`, ...rounds, "}", rest];
}

function textOf({ index, first, limit, body }: CountedLoop, cut: Cut): string {
  const [from, end, statement] = [first, limit, body].map(({ start, end }) => cut(start, end)) as [
    string,
    string,
    string,
  ];
  const round = /[;}]$/.test(statement) ? statement : `${statement};`;
  const rounds = new Array<string>(ROUNDS).fill(round).join(` ${index}++; `);
  return `{ let ${index} = ${from}; for (; ${index} + ${ROUNDS - 1} < ${end}; ${index}++) { ${rounds} } for (; ${index} < ${end}; ${index}++) ${round} }`;
}

function countedLoop(node: AnyNode): CountedLoop | undefined {
  if (node.type !== "ForStatement") return undefined;
  const { init, test, update, body } = node as unknown as Record<"init" | "test" | "update" | "body", AnyNode | null>;
  const [counter, ...others] = (init?.["declarations"] ?? []) as readonly AnyNode[];
  const [id, first] = [counter?.["id"], counter?.["init"] as AnyNode | null | undefined];
  if (init?.["kind"] !== "let" || others.length > 0 || !isIdentifier(id) || !isCount(first)) return undefined;
  const isIndex = isNamed(id.name);
  if (update?.type !== "UpdateExpression" || update["operator"] !== "++") return undefined;
  if (test?.type !== "BinaryExpression" || test["operator"] !== "<" || !isIndex(test["left"] as AnyNode))
    return undefined;
  const limit = test["right"] as AnyNode;
  if (body === null || body.end - body.start > BODY_LENGTH_MAX) return undefined;
  const counted = limitName(limit);
  if (counted === undefined || counted === id.name || !isIndex(update["argument"] as AnyNode)) return undefined;
  const isFixed = (name: string) => name === id.name || name === counted;
  if (![...nodesOf(body)].every((part) => isPlain(part, isIndex, isFixed))) return undefined;
  return { start: node.start, end: node.end, index: id.name, first: first as AnyNode, limit, body };
}

/** The variable that says how many rounds there are: `n`, or the first of `row.x.length`; "" for a number. */
function limitName(limit: AnyNode): string | undefined {
  if (isCount(limit)) return "";
  if (limit.type === "MemberExpression" && !isNamed("length")(limit["property"] as AnyNode)) return undefined;
  let at = limit;
  while (at.type === "MemberExpression" && at["computed"] !== true) at = at["object"] as AnyNode;
  return isIdentifier(at) ? at.name : undefined;
}

function isCount(node: AnyNode | null | undefined): boolean {
  return node?.type === "Literal" && Number.isInteger(node["value"]);
}

function isPlain(node: AnyNode, isIndex: (node: AnyNode) => boolean, isFixed: (name: string) => boolean): boolean {
  switch (node.type) {
    case "CallExpression": {
      const callee = node["callee"] as AnyNode;
      return callee.type === "MemberExpression" && isNamed("Math")(callee["object"] as AnyNode);
    }
    case "AssignmentExpression":
      return isFree(node["left"] as AnyNode, isIndex, isFixed);
    case "UpdateExpression":
      return isFree(node["argument"] as AnyNode, isIndex, isFixed);
    case "VariableDeclarator":
      return isIdentifier(node["id"]) && !isFixed(node["id"].name);
    case "UnaryExpression":
      return node["operator"] !== "delete";
    default:
      return KNOWN_NODES.has(node.type);
  }
}

/** Assigned to without a change of the number of rounds: another name, or an element that is there. */
function isFree(target: AnyNode, isIndex: (node: AnyNode) => boolean, isFixed: (name: string) => boolean): boolean {
  if (isIdentifier(target)) return !isFixed(target.name);
  return target.type === "MemberExpression" && target["computed"] === true && isIndex(target["property"] as AnyNode);
}
