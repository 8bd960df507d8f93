/**
 * Parses a script's imports to find where its names come from. Looking values up by identity is not enough: it fails
 * for primitives (`sep` from node:path is an ordinary string), and some loaders create two instances of a module.
 */

import type { AnyNode, IdentifierNode } from "@volley/engine/analysis/syntax.js";
import { childrenOf, isFunctionNode, isNode } from "@volley/engine/analysis/syntax.js";
import { type Program, parse } from "acorn";

export interface ModuleLoad {
  readonly specifier: string;
  /** False for `require`, which may load another build of a package. */
  readonly isImport: boolean;
}

export interface ImportedName extends ModuleLoad {
  /** Export and members: `["sep"]`; `[]` is the module itself (a namespace or `module.exports`). */
  readonly path: readonly string[];
  /** The name holds the module (or a wrapper around it), whose members are exports. */
  readonly isModule: boolean;
}

export interface ImportTable {
  readonly names: ReadonlyMap<string, ImportedName>;
  /** The number of wrapper functions that a loader has put around the file's top level. */
  readonly wrappers: number;
}

/** Vitest puts the most wrappers around a file. */
export const WRAPPERS_MAX = 2;

/** Returns the top-level names bound by `import` or `require`. The table is empty if the source cannot be parsed. */
export function importTable(source: string): ImportTable {
  const names = new Map<string, ImportedName>();
  addViteImports(source, names);
  if (names.size > 0) return { names, wrappers: WRAPPERS_MAX };
  if (!/\bimport\b|\brequire\b/.test(source)) return { names, wrappers: 0 };
  let statements = topStatements(source);
  const wrapped = statements.map(calledFunction).find((body) => body !== undefined);
  const isWrapped =
    wrapped !== undefined && !statements.some((statement) => /^(Import|Export|Variable)/.test(statement.type));
  if (isWrapped) statements = wrapped;
  for (const statement of statements) {
    if (statement.type === "ImportDeclaration") addImport(statement, names);
    else if (statement.type === "VariableDeclaration") addRequires(statement, names);
  }
  return { names, wrappers: isWrapped ? 1 : 0 };
}

/** The body of `(() => { ... })()`. */
function calledFunction(statement: AnyNode): readonly AnyNode[] | undefined {
  const call = statement.type === "ExpressionStatement" ? (statement["expression"] as AnyNode) : undefined;
  const callee = call?.type === "CallExpression" ? (call["callee"] as AnyNode) : undefined;
  if (callee?.type !== "ArrowFunctionExpression" && callee?.type !== "FunctionExpression") return undefined;
  const body = callee["body"] as AnyNode;
  return body.type === "BlockStatement" ? (body["body"] as AnyNode[]) : undefined;
}

/** Vitest generates one line per import, inside a function that wraps the module. */
function addViteImports(source: string, found: Map<string, ImportedName>): void {
  if (!source.includes("__vite_ssr_import_")) return;
  for (const match of source.matchAll(
    /const (__vite_ssr_import_\d+__) = await __vite_ssr_import__\(("(?:[^"\\]|\\.)*")/g,
  )) {
    found.set(match[1]!, { specifier: JSON.parse(match[2]!) as string, isImport: true, path: [], isModule: true });
  }
}

/** Returns the top-level statements of a source, or none if it cannot be parsed. */
function topStatements(source: string): readonly AnyNode[] {
  return (parseProgram(source)?.body ?? []) as unknown as AnyNode[];
}

/** Parses a source as a module or, failing that, as a script. Returns undefined if it is neither. */
export function parseProgram(source: string): Program | undefined {
  for (const sourceType of ["module", "script"] as const) {
    try {
      return parse(source, {
        ecmaVersion: "latest",
        sourceType,
        ranges: true,
        allowHashBang: true,
        allowReturnOutsideFunction: true,
        checkPrivateFields: false,
      });
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
    }
  }
  return undefined;
}

/** Returns the functions that are not nested in another function. */
export function outermostFunctions(source: string): AnyNode[] {
  const found: AnyNode[] = [];
  const pending = [...topStatements(source)];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (isFunctionNode(node)) found.push(node);
    else pending.push(...childrenOf(node));
  }
  return found;
}

function addImport(statement: AnyNode, found: Map<string, ImportedName>): void {
  const specifier = (statement["source"] as AnyNode)["value"] as string;
  for (const item of statement["specifiers"] as AnyNode[]) {
    const { name } = item["local"] as IdentifierNode;
    if (item.type === "ImportNamespaceSpecifier")
      found.set(name, { specifier, isImport: true, path: [], isModule: true });
    else if (item.type === "ImportDefaultSpecifier")
      found.set(name, { specifier, isImport: true, path: ["default"], isModule: false });
    else {
      const imported = item["imported"] as AnyNode;
      found.set(name, {
        specifier,
        isImport: true,
        path: [String(imported["name"] ?? imported["value"])],
        isModule: false,
      });
    }
  }
}

function addRequires(statement: AnyNode, found: Map<string, ImportedName>): void {
  for (const declarator of statement["declarations"] as AnyNode[]) {
    const required = isNode(declarator["init"]) ? requiredModule(declarator["init"]) : undefined;
    if (required === undefined) continue;
    const id = declarator["id"] as AnyNode;
    if (id.type === "Identifier")
      found.set((id as IdentifierNode).name, { ...required, isImport: false, isModule: required.path.length === 0 });
    else if (id.type === "ObjectPattern") addPattern(id, required, found);
  }
}

function addPattern(
  pattern: AnyNode,
  from: { specifier: string; path: readonly string[] },
  found: Map<string, ImportedName>,
): void {
  for (const property of pattern["properties"] as AnyNode[]) {
    const value = property["value"] as AnyNode | undefined;
    if (property.type !== "Property" || property["computed"] === true || value?.type !== "Identifier") continue;
    const key = property["key"] as AnyNode;
    const path = [...from.path, String(key["name"] ?? key["value"])];
    found.set((value as IdentifierNode).name, { specifier: from.specifier, isImport: false, path, isModule: false });
  }
}

/** Matches `require("x")`, `require("x").y`, and compiler helpers around them, such as `__toESM(require("x"), 1)`. */
function requiredModule(init: AnyNode): { specifier: string; path: readonly string[] } | undefined {
  const path: string[] = [];
  for (let node = init; ; ) {
    if (node.type === "MemberExpression" && node["computed"] === false) {
      path.unshift((node["property"] as IdentifierNode).name);
      node = node["object"] as AnyNode;
    } else if (node.type === "CallExpression") {
      const callee = node["callee"] as AnyNode;
      const first = (node["arguments"] as AnyNode[])[0];
      if (first === undefined) return undefined;
      const name = calleeName(callee);
      if (name === "require" && typeof first["value"] === "string") return { specifier: first["value"], path };
      if (name === undefined || !/^(__toESM|__importStar|__importDefault|_interop_?[rR]equire_?\w*|_\w*)$/.test(name))
        return undefined;
      node = first;
    } else {
      return undefined;
    }
  }
}

function calleeName(callee: AnyNode): string | undefined {
  if (callee.type === "Identifier") return (callee as IdentifierNode).name;
  if (callee.type === "MemberExpression") return (callee["property"] as IdentifierNode).name;
  return undefined;
}
