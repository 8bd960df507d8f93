/**
 * What a function of whole partitions reads of each row: where it goes through its rows by `for...of`, or by the methods of arrays (`[...rows].filter((row) =>
 * row.isOpen).map((row) => row.id)`), and does nothing else with them.
 */

import { declarePattern } from "../closure/declared-names.js";
import { analyzeFunction } from "../closure/facts.js";
import { type AnyNode, childrenOf, type FunctionNode, type IdentifierNode, isFunctionNode } from "../closure/syntax.js";
import { helperReads } from "./helper-calls.js";
import { keptByText } from "./kept-by-text.js";
import { nodesOf, sourceOf } from "./param-pattern.js";
import { EVERYTHING, joinedUses, type ParamUses, paramUses, type Reads, readsOfUses } from "./param-reads.js";

/** What is read of the rows that the parameter `param` iterates over. */
export function partitionReads(f: Function, param: number): Reads {
  const { params, nameToUses } = rowUses(f) ?? {};
  const name = params?.[param];
  // Who does not look at the rows at all does not run through them either.
  return name === undefined || nameToUses?.get(name) === NOTHING ? undefined : listReads(f, name);
}

/** What is read of the rows in the list that the function's parameters, or patterns in their place, call `name`; `pair[1]` where it is an element of the parameter `pair`. */
export function listReads(f: Function, name: string): Reads {
  const uses = rowUses(f)?.nameToUses.get(name);
  return uses === undefined ? undefined : readsOfUses(uses, (call) => helperReads(f, call));
}

/** Whether the function reads no more than `length` of the list that it calls `name`. */
export function isOnlyCounted(f: Function, name: string): boolean {
  return rowUses(f)?.counted.has(name) === true;
}

interface ListUses {
  /** Those that are plain names. */
  readonly params: readonly (string | undefined)[];
  readonly nameToUses: ReadonlyMap<string, ParamUses>;
  /** Those of which only `length` is read. */
  readonly counted: ReadonlySet<string>;
}

const rowUses = keptByText(analyze);

function analyze(text: string): ListUses | undefined {
  const { facts, parsed, free } = analyzeFunction(text);
  if (parsed === undefined || free === undefined || facts.usesArguments || facts.usesEval) return undefined;
  if (facts.kind !== "arrow" && facts.kind !== "function") return undefined;
  const { body } = parsed.node as FunctionNode;
  const rows = new RowUses(body, (node) => sourceOf(parsed, node), !facts.freeNames.includes("Array"));
  const nameToUses = new Map<string, ParamUses>();
  const counted = new Set<string>();
  for (const [name, uses] of free.parameterUses) {
    const names = rows.namesAt(uses.map(({ start }) => start + parsed.base));
    const lists = new Map([[name, names], ...rows.elements(name, names)]);
    for (const [list, nodes] of lists) {
      nameToUses.set(list, nodes === undefined ? EVERYTHING : nodes.length === 0 ? NOTHING : rows.ofLists(nodes));
      if (nodes?.every((node) => rows.isLengthRead(node))) counted.add(list);
    }
  }
  return { params: facts.params, nameToUses, counted };
}

const NOTHING: ParamUses = { paths: [], lent: [] };

/** Methods that give a function each row, and give none back: at which place of its arguments the function has the row. */
const TAKING: Readonly<Record<string, number>> = { map: 0, flatMap: 0, forEach: 0, some: 0, every: 0, reduce: 1 };

/** What becomes of the rows, from the expression on that stands for all of them. */
class RowUses {
  readonly #parents = new Map<AnyNode, AnyNode>();
  readonly #textOf: (node: AnyNode) => string;
  readonly #hidesArray: boolean;
  readonly #declared = new Set<string>();

