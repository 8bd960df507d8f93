/** A function's body as text that is cut at its exits, and what it gives there. */

import { type AnyNode, childrenOf, type FunctionNode, type IdentifierNode, isFunctionNode } from "../closure/syntax.js";
import { yieldOf } from "./movable-code.js";
import type { Cut } from "./text-cut.js";
import { joined, typeOf, type ValueType } from "./value-type.js";
import { type VectorLoop, vectorLoop } from "./vector-loop.js";

type NameType = (name: string) => ValueType | undefined;

/** What a body gives: one value, or the elements of an array literal or the properties of an object literal that stands at every exit. */
export type Result =
  /** Its text at each exit. */
  | {
      readonly kind: "value";
      readonly texts: readonly string[];
      readonly isLiteral: boolean;
      /** The one name that it is at every exit. */
      readonly name: string | undefined;
      /** The place that a new vector lies in, if it is one at every exit. */
      readonly scratch: number | undefined;
      /** At exits that give `x.map(arrow)` into that place: the same as a loop. */
      readonly loops: readonly (VectorLoop | undefined)[];
      /** The places of vectors that lie in it, where it is an object literal. */
      readonly holds: readonly number[];
      /** What is known of its value, if that is known of names. */
      typeOf(nameType: NameType): ValueType | undefined;
    }
  | { readonly kind: "tuple"; readonly items: readonly Result[] }
  /** `whole`: the same as one value. */
  | {
      readonly kind: "object";
      readonly names: readonly string[];
      readonly items: readonly Result[];
      readonly whole: Result;
    };

export interface BodyText {
  readonly result: Result;
  /** The text around the exits: exit `i` stands between pieces `i` and `i + 1`. Lines are indented as the user had them. */
  readonly pieces: readonly string[];
  /** Nothing follows the last exit. */
  readonly endsAtExit: boolean;
  /** Of a generator's exits, which yield, those that leave it instead: a `return`. They give nothing. */
  readonly leaves?: ReadonlySet<number>;
}

/** A `return`, or the end of the body (`at` is where); `undefined` when it gives nothing. */
interface Exit {
  readonly start: number;
  readonly end: number;
  readonly argument: AnyNode | undefined;
}

/** What a body gives: at each exit, the expression that it returns. */
export function exitValues(node: FunctionNode): readonly (AnyNode | undefined)[] {
  const only = returned(node);
  return only === undefined ? exitsOf(node.body).map(({ argument }) => argument) : [only];
}

/**
 * Names that the body gives as they are, and where they stand: itself or in an array literal, the same name there at every exit. Who has what such a name stands
 * for needs no variable for it.
 */
export function givenNames(node: FunctionNode): ReadonlyMap<string, readonly AnyNode[]> {
  const found = new Map<string, readonly AnyNode[]>();
  const pending: (readonly (AnyNode | undefined)[])[] = [exitValues(node)];
  for (let nodes = pending.pop(); nodes !== undefined; nodes = pending.pop()) {
    const items = itemsOfAll(nodes);
    const name = nodes[0]?.type === "Identifier" ? (nodes[0] as IdentifierNode).name : undefined;
    if (items !== undefined) pending.push(...items);
    else if (
      name !== undefined &&
      nodes.every((each) => each?.type === "Identifier" && (each as IdentifierNode).name === name)
    )
      found.set(name, [...(found.get(name) ?? []), ...(nodes as readonly AnyNode[])]);
  }
  return found;
}

/** `exitToScratch`: which place what an exit gives lies in. */
export function bodyText(node: FunctionNode, cut: Cut, exitToScratch: ReadonlyMap<AnyNode, number>): BodyText {
  const only = returned(node);
  if (only !== undefined) return { result: resultOf([only], cut, exitToScratch), pieces: ["", ""], endsAtExit: true };
  const { body } = node;
  const inside = { start: body.start + 1, end: body.end - 1 };
  const last = (body["body"] as readonly AnyNode[]).at(-1);
  const exits = exitsOf(body);
  const endsAtExit = last?.type === "ReturnStatement" || exits.at(-1)?.start === inside.end;
  let at = inside.start;
  const pieces = exits.map(({ start, end }) => {
    const piece = cut(at, start);
    at = end;
    // Before the body's brace a statement needs no semicolon, and compilers leave it out.
    return start === inside.end && !/(?:^|[;\n])\s*$/.test(piece) ? `${piece};` : piece;
  });
  // Nothing runs after a last statement that returns.
  pieces.push(last?.type === "ReturnStatement" ? "" : cut(at, inside.end));
  return {
    result: resultOf(
      exits.map(({ argument }) => argument),
      cut,
      exitToScratch,
    ),
    pieces,
    endsAtExit,
  };
}

