/**
 * Turns a function's source into a factory: an expression that takes the captured values and returns the function. For
 * example, `x => x * k + helper(x)` becomes `(k,helper)=>(x => x * k + helper(x))`.
 *
 * The source keeps its position and almost all of its characters, so that stack traces stay accurate. Constructs that
 * cannot work outside their file or object (an arrow function's `this`, `import(...)`, `import.meta`) are replaced by
 * identifiers of the same length.
 */

import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import type { NameUse, Span } from "@volley/engine/analysis/name-use.js";
import { SPREAD_PREFIX, spreadRewriteOffset } from "@volley/engine/analysis/spread-rewrite.js";
import type { FunctionNode } from "@volley/engine/analysis/syntax.js";
import type { Edit } from "./source-edits.js";
import { applyEdits, blankOf } from "./source-edits.js";

/**
 * Placeholder identifiers for things that are not variables. Those that replace user code have the same length as it.
 */
export const PLACEHOLDER = {
  this: "$ths",
  arguments: "$argument",
  newTarget: "$newTarget",
  import: "$impor",
  importMeta: "$importMeta",
  home: "$volleyHome",
  key: "$volleyKey",
  parent: "$volleyParent",
} as const;

export interface FactoryRequest {
  readonly analysis: FunctionAnalysis;
  readonly text: string;
  /** The function's `name`. */
  readonly name: string;
  readonly strict: boolean;
  /** The names of the values passed to the factory. `late` lists those that are bound afterwards. */
  readonly early: readonly string[];
  readonly late: readonly string[];
  /** Free variables that refer to the function itself. */
  readonly selfNames: readonly string[];
  /** Free variables that are stored in a cell, because they are assigned to and shared with other functions. */
  readonly cells: ReadonlySet<string>;
  /** The function's name refers to an outer variable that has been reassigned, not to the function itself. */
  readonly dropOwnName: boolean;
}

export interface FactorySource {
  readonly text: string;
  readonly bodyStart: number;
}

export function functionFactory(request: FactoryRequest, rewritesSpread = false): FactorySource {
  const { analysis, text } = request;
  const offset = rewritesSpread
    ? spreadRewriteOffset(analysis.parsed?.node as FunctionNode | undefined, text)
    : undefined;
  const spread = offset === undefined ? [] : [{ start: offset, end: offset, text: SPREAD_PREFIX }];
  const body = applyEdits(text, [...functionEdits(request), ...spread]);
  const [before, after] = wrapFunction(request, analysis);
  const factory = assemble(request, { before, body, after });
  return { ...factory, bodyStart: factory.bodyStart + spread.length * SPREAD_PREFIX.length };
}

/** Wraps an expression in `(early) => ...`. Also used for classes. */
export function assemble(
  request: Pick<FactoryRequest, "early" | "late" | "selfNames" | "strict">,
  own: { readonly before: string; readonly body: string; readonly after: string },
): FactorySource {
  const params = `(${request.early.join(",")})=>`;
  const finish = (head: string, tail: string): FactorySource => {
    const start = head.length + own.before.length;
    return {
      text: head + own.before + own.body + own.after + tail,
      bodyStart: start,
    };
  };
  const strict = request.strict ? '"use strict";' : "";
  if (request.late.length === 0 && request.selfNames.length === 0) {
    return strict === "" ? finish(params, "") : finish(`${params}{${strict}return `, "}");
  }
  const declared = [...request.late, ...request.selfNames];
  const setLate = `($v)=>{${request.late.map((name, index) => `${name}=$v[${index}];`).join("")}}`;
  const selves = request.selfNames.map((name) => `${name}=`).join("");
  const result = request.late.length === 0 ? "$volleyMade" : `[$volleyMade,${setLate}]`;
  return finish(`${params}{${strict}let ${declared.join(",")};const $volleyMade=${selves}`, `;return ${result}}`);
}

