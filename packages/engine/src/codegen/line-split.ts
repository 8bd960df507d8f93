/**
 * Functions that cut a line into fields, as functions of these fields:
 *
 *     (line) => { const [id, , price] = line.split(","); return { id: Number(id), price }; }
 *     ([id, , price], line) => { return { id: Number(id), price }; }
 *
 *     (line) => line.split(" ").map(Number)
 *     ($numbers) => $numbers(Number)
 *
 * What follows reads of the fields what it needs, and the others are never made.
 */

import { declarePattern } from "../closure/declared-names.js";
import { analyzeFunction } from "../closure/facts.js";
import type { ParsedFunction } from "../closure/parse-function.js";
import { type AnyNode, childrenOf, type FunctionNode, isFunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import { type InlineFunction, inlineText } from "./inline-function.js";
import { keptByText } from "./kept-by-text.js";
import { callOf } from "./line-functions.js";
import { nodesOf, sourceOf } from "./param-pattern.js";
import { relayIn } from "./relays.js";
import type { LineRef } from "./row-ref.js";
import { editedCut } from "./text-cut.js";
import { defaultsIn, isIdentifier } from "./vector-places.js";

export interface LineSplit {
  /** One ASCII character. */
  readonly separator: string;
  readonly inline: InlineFunction;
  /** What that takes. */
  readonly params: readonly Exclude<LineRef["part"], number>[];
}

/** Stand for the fields where the function has no name for them, and for a function that makes all of them numbers. */
const [FIELDS, NUMBERS] = ["$fields", "$numbers"];

/** Of these `map` gives the same as one by one: they look at their first argument only. */
const TO_NUMBER: ReadonlySet<string | undefined> = new Set(["Number", "parseFloat", "Number.parseFloat"]);

/** Undefined for all other functions. Kept by text. */
export const lineSplit = keptByText(analyze);

function analyze(text: string): LineSplit | undefined {
  if (!text.includes("split") || text.includes(FIELDS) || text.includes(NUMBERS)) return undefined;
  const { facts, parsed, free } = analyzeFunction(text);
  const [line] = facts.params;
  if (parsed === undefined || free === undefined || free.usesOwnName) return undefined;
  if ((facts.kind !== "arrow" && facts.kind !== "function") || facts.isAsync || facts.isGenerator) return undefined;
  if (facts.params.length !== 1 || line === undefined) return undefined;
  const uses = free.parameterUses.get(line) ?? [];
  if (uses.some(({ access }) => access !== "read")) return undefined;
  const { body, expression } = parsed.node as FunctionNode;
  const places = new Set(uses.map(({ start }) => start + parsed.base));
  const splits = [...nodesOf(body)].filter((node) => {
    const call = callOf(node, 1);
    // `line.trim().split(" ")` begins at the line, too.
    return call?.method === "split" && isIdentifier(call.object) && places.has(call.object.start);
  });
  const separator = splits.map(separatorOf).find((each) => each !== undefined);
  if (separator === undefined) return undefined;
  const own = splits.filter((node) => separatorOf(node) === separator);
  const numbers = [...nodesOf(body)].flatMap((node) => numbersOf(node, own, parsed) ?? []);
  const others = own.filter((split) => !numbers.some(({ start }) => start === split.start));
  const declared = declarationOf(body, others, line);
  const fields =
    declared === undefined ? others.map(({ start, end }) => ({ start, end, text: FIELDS })) : [declared.edit];
  const rest = editedCut(parsed, [...fields, ...numbers])(body.start, body.end);
  const partToName = new Map<LineSplit["params"][number], string>();
  if (others.length > 0) partToName.set("fields", declared === undefined ? FIELDS : sourceOf(parsed, declared.pattern));
  if (numbers.length > 0) partToName.set("numbers", NUMBERS);
  // Where nothing else is asked of the line, none is made.
  if (uses.length > own.length) partToName.set("line", line);
  const inline = inlineText(`(${[...partToName.values()].join(", ")}) => ${expression ? `(${rest})` : rest}`);
  return inline && { separator, inline, params: [...partToName.keys()] };
}

/** `line.split(" ").map(Number)` as `$numbers(Number)`; so `map((x) => Number(x))`. */
function numbersOf(node: AnyNode, splits: readonly AnyNode[], parsed: ParsedFunction): Edit | undefined {
  const call = callOf(node, 1);
  if (call?.method !== "map" || !splits.includes(call.object)) return undefined;
  const text = sourceOf(parsed, call.args[0] as AnyNode);
  const toNumber = TO_NUMBER.has(text) ? text : relayIn(text)?.helper.join(".");
  return TO_NUMBER.has(toNumber) ? { start: node.start, end: node.end, text: `${NUMBERS}(${toNumber})` } : undefined;
}

/** The character that a call of `split` cuts at; undefined for anything but one of ASCII. */
function separatorOf(call: AnyNode): string | undefined {
  const [separator] = call["arguments"] as readonly AnyNode[];
  const value = separator?.type === "Literal" ? separator["value"] : undefined;
  return typeof value === "string" && /^[\t -~]$/.test(value) ? value : undefined;
}

/**
 * `const [id, name] = line.split(",")`, the only one of these calls: what takes the fields, and the text without it. Its names must be bound nowhere else,
 * since they become the whole function's.
 */
function declarationOf(body: AnyNode, splits: readonly AnyNode[], line: string) {
  const [split, ...others] = splits;
  if (others.length > 0) return undefined;
  for (const statement of statementsOf(body)) {
    const declarators = statement["declarations"] as readonly AnyNode[] | undefined;
    const at = declarators?.findIndex((each) => each["init"] === split) ?? -1;
    const declarator = declarators?.[at];
    if (declarators === undefined || declarator === undefined || statement["kind"] === "var") continue;
    const pattern = declarator["id"] as AnyNode;
    const names = new Set<string>();
    declarePattern(pattern, names);
    // What stands for a missing field may be made of variables of the body.
    if (defaultsIn(pattern).some(({ type }) => type !== "Literal")) return undefined;
    if (names.has(line) || otherNames(body, declarator).some((name) => names.has(name))) return undefined;
    const [before, after] = [declarators[at - 1], declarators[at + 1]];
    const cut = before === undefined && after === undefined ? statement : declarator;
    const edit: Edit = {
      start: before?.end ?? cut.start,
      end: before === undefined ? (after?.start ?? cut.end) : cut.end,
      text: "",
    };
    return { pattern, edit };
  }
  return undefined;
}

/** Statements in the blocks of a function, not of those within. */
function* statementsOf(root: AnyNode): Iterable<AnyNode> {
  const pending = [root];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (isFunctionNode(node)) continue;
    if (node.type === "BlockStatement") yield* node["body"] as readonly AnyNode[];
    pending.push(...childrenOf(node));
  }
}

/** Names that the function binds besides. */
function otherNames(body: AnyNode, besides: AnyNode): readonly string[] {
  const names = new Set<string>();
  for (const node of nodesOf(body)) {
    if (node.type === "VariableDeclarator" && node !== besides) declarePattern(node["id"] as AnyNode, names);
    if (isFunctionNode(node)) for (const param of node.params) declarePattern(param, names);
  }
  return [...names];
}
