/**
 * Detects packages that a source configures other than by calling their exports: through side-effect imports (`import
 * "moment/locale/de"`) or decorators, which record their targets. Another process that imports these packages would
 * lack that state.
 */

import type { AnyNode, IdentifierNode } from "@volley/engine/analysis/syntax.js";
import { childrenOf } from "@volley/engine/analysis/syntax.js";
import { importTable, topStatements } from "../modules/import-table.js";
import { importedNames } from "../modules/imported-names.js";

/** Returns the specifiers of such packages. `isPackage` tests whether a specifier refers to a package. */
export function configuredPackages(source: string, isPackage: (specifier: string) => boolean): string[] {
  const found = new Set<string>();
  for (const [, bare = ""] of source.matchAll(/(?:^|[;\n])\s*(?:import|require\()\s*["']([^"'\n]+)["']/g))
    found.add(bare);
  if (DECORATE.test(source) || MINIFIED.test(source) || MANUAL_DECORATOR.test(source))
    for (const specifier of decoratorPackages(source, isPackage)) found.add(specifier);
  return [...found].filter(isPackage);
}

/** Matches the helpers that compilers emit for decorators: `__decorate([IsInt()], Dto.prototype, "age")`. */
const DECORATE = /\b_*(?:ts_)?decorate(?:Class|Element)?\(/;

/**
 * Matches the same calls in minified code: `a([b()],C.prototype,"age",2)`, `C=a([b()],C)`. Without the lookbehind, the
 * time is quadratic in the length of a word, such as an inline source map.
 */
const MINIFIED = /\)\],\s*[\w$]+\.prototype,\s*["']|(?<![\w$])([\w$]+)=[\w$]+\(\[[^;]{1,500}\)\],\1\)/;

/** Matches decorators that are applied manually: `Type(() => Leg)(Animal.prototype, "legs")`, `Entity()(Animal)`. */
const MANUAL_DECORATOR = /\)\(\s*[\w$]+\s*[.,)]/;

function decoratorPackages(source: string, isPackage: (specifier: string) => boolean): string[] {
  const named = [...importedNames(source)].filter(
    ([name, specifiers]) => [...specifiers].some(isPackage) && mayDecorate(source, name),
  );
  // Vite may import the compiler's helpers under generated names, which hides the calls that apply decorators.
  if (source.includes("__vite_ssr_import_") && /decorate/i.test(source))
    return named.flatMap(([, specifiers]) => [...specifiers]);
  if (named.length === 0) return [];
  const { names } = importTable(source);
  const roots = rootsOfDecorators(topStatements(source));
  return roots.map((name) => names.get(name)?.specifier).filter((specifier) => specifier !== undefined);
}

function mayDecorate(source: string, name: string): boolean {
  return new RegExp(`(?:[[,(;{}=\\n]|^)\\s*(?:\\(0,\\s*)?${name.replaceAll("$", "\\$")}\\b`).test(source);
}

/** Returns the root identifier of each decorator expression. */
function rootsOfDecorators(statements: readonly AnyNode[]): string[] {
  const roots: string[] = [];
  const pending = [...statements];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (node.type === "CallExpression" && isDecorateCall(node))
      roots.push(...decorators((node["arguments"] as AnyNode[])[0]));
    if (node.type === "ExpressionStatement") roots.push(...manualDecorators(node["expression"] as AnyNode));
    pending.push(...childrenOf(node));
  }
  return roots;
}

function isDecorateCall(call: AnyNode): boolean {
  if (DECORATE.test(`${rootName(call)}(`)) return true;
  const [list, target, name] = call["arguments"] as readonly AnyNode[];
  if (list?.type !== "ArrayExpression" || target === undefined) return false;
  const decoratesMember =
    (target["property"] as IdentifierNode | undefined)?.name === "prototype" && name !== undefined;
  return (
    decoratesMember ||
    (target.type === "Identifier" && name === undefined && (call["callee"] as AnyNode).type === "Identifier")
  );
}

/** Finds decorators that are applied by plain calls instead of decorator syntax. */
function manualDecorators(expression: AnyNode): string[] {
  if (expression.type === "SequenceExpression")
    return (expression["expressions"] as AnyNode[]).flatMap(manualDecorators);
  if (expression.type === "AssignmentExpression") return manualDecorators(expression["right"] as AnyNode);
  const callee = expression["callee"] as AnyNode | undefined;
  const [target] = (expression["arguments"] ?? []) as readonly AnyNode[];
  if (callee?.type !== "CallExpression" || target === undefined) return [];
  const isClass =
    target.type === "Identifier" || (target["property"] as IdentifierNode | undefined)?.name === "prototype";
  return isClass ? [rootName(callee)].filter((name) => name !== undefined) : [];
}

/**
 * Parameter decorators are nested in an extra call. `decorate(injectable(), Ninja)` passes a single decorator instead
 * of an array.
 */
function decorators(list: AnyNode | undefined): string[] {
  const elements = list?.type === "ArrayExpression" ? (list["elements"] as (AnyNode | null)[]) : [list];
  const calls = elements.filter((call) => call?.type === "CallExpression") as AnyNode[];
  const inner = calls.flatMap((call) => call["arguments"] as AnyNode[]).filter(({ type }) => type === "CallExpression");
  return [...calls, ...inner].map(rootName).filter((name) => name !== undefined);
}

function rootName(target: AnyNode): string | undefined {
  for (let node = target; ; ) {
    if (node.type === "Identifier") return (node as IdentifierNode).name;
    if (node.type === "MemberExpression") node = node["object"] as AnyNode;
    else if (node.type === "CallExpression") node = node["callee"] as AnyNode;
    else if (node.type === "SequenceExpression") node = (node["expressions"] as AnyNode[]).at(-1) as AnyNode;
    else return undefined;
  }
}
