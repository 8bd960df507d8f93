/**
 * Parses a function's source (`Function.prototype.toString`). The source cannot always be parsed on its own: a method
 * is not an expression, and a private method is only valid in a class. It is therefore wrapped first, and offsets are
 * kept relative to the original text.
 */

import { type AnyNode, type Options, type Program, parse } from "acorn";
import type { ClassNode, FunctionNode } from "./syntax.js";

export interface ParsedFunction {
  readonly text: string;
  /** Position of the text's first character in the tree's offsets. */
  readonly base: number;
  /**
   * Where the source is valid: as an `expression`, as a `method` of an object literal, or only as an `element` of a
   * class body.
   */
  readonly form: "expression" | "method" | "element";
  readonly kind: "function" | "arrow" | "class" | "method" | "get" | "set";
  /** The function (for a method the function inside it) or class. */
  readonly node: FunctionNode | ClassNode;
  /** The key of a method: undefined for expressions. */
  readonly key?: { readonly start: number; readonly end: number; readonly computed: boolean; readonly node: AnyNode };
}

const OPTIONS = {
  ecmaVersion: "latest",
  sourceType: "script",
  ranges: true,
  allowAwaitOutsideFunction: false,
  allowImportExportEverywhere: true,
  allowSuperOutsideMethod: true,
  checkPrivateFields: false,
} as const;

/** Tried last: `class extends (await load()).Base`, at the top of a module. */
const TOP_LEVEL_AWAIT = { ...OPTIONS, allowAwaitOutsideFunction: true } as const;

const WRAPPERS = [
  { form: "expression", before: "(", after: "\n)" },
  { form: "method", before: "({", after: "\n})" },
  { form: "element", before: "(class extends null {", after: "\n})" },
  // An arrow function that uses `new.target` only parses inside a function.
  { form: "nested", before: "(function(){return (", after: "\n)})" },
  { form: "expression", before: "(", after: "\n)", options: TOP_LEVEL_AWAIT },
] as const;

/** Returns the AST of a function's source, or undefined if it is not JavaScript (native code, unusual dialects). */
export function parseFunctionSource(text: string): ParsedFunction | undefined {
  for (const wrapper of WRAPPERS) {
    const options = "options" in wrapper ? wrapper.options : OPTIONS;
    const program = tryParse(wrapper.before + text + wrapper.after, options);
    const found = program === undefined ? undefined : unwrap(program, text, wrapper.before.length, wrapper.form);
    if (found !== undefined) return found;
  }
  return undefined;
}

function tryParse(source: string, options: Options): Program | undefined {
  try {
    return parse(source, options);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function unwrap(
  program: Program,
  text: string,
  base: number,
  wrapped: (typeof WRAPPERS)[number]["form"],
): ParsedFunction | undefined {
  const [statement, ...others] = program.body;
  if (statement?.type !== "ExpressionStatement" || others.length > 0) return undefined;
  const { expression } = statement;
  if (wrapped === "expression") return asExpression(expression, text, base);
  if (wrapped === "nested") {
    const [returned] = expression.type === "FunctionExpression" ? expression.body.body : [];
    return returned?.type === "ReturnStatement" ? asExpression(returned.argument, text, base) : undefined;
  }
  const [member, ...siblings] = membersOf(expression);
  if ((member?.type !== "Property" && member?.type !== "MethodDefinition") || siblings.length > 0) return undefined;
  if (member.value.type !== "FunctionExpression") return undefined;
  const kind = member.kind === "get" || member.kind === "set" ? member.kind : "method";
  const { start, end } = member.key;
  const key = { start: start - base, end: end - base, computed: member.computed, node: member.key };
  return { text, base, form: wrapped, kind, node: member.value, key };
}

function membersOf(node: AnyNode): readonly AnyNode[] {
  if (node.type === "ObjectExpression") return node.properties;
  return node.type === "ClassExpression" ? node.body.body : [];
}

function asExpression(node: AnyNode | null | undefined, text: string, base: number): ParsedFunction | undefined {
  const parsed = { text, base, form: "expression" } as const;
  if (node?.type === "FunctionExpression") return { ...parsed, kind: "function", node };
  if (node?.type === "ArrowFunctionExpression") return { ...parsed, kind: "arrow", node };
  return node?.type === "ClassExpression" ? { ...parsed, kind: "class", node } : undefined;
}
