/**
 * Turns a class's source into a factory. A class cannot simply be evaluated again: its `extends` clause may be a call
 * that creates a new parent, its computed names and static initializers must not run twice, and private fields cannot
 * be set from outside. The parent and computed names therefore become parameters, and static initializers are removed
 * (their current values are assigned afterwards). A class with private fields also gets a static block that exposes a
 * setter and a getter, and a constructor that returns immediately while instances are being deserialized.
 */

import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import { keyOf } from "@volley/engine/analysis/member-names.js";
import type { ClassNode } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, ClassBody } from "acorn";
import { unhashed } from "../source/unhashed-code.js";
import type { FactoryRequest, FactorySource } from "./factory-source.js";
import { assemble, commonEdits, PLACEHOLDER } from "./factory-source.js";
import type { Edit } from "./source-edits.js";
import { applyEdits, blankOf } from "./source-edits.js";

/** A class member as written in the source. Offsets are relative to the class's source. */
export interface ClassMember {
  readonly kind: "method" | "get" | "set" | "constructor" | "field" | "staticBlock";
  readonly isStatic: boolean;
  readonly isPrivate: boolean;
  /** The member's name, including the `#` of a private one. Undefined if it is computed. */
  readonly name: string | undefined;
  /** The span of the computed name's expression. */
  readonly computed: { readonly start: number; readonly end: number } | undefined;
  readonly start: number;
  readonly end: number;
  /** The result of `toString()` on the member's function. */
  readonly functionSource: string;
  readonly node: ClassBody["body"][number];
}

export interface ClassOutline {
  readonly hasHeritage: boolean;
  readonly members: readonly ClassMember[];
  /** Private instance fields, in initialization order. */
  readonly privateFields: readonly string[];
  readonly staticPrivateFields: readonly string[];
  /** Whether instances have private members (fields, methods or accessors). */
  readonly hasPrivateMembers: boolean;
}

const outlines = new WeakMap<FunctionAnalysis, ClassOutline>();

export function classOutline(analysis: FunctionAnalysis, text: string): ClassOutline {
  const known = outlines.get(analysis);
  if (known !== undefined) return known;
  const parsed = analysis.parsed as NonNullable<FunctionAnalysis["parsed"]>;
  const node = parsed.node as ClassNode;
  const members = node.body.body.map((member) => memberOf(member, parsed.base, text));
  const fields = members.filter((member) => member.kind === "field" && member.isPrivate);
  const outline: ClassOutline = {
    hasHeritage: node.superClass !== null,
    members,
    privateFields: fields.filter((field) => !field.isStatic).map((field) => field.name as string),
    staticPrivateFields: fields.filter((field) => field.isStatic).map((field) => field.name as string),
    hasPrivateMembers: members.some((member) => member.isPrivate && !member.isStatic),
  };
  outlines.set(analysis, outline);
  return outline;
}

function memberOf(member: ClassMember["node"], base: number, text: string): ClassMember {
  const start = member.start - base;
  const end = member.end - base;
  if (member.type === "StaticBlock") {
    return {
      kind: "staticBlock",
      isStatic: true,
      isPrivate: false,
      name: undefined,
      computed: undefined,
      start,
      end,
      functionSource: "",
      node: member,
    };
  }
  const { key, computed: isComputed, static: isStatic } = member;
  const isPrivate = key.type === "PrivateIdentifier";
  const kind = member.type === "MethodDefinition" ? member.kind : "field";
  const name = isComputed ? undefined : String(keyOf(member) ?? (key.type === "Literal" && key.value));
  return {
    kind,
    isStatic,
    isPrivate,
    name,
    computed: isComputed ? { start: key.start - base, end: key.end - base } : undefined,
    start,
    end,
    functionSource: kind === "field" ? "" : text.slice(isStatic ? afterStatic(text, start) : start, end),
    node: member,
  };
}

/** Returns the offset after `static` and any whitespace or comments that follow it. */
function afterStatic(text: string, start: number): number {
  const found = /^static(?:\s|\/\*[\s\S]*?\*\/|\/\/[^\n]*\n)*/.exec(text.slice(start));
  return start + (found?.[0].length ?? 0);
}