function wrapFunction(request: FactoryRequest, { parsed, free, info }: FunctionAnalysis): readonly [string, string] {
  if (parsed === undefined || free === undefined) return ["(", ")"];
  if (parsed.form !== "expression") return wrapMethod(parsed, free.superUses.length > 0, request.text);
  const isAnonymous = parsed.node.id === null || parsed.node.id === undefined || request.dropOwnName;
  // The comma operator prevents the function's name from being inferred from the variable.
  const [open, close] = !isAnonymous ? ["(", ")"] : request.name === "" ? ["(0,", ")"] : named(request.name);
  if (info.kind === "arrow" && free.superUses.length > 0) {
    return [`({__proto__:${PLACEHOLDER.home},$m(){return ${open}`, `${close}}}).$m.call(${PLACEHOLDER.this})`];
  }
  return [open, close];
}

/** Names an anonymous function by defining it as a property with that key. */
function named(name: string): readonly [string, string] {
  const key = `[${JSON.stringify(name)}]`;
  return [`({${key}:`, `})${key}`];
}

function wrapMethod(
  parsed: NonNullable<FunctionAnalysis["parsed"]>,
  usesSuper: boolean,
  text: string,
): readonly [string, string] {
  const { key } = parsed;
  const name =
    key === undefined
      ? '""'
      : key.computed
        ? PLACEHOLDER.key
        : keySource(key.node.type, text.slice(key.start, key.end));
  const home = usesSuper ? `__proto__:${PLACEHOLDER.home},` : "";
  if (parsed.kind === "method") return [`({${home}`, `})[${name}]`];
  return [`Object.getOwnPropertyDescriptor({${home}`, `},${name}).${parsed.kind}`];
}

function keySource(type: string, source: string): string {
  return type === "Identifier" || type === "PrivateIdentifier" ? JSON.stringify(source) : source;
}

function functionEdits(request: FactoryRequest): Edit[] {
  const { free, parsed, info } = request.analysis;
  if (free === undefined || parsed === undefined) return [];
  const edits = commonEdits(request.analysis, request.cells);
  const keepThis = info.kind === "arrow" && free.superUses.length > 0;
  if (!keepThis) edits.push(...free.thisUses.map((span) => replaced(span, PLACEHOLDER.this)));
  edits.push(...free.argumentsUses.map((span) => replaced(span, PLACEHOLDER.arguments)));
  edits.push(...free.newTargetUses.map((span) => replaced(span, PLACEHOLDER.newTarget)));
  const { key } = parsed;
  if (key?.computed === true) edits.push(replaced(key, PLACEHOLDER.key));
  // Private methods are only valid in a class, so this one becomes an ordinary method with the same name.
  if (key?.node.type === "PrivateIdentifier") edits.push(replaced(key, JSON.stringify(request.name)));
  const { id } = parsed.node;
  if (request.dropOwnName && id !== null && id !== undefined) {
    const span = { start: id.start - parsed.base, end: id.end - parsed.base };
    edits.push(replaced(span, blankOf(id.name)));
  }
  return edits;
}

/** Returns the edits that apply to both functions and classes: cell variables and `import`. */
export function commonEdits(analysis: FunctionAnalysis, cells: ReadonlySet<string>): Edit[] {
  const { free } = analysis;
  if (free === undefined) return [];
  const edits = free.dynamicImports.map((span) => replaced(span, PLACEHOLDER.import));
  edits.push(...free.importMetas.map((span) => replaced(span, PLACEHOLDER.importMeta)));
  for (const name of cells) edits.push(...(free.names.get(name) ?? []).map((use) => cellEdit(name, use)));
  return edits;
}

function replaced(span: Span, text: string): Edit {
  return { start: span.start, end: span.end, text };
}

function cellEdit(name: string, use: NameUse): Edit {
  const value = `${name}.v`;
  if (use.shorthand === true) return replaced(use, `${name}:${value}`);
  return replaced(use, use.called === true ? `(0,${value})` : value);
}
