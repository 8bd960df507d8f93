/**
 * A body that uses a name by its fields only, with each field under a name of its own: `p.x + p.at.y` becomes `$f0 + $f1`. How deep it reads
 * is for the caller to say: where `at` is one value, `$f1` is that, and the text reads `$f1.y`. What is compared with a text, `p.kind === "x"`, may
 * become `$f2`: whether it is this text; what is made a number, `Number(p.price)`, that number. What is given to a helper, `isGood(p)`, becomes a literal with what that reads: `isGood({ "x": $f0 })`.
 */

import type { NameUse } from "../closure/name-use.js";
import type { ParsedFunction } from "../closure/parse-function.js";
import { type AnyNode, type IdentifierNode, isFunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import type { ElementKey, Path } from "./column-reads.js";
import type { HelperCall, HelperCalls } from "./helper-calls.js";
import {
  type Answer,
  elementsOf,
  type Field,
  nodesOf,
  type Pattern,
  patternOf,
  type Question,
} from "./param-pattern.js";
import { literalOf } from "./reads-literal.js";

const TO_NUMBER = /^(?:Number|(?:Number\.)?parse(?:Float|Int))$/;

/** One use of a name by its fields. */
export type FieldUse =
  /** `row.a.b`: the expressions of one key, of two keys, and so on. Without a key: the name itself, which is compared with a text or given to a helper. */
  | {
      readonly kind: "member";
      readonly nodes: readonly AnyNode[];
      readonly path: Path;
      readonly asked?: Asked | undefined;
      readonly lent?: Lent | undefined;
    }
  /** `const { a, b: [c] } = row`, `const [k, v] = row` */
  | { readonly kind: "pattern"; readonly declarator: AnyNode; readonly fields: readonly Field[] };

/** `value === "text"`, `Number(value)` */
interface Asked {
  readonly node: AnyNode;
  readonly question: Question;
  readonly isNegated?: boolean;
  /** It stands in a function within the body. */
  readonly isInner?: boolean;
}

/** `helper(value)` */
export interface Lent {
  readonly node: AnyNode;
  readonly call: HelperCall;
}

/** What lies by itself below the value of a name. */
export interface Reach {
  /** Whether the element `key` of what lies at `path` can be had by itself. */
  opens(path: Path, key: ElementKey): boolean;
  /** The question as what lies at `path` answers it without being had as a value; undefined where it does not. */
  answers(path: Path, question: Question): Question | undefined;
  /** All that a helper reads of what it is given; undefined where that may be anything. */
  readsOf(call: HelperCall): readonly Path[] | undefined;
}

/** Undefined when the name is used in another way; `uses` are all its uses. */
export function fieldUses(
  body: AnyNode,
  name: string,
  uses: readonly NameUse[],
  parsed: ParsedFunction,
  calls: HelperCalls,
): readonly FieldUse[] | undefined {
  if (uses.length === 0) return undefined;
  if (uses.some((use) => use.memberCalled === true || use.memberWritten === true || use.access !== "read"))
    return undefined;
  const starts = new Set(uses.map(({ start }) => start + parsed.base));
  const isOne = (node: unknown) => isOf(node, name) && starts.has((node as AnyNode).start);
  const outer = new Map<unknown, AnyNode>();
  const called = new Set<unknown>();
  const asked = new Map<unknown, Asked>();
  const found: FieldUse[] = [];
  const nodes = [...nodesOf(body)].sort((a, b) => a.start - b.start);
  const inner = nodes.filter(isFunctionNode);
  for (const node of nodes) {
    if (node.type === "MemberExpression") outer.set(node["object"], node);
    called.add(node["callee"] ?? node["tag"]);
    for (const [value, question] of [...testsOf(node), ...numberOf(node, calls)])
      asked.set(value, {
        ...question,
        isInner: inner.some(({ start, end }) => start <= node.start && node.end <= end),
      });
  }
  for (const node of nodes) {
    if (isOne(node)) {
      const [own, lent] = [asked.get(node), lentTo(node, calls)];
      if (own !== undefined || lent !== undefined)
        found.push({ kind: "member", nodes: [], path: [], asked: own, lent });
    }
    const use = isOne(node["object"]) ? memberUse(node, outer, called, asked, calls) : patternUse(node, isOne, parsed);
    if (use !== undefined) found.push(use);
  }
  return found.length === uses.length ? found : undefined;
}

/** What `node` compares with a text. */
function testsOf(node: AnyNode): readonly (readonly [AnyNode, Asked])[] {
  if (node.type !== "BinaryExpression" || (node["operator"] !== "===" && node["operator"] !== "!==")) return [];
  const sides = [node["left"] as AnyNode, node["right"] as AnyNode] as const;
  return sides.flatMap((side, at) => {
    const value = sides[1 - at]?.["value"];
    if (sides[1 - at]?.type !== "Literal" || typeof value !== "string") return [];
    return [[side, { node, question: { is: value }, isNegated: node["operator"] === "!==" }] as const];
  });
}

/** What `node` makes a number: `Number(x)`, `parseInt(x, 10)`, `Number.parseFloat(x)`, `+x`. */
function numberOf(node: AnyNode, calls: HelperCalls): readonly (readonly [AnyNode, Asked])[] {
  if (node.type === "UnaryExpression" && node["operator"] === "+")
    return [[node["argument"] as AnyNode, { node, question: { numberBy: [] } }]];
  const [value, radix, ...others] = node.type === "CallExpression" ? (node["arguments"] as readonly AnyNode[]) : [];
  const name = value === undefined ? undefined : calls.get(value)?.helper.join(".");
  if (value === undefined || name === undefined || others.length > 0 || !TO_NUMBER.test(name)) return [];
  if (radix !== undefined && (radix["value"] !== 10 || !name.endsWith("parseInt"))) return [];
  return [[value, { node, question: { numberBy: radix === undefined ? [name] : [name, "10"] } }]];
}

function lentTo(node: AnyNode, calls: HelperCalls): Lent | undefined {
  const call = calls.get(node);
  return call === undefined ? undefined : { node, call };
}

function isOf(node: unknown, name: string): boolean {
  return (node as AnyNode | undefined)?.type === "Identifier" && (node as IdentifierNode).name === name;
}

function memberUse(
  first: AnyNode,
  outer: ReadonlyMap<unknown, AnyNode>,
  called: ReadonlySet<unknown>,
  asked: ReadonlyMap<unknown, Asked>,
  calls: HelperCalls,
): FieldUse | undefined {
  const nodes: AnyNode[] = [];
  const path: ElementKey[] = [];
  for (let node: AnyNode | undefined = first; node !== undefined && !called.has(node); node = outer.get(node)) {
    const key = node.type === "MemberExpression" ? memberKey(node) : undefined;
    if (key === undefined) break;
    nodes.push(node);
    path.push(key);
  }
  const last = nodes.at(-1);
  return last === undefined
    ? undefined
    : { kind: "member", nodes, path, asked: asked.get(last), lent: lentTo(last, calls) };
}

function patternUse(node: AnyNode, isOne: (node: unknown) => boolean, parsed: ParsedFunction): FieldUse | undefined {
  if (node.type !== "VariableDeclarator" || !isOne(node["init"])) return undefined;
  const pattern = patternOf(node["id"] as AnyNode, parsed);
  const fields = pattern === undefined ? undefined : elementsOf(pattern);
  if (fields === undefined || fields.length === 0 || !fields.every((field) => isWritable(field.pattern)))
    return undefined;
  return { kind: "pattern", declarator: node, fields };
}

/** Whether the pattern can stand in a declaration of its own. */
function isWritable(pattern: Pattern): boolean {
  return pattern.kind !== "default" && pattern.kind !== "fields" && pattern.kind !== "answers";
}

/** The fields under names of their own. One for a text, whatever the names that it opens. */
export class FieldEdits {
  /** Changes of the body's text, in the offsets of the tree. */
  readonly edits: Edit[] = [];
  /** Names of what stands in a helper's literal: it may keep that. */
  readonly given = new Set<string>();
  #count = 0;

  /** The pattern that binds the fields of a name; undefined where one of them cannot be had by itself. */
  open(uses: readonly FieldUse[], reach: Reach): Pattern | undefined {
    const reads = new Map<string, Read>();
    const nameOf = (path: Path, question?: Question) => {
      const key = JSON.stringify([path, question]);
      const known = reads.get(key) ?? { path, name: `$f${this.#count++}`, question };
      reads.set(key, known);
      return known.name;
    };
    const edits: Edit[] = [];
    for (const use of uses) {
      const edit =
        use.kind === "member"
          ? (this.#lentEdit(use, reach, nameOf) ?? memberEdit(use, reach, nameOf))
          : patternEdit(use, reach, nameOf);
      if (edit === undefined) return undefined;
      edits.push(edit);
    }
    const changeable = withReadsInside([...reads.values()]);
    if (changeable.size > 0)
      return this.open(uses, {
        ...reach,
        opens: (path, key) => !changeable.has(path.join()) && reach.opens(path, key),
      });
    // One inside another: a default value in a pattern.
    const all = [...this.edits, ...edits].sort((a, b) => a.start - b.start);
    if (all.some((edit, index) => edit.end > (all[index + 1]?.start ?? edit.end))) return undefined;
    const own = [...reads.values()].filter(({ path }) => path.length === 0);
    if (own.length > 0 && own.length < reads.size) return undefined;
    this.edits.push(...edits);
    return own.length > 0
      ? { kind: "answers", answers: own.map(answerOf) }
      : { kind: "fields", fields: fieldTree([...reads.values()]) };
  }

  /** A literal for a helper, where it reads no more and all of that can be had. */
  #lentEdit({ path, lent }: FieldUse & { kind: "member" }, reach: Reach, nameOf: NameOf): Edit | undefined {
    const reads = lent === undefined ? undefined : reach.readsOf(lent.call);
    if (lent === undefined || reads === undefined || !path.every((key, at) => reach.opens(path.slice(0, at), key)))
      return undefined;
    const names: string[] = [];
    const text = literalOf(reads, path, reach.opens, (at) => {
      names.push(nameOf(at));
      return names.at(-1) as string;
    });
    if (text === undefined) return undefined;
    for (const name of names) this.given.add(name);
    return { start: lent.node.start, end: lent.node.end, text };
  }
}

/** What a name of its own stands for: what lies at `path`, or the answer to a question about it. */
interface Read {
  readonly path: Path;
  readonly name: string;
  readonly question: Question | undefined;
}

type NameOf = (path: Path, question?: Question) => string;

/** What is had as a value and read inside too: `const pair = row.pair; pair[0]++; return row.pair[0]` must read the value. */
function withReadsInside(reads: readonly Read[]): ReadonlySet<string> {
  const hasInside = (path: Path) =>
    reads.some(
      (other) => other.path.length > path.length && path.every((key, at) => String(key) === String(other.path[at])),
    );
  return new Set(reads.flatMap(({ path }) => (path.length > 0 && hasInside(path) ? [path.join()] : [])));
}

function answerOf({ name, question }: Read): Answer {
  return { name, question: question as Question };
}

function memberEdit(
  { nodes, path, asked }: FieldUse & { kind: "member" },
  reach: Reach,
  nameOf: NameOf,
): Edit | undefined {
  let depth = 0;
  while (depth < path.length && reach.opens(path.slice(0, depth), path[depth] as ElementKey)) depth++;
  const question = asked && depth === path.length ? reach.answers(path, asked.question) : undefined;
  const lateBy = question !== undefined && "isLate" in question ? question.numberBy : undefined;
  // An inner function may be called when the batch is gone.
  if (asked !== undefined && question !== undefined && !(lateBy && asked.isInner)) {
    const name = nameOf(path, question);
    const text = lateBy
      ? `${name}.at(${[`${name}at`, ...lateBy].join(", ")})`
      : `${asked.isNegated === true ? "!" : ""}${name}`;
    return { start: asked.node.start, end: asked.node.end, text };
  }
  const node = nodes[depth - 1];
  return node === undefined ? undefined : { start: node.start, end: node.end, text: nameOf(path.slice(0, depth)) };
}

function patternEdit(
  { declarator, fields }: FieldUse & { kind: "pattern" },
  reach: Reach,
  nameOf: NameOf,
): Edit | undefined {
  const parts: string[] = [];
  const visit = (inside: readonly Field[], path: Path): boolean => {
    if (!inside.every(({ key }) => reach.opens(path, key))) return false;
    for (const { key, pattern } of inside) {
      const at = [...path, key];
      const inner = elementsOf(pattern);
      const isOpen = inner !== undefined && inner.length > 0 && inner.every((field) => isWritable(field.pattern));
      if (isOpen && visit(inner, at)) continue;
      parts.push(`${patternText(pattern)} = ${nameOf(at)}`);
    }
    return true;
  };
  if (!visit(fields, [])) return undefined;
  return { start: declarator.start, end: declarator.end, text: parts.join(", ") };
}

function patternText(pattern: Pattern): string {
  return pattern.kind === "name" ? pattern.name : (pattern as { readonly text: string }).text;
}

/** Paths as patterns within patterns. */
function fieldTree(reads: readonly Read[]): readonly Field[] {
  const fields: Field[] = [];
  const deeper = new Map<ElementKey, Read[]>();
  for (const read of reads) {
    const [key, ...rest] = read.path as [ElementKey, ...ElementKey[]];
    if (rest.length === 0) {
      const { name } = read;
      fields.push({
        key,
        pattern: read.question === undefined ? { kind: "name", name } : { kind: "answers", answers: [answerOf(read)] },
      });
      continue;
    }
    const known = deeper.get(key);
    const inner = { ...read, path: rest };
    if (known === undefined) deeper.set(key, [inner]);
    else known.push(inner);
  }
  for (const [key, inner] of deeper) fields.push({ key, pattern: { kind: "fields", fields: fieldTree(inner) } });
  return fields;
}

function memberKey(node: AnyNode): ElementKey | undefined {
  const property = node["property"] as AnyNode;
  if (node["computed"] !== true) return property.type === "Identifier" ? (property as IdentifierNode).name : undefined;
  const value = property["value"];
  if (property.type !== "Literal") return undefined;
  return typeof value === "string" || (Number.isSafeInteger(value) && (value as number) >= 0)
    ? (value as ElementKey)
    : undefined;
}