export interface ClassRequest
  extends Pick<FactoryRequest, "analysis" | "text" | "name" | "early" | "late" | "selfNames" | "cells"> {
  readonly outline: ClassOutline;
  /** Maps each member with a computed name to the parameter that supplies the name. */
  readonly computedKeys: ReadonlyMap<ClassMember, string>;
  /** The sources of factories that must be placed inside the class to access its private names. */
  readonly nested: readonly string[];
}

export function classFactory(request: ClassRequest): FactorySource {
  const { analysis, outline, text } = request;
  const parsed = analysis.parsed as NonNullable<FunctionAnalysis["parsed"]>;
  const node = parsed.node as ClassNode;
  const edits = [...commonEdits(analysis, request.cells)];
  if (node.superClass !== null) {
    const { start, end } = heritageSpan(node, parsed.base, text);
    // `extends(a,B)`: instrumented code has no space there.
    edits.push({ start, end, text: /\s/.test(text.charAt(start - 1)) ? PLACEHOLDER.parent : ` ${PLACEHOLDER.parent}` });
  }
  for (const member of outline.members) edits.push(...memberEdits(member, request));
  if (outline.hasPrivateMembers) edits.push(...constructorEdits(node, parsed.base, outline));
  const closing = text.length - 1;
  const nested = request.nested.length === 0 ? "" : `;static{$volleyNested=[${request.nested.join(",")}];}`;
  const blocks = setters(outline) + nested;
  if (blocks !== "") edits.push({ start: closing, end: closing, text: blocks });
  const body = applyEdits(text, edits);
  const [open, close] = node.id === null ? anonymousClassWrapper(request.name) : ["(", ")"];
  const image = `{quiet:$volleyQuiet,setPrivate:$volleySet,getPrivate:$volleyGet,setStaticPrivate:$volleySetStatic,${unhashed("getStaticPrivate:$volleyGetStatic,")}nested:$volleyNested,setLate:$volleyLate,stamps:${outline.hasPrivateMembers},privateNames:${JSON.stringify(outline.privateFields)},made:`;
  return assembleClass(request, { before: open, body, after: close }, image);
}

/**
 * Returns a wrapper that gives an anonymous class its `name`. For an empty name, the comma operator prevents name
 * inference from the variable.
 */
function anonymousClassWrapper(name: string): readonly [string, string] {
  const key = `[${JSON.stringify(name)}]`;
  return name === "" ? ["(0,", ")"] : [`({${key}:`, `})${key}`];
}

function assembleClass(
  request: ClassRequest,
  own: { readonly before: string; readonly body: string; readonly after: string },
  image: string,
): FactorySource {
  const late = request.late.map((name, index) => `${name}=$v[${index}];`).join("");
  const lets = [...request.late, ...request.selfNames].map((name) => `let ${name};`).join("");
  const selves = request.selfNames.map((name) => `${name}=`).join("");
  const head =
    `{"use strict";${lets}let $volleySet,$volleyGet,$volleySetStatic,${unhashed("$volleyGetStatic,")}$volleyNested;const $volleyQuiet={on:false};` +
    `const $volleyLate=${request.late.length === 0 ? "undefined" : `($v)=>{${late}}`};const $volleyClass=${selves}`;
  const wrapped = assemble(
    { early: request.early, late: [], selfNames: [], strict: false },
    { before: head + own.before, body: own.body, after: `${own.after};return ${image}$volleyClass}}` },
  );
  return wrapped;
}

function heritageSpan(node: ClassNode, base: number, text: string): { start: number; end: number } {
  const heritage = node.superClass as AnyNode;
  let start = heritage.start - base;
  let end = heritage.end - base;
  // The AST omits parentheses around the `extends` expression, but they must be replaced too.
  const body = node.body.start - base;
  const keyword = text.lastIndexOf("extends", start);
  if (keyword >= 0 && /^[\s(]*$/.test(text.slice(keyword + 7, start)))
    start = keyword + 7 + leadingSpace(text.slice(keyword + 7, start));
  if (/^[\s)]*$/.test(text.slice(end, body))) end = body - trailingSpace(text.slice(end, body));
  return { start, end };
}

