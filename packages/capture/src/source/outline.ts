/** What capture needs to know of a script's functions and of its mode. Unlike the syntax tree, it is small enough to keep. */

import type { Span } from "@volley/engine/analysis/name-use.js";
import { childrenOf, isFunctionNode } from "@volley/engine/analysis/syntax.js";
import type { AnyNode } from "acorn";
import type { SyntaxTree } from "./syntax-tree.js";

export class Outline {
  readonly #outermostEnds = new Set<number>();
  readonly #declarationStarts = new Set<number>();
  readonly #nameToExpressions = new Map<string, Span[]>();
  /** Whether the script has an `import` or an `export` declaration. */
  readonly isModule: boolean;

  constructor({ root }: SyntaxTree) {
    this.isModule = childrenOf(root).some(({ type }) => type.startsWith("Import") || type.startsWith("Export"));
    const outside = [root];
    const inside: AnyNode[] = [];
    for (const node of outside) {
      if (isFunctionNode(node)) {
        this.#outermostEnds.add(node.end);
        inside.push(node);
      } else {
        for (const child of childrenOf(node)) outside.push(child);
      }
    }
    for (const node of inside) {
      this.#add(node);
      for (const child of childrenOf(node)) inside.push(child);
    }
  }

  #add(node: AnyNode): void {
    if (node.type === "FunctionDeclaration") this.#declarationStarts.add(node.start);
    if (node.type !== "FunctionExpression" || !node.id) return;
    const spans = this.#nameToExpressions.get(node.id.name) ?? [];
    spans.push({ start: node.start, end: node.end });
    this.#nameToExpressions.set(node.id.name, spans);
  }

  /** Whether the function that ends at an offset is not nested in another, and so is created when the module loads. */
  isOutermost(end: number): boolean {
    return this.#outermostEnds.has(end);
  }

  /** Whether the function that starts at an offset is a declaration, and not an expression. */
  isDeclaredAt(start: number): boolean {
    return this.#declarationStarts.has(start);
  }

  /** Whether a function expression with this name encloses an offset. */
  isInFunctionExpression(name: string, offset: number): boolean {
    return this.#nameToExpressions.get(name)?.some(({ start, end }) => start < offset && offset < end) ?? false;
  }
}