/** The same of a generator that gives values only by `yield x;`: these are its exits. Undefined where it returns a value. */
export function yieldText(node: FunctionNode, cut: Cut): BodyText | undefined {
  const exits: (Exit & { readonly leaves: boolean })[] = [];
  const pending = [node.body];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const yielded = yieldOf(next);
    const { start, end } = next;
    if (next.type === "ReturnStatement") {
      if (next["argument"] !== null) return undefined;
      exits.push({ start, end, argument: undefined, leaves: true });
    } else if (yielded !== undefined) {
      exits.push({ start, end, argument: (yielded["argument"] as AnyNode | null) ?? undefined, leaves: false });
    } else if (!isFunctionNode(next)) pending.push(...childrenOf(next));
  }
  exits.sort((a, b) => a.start - b.start);
  const given = exits.filter(({ leaves }) => !leaves).map(({ argument }) => argument);
  if (given.length === 0 || holdFunction(given)) return undefined;
  const places = [node.body.start + 1, ...exits.flatMap(({ start, end }) => [start, end]), node.body.end - 1];
  return {
    result: resultOf(given, cut, new Map()),
    pieces: Array.from({ length: exits.length + 1 }, (_, at) =>
      cut(places[at * 2] as number, places[at * 2 + 1] as number),
    ),
    endsAtExit: false,
    leaves: new Set(exits.flatMap(({ leaves }, at) => (leaves ? [at] : []))),
  };
}

/** The returns of the function itself, in the order of the text; then the body's end, where it may be reached. */
function exitsOf(body: AnyNode): Exit[] {
  const exits: Exit[] = [];
  const pending = [body];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (node.type === "ReturnStatement") {
      const argument = (node["argument"] as AnyNode | null) ?? undefined;
      exits.push({ start: node.start, end: node.end, argument });
    } else if (!isFunctionNode(node)) pending.push(...childrenOf(node));
  }
  exits.sort((a, b) => a.start - b.start);
  const statements = body["body"] as readonly AnyNode[];
  if (exits.length === 0 || !statements.some(isLeft))
    exits.push({ start: body.end - 1, end: body.end - 1, argument: undefined });
  return exits;
}

/** A function that is given would take its name from the variable that it is put into. */
export function givesFunction(node: FunctionNode): boolean {
  return holdFunction(node.expression ? [node.body] : exitsOf(node.body).map(({ argument }) => argument));
}

function holdFunction(given: readonly (AnyNode | undefined)[]): boolean {
  const pending = [...given];
  for (let value = pending.pop(); value !== undefined || pending.length > 0; value = pending.pop()) {
    if (value?.type === "ArrowFunctionExpression") return true;
    pending.push(...(elementsOfLiteral(value) ?? []));
  }
  return false;
}

/** Surely never reaches what follows. */
function isLeft(statement: AnyNode | null | undefined): boolean {
  if (statement === null || statement === undefined) return false;
  switch (statement.type) {
    case "ReturnStatement":
    case "ThrowStatement":
      return true;
    case "BlockStatement":
      return (statement["body"] as readonly AnyNode[]).some(isLeft);
    case "IfStatement":
      return isLeft(statement["consequent"] as AnyNode) && isLeft(statement["alternate"] as AnyNode | null);
    default:
      return false;
  }
}

function resultOf(
  nodes: readonly (AnyNode | undefined)[],
  cut: Cut,
  exitToScratch: ReadonlyMap<AnyNode, number>,
): Result {
  const elements = itemsOfAll(nodes);
  if (elements !== undefined)
    return { kind: "tuple", items: elements.map((each) => resultOf(each, cut, exitToScratch)) };
  const whole = valueOf(nodes, cut, exitToScratch);
  const objects = nodes.map(valuesOfLiteral);
  const names = namesOfAll(objects);
  if (names === undefined) return whole;
  const items = names.map((name) =>
    resultOf(
      objects.map((object) => object?.[name]),
      cut,
      exitToScratch,
    ),
  );
  return { kind: "object", names, items, whole };
}

/** Where an array literal of the same length stands at every exit: its elements, each at every exit. */
function itemsOfAll(
  nodes: readonly (AnyNode | undefined)[],
): readonly (readonly (AnyNode | undefined)[])[] | undefined {
  const lists = nodes.map(elementsOfLiteral);
  const [first] = lists;
  if (first === undefined || !lists.every((list) => list?.length === first.length)) return undefined;
  return first.map((_, index) => lists.map((list) => list?.[index]));
}