function leadingSpace(text: string): number {
  return text.length - text.trimStart().length;
}

function trailingSpace(text: string): number {
  return text.length - text.trimEnd().length;
}

function memberEdits(member: ClassMember, request: ClassRequest): Edit[] {
  const { text, outline } = request;
  if (member.kind === "staticBlock" || (member.kind === "field" && member.isStatic && !member.isPrivate)) {
    return [{ start: member.start, end: member.end, text: blankOf(text.slice(member.start, member.end)) }];
  }
  const edits: Edit[] = [];
  const key = request.computedKeys.get(member);
  if (member.computed !== undefined && key !== undefined) edits.push({ ...member.computed, text: key });
  if (member.node.type !== "PropertyDefinition" || !member.node.value) return edits;
  const { value } = member.node;
  const base = (request.analysis.parsed as NonNullable<FunctionAnalysis["parsed"]>).base;
  const start = value.start - base;
  const end = member.end;
  if (member.isStatic) {
    const { key } = member.node;
    edits.push({ start: key.end - base, end, text: `${blankOf(text.slice(key.end - base, end - 1))};` });
  } else if (outline.hasPrivateMembers) {
    edits.push({ start, end: start, text: "$volleyQuiet.on?undefined:(" });
    const valueEnd = value.end - base;
    const closing = closingParens(text.slice(valueEnd, end));
    edits.push({ start: valueEnd + closing, end: valueEnd + closing, text: ")" });
    const opening = openingParens(text.slice(member.start, start));
    if (opening > 0)
      edits[edits.length - 2] = { start: start - opening, end: start - opening, text: "$volleyQuiet.on?undefined:(" };
  }
  return edits;
}

/** The AST omits parentheses around an initializer, as in `= (x)`. */
function closingParens(after: string): number {
  return /^(?:\s*\))*/.exec(after)?.[0].length ?? 0;
}

function openingParens(before: string): number {
  return /(?:\(\s*)*$/.exec(before)?.[0].length ?? 0;
}

function constructorEdits(node: ClassNode, base: number, outline: ClassOutline): Edit[] {
  const quiet = outline.hasHeritage ? "if($volleyQuiet.on){super();return;}" : "if($volleyQuiet.on)return;";
  const found = outline.members.find((member) => member.kind === "constructor");
  if (found?.node.type !== "MethodDefinition") {
    if (!outline.hasHeritage) return [];
    const open = node.body.start - base + 1;
    return [{ start: open, end: open, text: `constructor(...$a){${quiet}super(...$a);}` }];
  }
  const { value } = found.node;
  const open = value.body.start - base + 1;
  const isSimple = value.params.every(
    (param) => param.type === "Identifier" || (param.type === "RestElement" && param.argument.type === "Identifier"),
  );
  if (isSimple) return [{ start: open, end: open, text: quiet }];
  // Default values and destructuring would run before the early return, so they are moved after it.
  const first = value.params[0]!;
  const last = value.params[value.params.length - 1]!;
  return [
    { start: first.start - base, end: first.start - base, text: "...$a){" + quiet + "var [" },
    { start: last.end - base, end: open, text: "]=$a;" },
  ];
}

/** Generates the static block that exposes accessors for the private fields. */
function setters(outline: ClassOutline): string {
  const assign = (names: readonly string[], target: string) =>
    names.map((name, index) => `${target}.${name}=$v[${index}];`).join("");
  const read = outline.privateFields.map((name) => `$o.${name}`).join();
  const own =
    outline.privateFields.length === 0
      ? ""
      : `$volleySet=($o,$v)=>{${assign(outline.privateFields, "$o")}};$volleyGet=($o)=>[${read}];`;
  const statics = outline.staticPrivateFields;
  const readStatic = unhashed(`$volleyGetStatic=()=>[${statics.map((name) => `this.${name}`).join()}];`);
  const ofClass = statics.length === 0 ? "" : `$volleySetStatic=($v)=>{${assign(statics, "this")}};${readStatic}`;
  return own === "" && ofClass === "" ? "" : `;static{${own}${ofClass}}`;
}