  constructor(body: AnyNode, textOf: (node: AnyNode) => string, hidesArray: boolean) {
    this.#textOf = textOf;
    this.#hidesArray = hidesArray;
    for (const node of nodesOf(body)) {
      for (const child of childrenOf(node)) this.#parents.set(child, node);
      if (node.type === "VariableDeclarator") declarePattern(node["id"] as AnyNode, this.#declared);
      if (isFunctionNode(node)) for (const param of node.params) declarePattern(param, this.#declared);
      if (node.type === "FunctionDeclaration") this.#declared.add((node["id"] as IdentifierNode).name);
    }
  }

  /** The names that stand at these places; undefined where one of them is something else. */
  namesAt(starts: readonly number[]): readonly AnyNode[] | undefined {
    const names = [...this.#parents.keys()].filter(
      ({ type, start }) => type === "Identifier" && starts.includes(start),
    );
    return names.length === starts.length ? names : undefined;
  }

  /** `pair[0]` and `pair[1]` by their text, where the names stand for pairs and nothing else is done with them. */
  elements(name: string, names: readonly AnyNode[] | undefined): readonly [string, readonly AnyNode[]][] {
    const members = names?.map((node) => this.#parents.get(node) as AnyNode) ?? [];
    const placeOf = (member: AnyNode) => (member["property"] as { value?: unknown } | undefined)?.value;
    const areElements = members.every(
      (member, index) =>
        member.type === "MemberExpression" &&
        member["object"] === names?.[index] &&
        (placeOf(member) === 0 || placeOf(member) === 1),
    );
    if (!areElements || members.length === 0) return [];
    return [0, 1].map((place) => [`${name}[${place}]`, members.filter((member) => placeOf(member) === place)]);
  }

  /** What becomes of the rows in lists that these expressions stand for. */
  ofLists(lists: readonly AnyNode[]): ParamUses {
    const uses = joinedUses(lists.map((list) => this.#ofRows(list)));
    // A helper is found by its name, which must be the function's own capture.
    return uses.lent.every(({ call }) => !this.#declared.has(call.helper[0])) ? uses : EVERYTHING;
  }

  /** Is `length` all that is asked of the list here? */
  isLengthRead(list: AnyNode): boolean {
    const member = this.#parents.get(list);
    if (member?.type !== "MemberExpression" || member["object"] !== list || member["computed"] === true) return false;
    return (member["property"] as IdentifierNode).name === "length";
  }

  #ofRows(rows: AnyNode): ParamUses {
    const parent = this.#parents.get(rows);
    if (parent === undefined) return EVERYTHING;
    const outer = this.#parents.get(parent);
    if (parent.type === "ForOfStatement" && parent["right"] === rows) return loopUses(parent, this.#textOf);
    if (parent.type === "SpreadElement" && outer?.type === "ArrayExpression" && childrenOf(outer).length === 1)
      return this.#ofRows(outer);
    if (parent.type === "CallExpression" && this.#isArrayFrom(parent["callee"] as AnyNode))
      return (parent["arguments"] as readonly AnyNode[]).length === 1 ? this.#ofRows(parent) : EVERYTHING;
    if (parent.type !== "MemberExpression" || parent["object"] !== rows || parent["computed"] === true)
      return EVERYTHING;
    const { name } = parent["property"] as IdentifierNode;
    if (outer?.type === "CallExpression" && outer["callee"] === parent) return this.#ofMethod(name, outer);
    return name === "length" ? NOTHING : EVERYTHING;
  }

  #ofMethod(name: string, call: AnyNode): ParamUses {
    const [f, ...others] = call["arguments"] as readonly AnyNode[];
    const at = name === "filter" ? 0 : Object.hasOwn(TAKING, name) ? TAKING[name] : undefined;
    // After the row come its number and all rows.
    if (at === undefined || f === undefined || !isFunctionNode(f) || f.params.length > at + 2) return EVERYTHING;
    // Without a first value `reduce` takes a row for it.
    if (others.length !== at || f.params.some(({ type }) => type === "RestElement")) return EVERYTHING;
    const uses = paramUses(this.#textOf(f));
    const own = uses === undefined ? EVERYTHING : (uses[Math.min(at, uses.length - 1)] ?? EVERYTHING);
    return name === "filter" ? joinedUses([own, this.#ofRows(call)]) : own;
  }

  #isArrayFrom(callee: AnyNode): boolean {
    const isArray = (callee["object"] as IdentifierNode | undefined)?.name === "Array" && !this.#hidesArray;
    return isArray && callee["computed"] !== true && (callee["property"] as IdentifierNode).name === "from";
  }
}

/** What the loop's body reads is what a function with this body would read of its parameter. */
export function loopUses(loop: AnyNode, textOf: (node: AnyNode) => string): ParamUses {
  const [declarator] = ((loop["left"] as AnyNode)["declarations"] ?? []) as readonly AnyNode[];
  if (declarator === undefined) return EVERYTHING;
  // The loop around it is for `break` and `continue`.
  const row = textOf(declarator["id"] as AnyNode);
  return paramUses(`function* (${row}) { for (;;) ${textOf(loop["body"] as AnyNode)} }`)?.[0] ?? EVERYTHING;
}
