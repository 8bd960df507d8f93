/**
 * Describes a user function to the stage compiler: its AST, and what each captured variable holds.
 *
 * The driver builds these descriptions when it captures a job's closures. They contain no captured values, so the
 * iterations of a loop share one description, and with it the results of the analyses and the compiled pipeline.
 */

import type { AnyNode } from "acorn";
import { BoundedMap } from "../lib/bounded-map.js";
import { FunctionTree, staticKeyOf } from "./function-tree.js";

/** What is known about a captured variable, or about an argument of an operator, for as long as a task runs. */
export type ValueInfo =
  /** Primitives and built-in containers of them. Reading such a value never runs user code. */
  | { readonly kind: "data" }
  | FunctionInfo
  /** A module namespace. `members` holds the read-only exports that the function uses. */
  | { readonly kind: "module"; readonly members: ReadonlyMap<string, ValueInfo> }
  | { readonly kind: "unknown" };

export const DATA: ValueInfo = { kind: "data" };
export const UNKNOWN: ValueInfo = { kind: "unknown" };

/** Limits the descriptions that are retained, because a program can generate functions without end. */
const INTERNED_MAX = 5000;
const interned = new BoundedMap<string, FunctionInfo>(INTERNED_MAX);
let nextId = 0;

export class FunctionInfo {
  readonly kind = "function";
  /** Equal for functions with the same source and the same kinds of captured values. */
  readonly id = nextId++;
  readonly source: string;
  readonly #captures: ReadonlyMap<string, ValueInfo>;
  #tree: FunctionTree | undefined | null = null;

  /** `captures` must list every free variable that is not a global. A recursive callee is listed as unknown. */
  static of(source: string, captures: ReadonlyMap<string, ValueInfo>): FunctionInfo {
    const key = `${signatureOfAll(captures)}${source}`;
    return interned.getOrCreate(key, () => new FunctionInfo(source, captures));
  }

  private constructor(source: string, captures: ReadonlyMap<string, ValueInfo>) {
    this.source = source;
    this.#captures = captures;
  }

  /** Undefined if the function cannot be analyzed. */
  get tree(): FunctionTree | undefined {
    if (this.#tree === null) this.#tree = FunctionTree.parse(this.source);
    return this.#tree;
  }

  /**
   * Resolves an expression that names a captured variable (`helper`) or an export of a captured module
   * (`math.dot`, or `(0, math.dot)` as compilers write it). Returns undefined for any other expression.
   */
  resolve(node: AnyNode): ValueInfo | undefined {
    if (this.tree?.isFree(node) === true) return this.#captures.get(node.name);
    if (node.type === "SequenceExpression" && node.expressions.length === 2 && node.expressions[0]?.type === "Literal")
      return this.resolve(node.expressions[1] as AnyNode);
    if (node.type !== "MemberExpression") return undefined;
    const object = this.resolve(node.object);
    return object?.kind === "module" ? (object.members.get(String(staticKeyOf(node))) ?? UNKNOWN) : undefined;
  }

  /** Returns the path of an expression that names a global or one of its members: `Number` or `Math.floor`. */
  globalPath(node: AnyNode): string | undefined {
    if (this.tree?.isFree(node) === true) return this.#captures.has(node.name) ? undefined : node.name;
    if (node.type !== "MemberExpression" || node.object.type !== "Identifier") return undefined;
    const object = this.globalPath(node.object);
    return object === undefined ? undefined : `${object}.${staticKeyOf(node)}`;
  }
}

/** Returns a string that is equal for two values exactly when the compiler cannot tell them apart. */
export function signatureOf(value: ValueInfo): string {
  if (value.kind === "function") return `f${value.id}`;
  return value.kind === "module" ? signatureOfAll(value.members) : value.kind;
}

function signatureOfAll(values: ReadonlyMap<string, ValueInfo>): string {
  return `{${Array.from(values, ([name, value]) => `${JSON.stringify(name)}:${signatureOf(value)}`).join()}}`;
}