/** More properties than these stay in their object: each is a variable that the loop's error handler knows. */
const OBJECT_NAMES_MAX = 16;

/** The names that all objects have, in one order; undefined where they differ, and where such an object is not to be taken apart. */
function namesOfAll(
  objects: readonly (Readonly<Record<string, AnyNode>> | undefined)[],
): readonly string[] | undefined {
  const names = Object.keys(objects[0] ?? {});
  if (names.length === 0 || names.length > OBJECT_NAMES_MAX) return undefined;
  // It might be a promise of its own; and functions take their names from their properties.
  if (names.includes("then") || objects.some((object) => Object.values(object ?? {}).some(isFunctionNode)))
    return undefined;
  return objects.every((object) => Object.keys(object ?? {}).join() === names.join()) ? names : undefined;
}

/** As `FieldEdits` names them. */
const FIELD_NAME = /^\$f\d+$/;

function valueOf(
  nodes: readonly (AnyNode | undefined)[],
  cut: Cut,
  exitToScratch: ReadonlyMap<AnyNode, number>,
): Result & { kind: "value" } {
  const texts = nodes.map((node) => (node === undefined ? "undefined" : cut(node.start, node.end)));
  const isSame = texts.every((text) => text === texts[0]);
  const names = nodes.map((node, exit) => {
    if (node?.type === "Identifier") return (node as IdentifierNode).name;
    // A field that has become a name: `row.price`.
    return FIELD_NAME.test(texts[exit] as string) ? texts[exit] : undefined;
  });
  return {
    kind: "value",
    texts,
    isLiteral: isSame && nodes.every(isLiteral),
    name: isSame ? names[0] : undefined,
    // Exits are put into one scratch together or not at all.
    scratch: nodes[0] === undefined ? undefined : exitToScratch.get(nodes[0]),
    loops: nodes.map((node) => (node !== undefined && exitToScratch.has(node) ? vectorLoop(node, cut) : undefined)),
    holds: [...new Set(nodes.flatMap((node) => heldIn(node, exitToScratch)))],
    typeOf: (nameType) => nodes.map((node) => typeOf(node, nameType)).reduce(joined),
  };
}

/** The places of vectors that are the values of an object literal's properties. */
function heldIn(node: AnyNode | undefined, exitToScratch: ReadonlyMap<AnyNode, number>): readonly number[] {
  const values = Object.values(valuesOfLiteral(node) ?? {});
  return values.map((value) => exitToScratch.get(value)).filter((scratch) => scratch !== undefined);
}

/** Of an object literal that has nothing but plain names, each once. */
export function valuesOfLiteral(node: AnyNode | undefined): Readonly<Record<string, AnyNode>> | undefined {
  if (node?.type !== "ObjectExpression") return undefined;
  const values: Record<string, AnyNode> = {};
  for (const property of node["properties"] as readonly AnyNode[]) {
    const key = property["key"] as AnyNode | undefined;
    if (property.type !== "Property" || property["kind"] !== "init" || property["computed"] === true) return undefined;
    if (key?.type !== "Identifier") return undefined;
    const { name } = key as IdentifierNode;
    if (name === "__proto__" || name in values) return undefined;
    values[name] = property["value"] as AnyNode;
  }
  return values;
}

/** Of an array literal that is neither empty nor spread nor has holes. */
export function elementsOfLiteral(node: AnyNode | undefined): readonly AnyNode[] | undefined {
  if (node?.type !== "ArrayExpression") return undefined;
  const elements = node["elements"] as readonly (AnyNode | null)[];
  const isWhole = elements.length > 0 && elements.every((each) => each !== null && each.type !== "SpreadElement");
  return isWhole ? (elements as readonly AnyNode[]) : undefined;
}

function isLiteral(node: AnyNode | undefined): boolean {
  if (node === undefined) return true;
  const value = node["value"];
  return node.type === "Literal" && (typeof value === "number" || typeof value === "boolean" || value === null);
}

/** The expression that the body gives: its own, or that of its only statement. */
export function returned(node: FunctionNode): AnyNode | undefined {
  if (node.expression) return node.body;
  const statements = node.body["body"] as readonly AnyNode[];
  const only = statements.length === 1 ? statements[0] : undefined;
  return only?.type === "ReturnStatement" ? ((only["argument"] as AnyNode | null) ?? undefined) : undefined;
}
