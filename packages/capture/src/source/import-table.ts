/**
 * Finds the modules from which the top-level names of a script come. Looking values up by identity is not enough: it fails
 * for primitives (`sep` from node:path is an ordinary string), and some loaders create two instances of a module.
 */

import { calleeOf, keyOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { isFunctionNode } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, ImportDeclaration, VariableDeclarator } from "acorn";
import { loadAt, VITE_IMPORT } from "./module-loads.js";
import type { SyntaxTree } from "./syntax-tree.js";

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
  /** The number of scopes that a loader has put around the file's top level. */
  readonly wrappers: number;
}

/** Vitest puts the most wrappers around a file: a function and a block. */
export const WRAPPERS_MAX = 2;
/** The helpers with which compilers adapt a CommonJS module. */
const INTEROP_HELPER = /^_\w*$/;

/** Returns the top-level names that `import` or `require` binds. A name that it lacks is looked up by its value. */
export function importTable(tree: SyntaxTree | undefined): ImportTable {
  const names = new Map<string, ImportedName>();
  if (tree?.root.type !== "Program") return { names, wrappers: 0 };
  const { statements, wrappers } = topLevelOf(tree.root.body);
  for (const statement of statements) {
    if (statement.type === "ImportDeclaration") addImport(statement, names);
    for (const declarator of statement.type === "VariableDeclaration" ? statement.declarations : [])
      addVariable(declarator, tree, names);
  }
  return { names, wrappers };
}

/** Looks inside Vitest's `async (__vite_ssr_import__, ...) => {{ ... }}` and tsx's `(() => { ... })()`. */
function topLevelOf(outermost: readonly AnyNode[]): { statements: readonly AnyNode[]; wrappers: number } {
  const declares = outermost.some(({ type }) => /^(Import|Export|Variable)/.test(type));
  for (const statement of declares ? [] : outermost) {
    if (statement.type !== "ExpressionStatement") continue;
    const { expression } = statement;
    const fn = expression.type === "CallExpression" ? expression.callee : expression;
    if (!isFunctionNode(fn) || fn.body.type !== "BlockStatement") continue;
    const { body } = fn.body;
    if (fn.params.some((param) => nameOf(param) === VITE_IMPORT)) {
      const statements = body.flatMap((inner) => (inner.type === "BlockStatement" ? inner.body : inner));
      return { statements, wrappers: WRAPPERS_MAX };
    }
    if (fn !== expression) return { statements: body, wrappers: 1 };
  }
  return { statements: outermost, wrappers: 0 };
}

function addImport({ source, specifiers }: ImportDeclaration, found: Map<string, ImportedName>): void {
  const load = { specifier: String(source.value), isImport: true };
  for (const item of specifiers) {
    const isModule = item.type === "ImportNamespaceSpecifier";
    const exported = item.type === "ImportSpecifier" ? nameOf(item.imported) : "default";
    found.set(item.local.name, { ...load, path: isModule ? [] : [exported], isModule });
  }
}

function addVariable({ id, init }: VariableDeclarator, tree: SyntaxTree, found: Map<string, ImportedName>): void {
  const loaded = init ? loadedBy(init, tree, []) : undefined;
  if (loaded === undefined) return;
  if (id.type === "Identifier") found.set(id.name, { ...loaded, isModule: loaded.path.length === 0 });
  for (const property of id.type === "ObjectPattern" ? id.properties : []) {
    if (property.type !== "Property" || property.computed || property.value.type !== "Identifier") continue;
    found.set(property.value.name, { ...loaded, path: [...loaded.path, String(keyOf(property))], isModule: false });
  }
}

/** Matches `require("x")`, `require("x").y`, `__toESM(require("x"), 1)` and `await __vite_ssr_import__("x")`. */
function loadedBy(
  node: AnyNode,
  tree: SyntaxTree,
  path: readonly string[],
): Omit<ImportedName, "isModule"> | undefined {
  if (node.type === "MemberExpression" && !node.computed) return loadedBy(node.object, tree, [nameOf(node), ...path]);
  if (node.type === "AwaitExpression") {
    const { kind, specifier } = loadAt(node.argument, tree) ?? {};
    return kind === "import" && specifier !== undefined ? { specifier, isImport: true, path } : undefined;
  }
  if (node.type !== "CallExpression") return undefined;
  const { kind, specifier } = loadAt(node, tree) ?? {};
  // A `require` of another name may resolve from another file than this script.
  const name = nameOf(calleeOf(node));
  if (kind === "require" && name === "require" && specifier !== undefined) return { specifier, isImport: false, path };
  const [wrapped] = node.arguments;
  return wrapped !== undefined && INTEROP_HELPER.test(name) ? loadedBy(wrapped, tree, path) : undefined;
}
