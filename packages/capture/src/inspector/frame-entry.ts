/**
 * Works out how to call a function so that the call can be stopped before any of its code runs, including default
 * parameter values.
 */

import { analyzeFunction } from "@volley/engine/analysis/function-analysis.js";
import type { ParsedFunction } from "@volley/engine/analysis/parse-function.js";
import type { FunctionNode } from "@volley/engine/analysis/syntax.js";

export interface FrameEntry {
  readonly args: readonly unknown[];
  /** Source appended to the call. A generator's body is only entered by the first `next()`. */
  readonly rest: string;
  /**
   * The source from the parameter list to the body, where a second breakpoint is needed: V8's first break location may
   * be in a default value that is never evaluated.
   */
  readonly untilBody: string | undefined;
}

/** Computes the entry from a function's source. Not applicable to classes. */
export function frameEntry(text: string): FrameEntry {
  const { info, parsed } = analyzeFunction(text);
  const rest = info.isGenerator ? ".next()" : "";
  if (parsed === undefined || !info.params.includes(undefined)) return { args: [], rest, untilBody: undefined };
  // Passing every argument suppresses default values, and this proxy satisfies any destructuring pattern.
  return { args: info.params.map(() => ANYTHING), rest, untilBody: untilBody(parsed) };
}

/** More elements than any array pattern consumes. */
const ELEMENTS_MAX = 100;

const ANYTHING: unknown = new Proxy(() => undefined, {
  get: (_target, key) => {
    if (key === Symbol.iterator) return () => Array.from({ length: ELEMENTS_MAX }, () => ANYTHING).values();
    return key === Symbol.toPrimitive ? () => "" : ANYTHING;
  },
});

/** V8 locates an arrow function at the start of its source, and other functions at the opening parenthesis. */
function untilBody({ text, base, kind, node }: ParsedFunction): string {
  const { id, params, body } = node as FunctionNode;
  const bodyStart = body.start - base;
  if (kind === "arrow") return text.slice(0, text.lastIndexOf("=>", bodyStart));
  const start = kind === "function" ? text.indexOf("(", id ? id.end - base : 0) : node.start - base;
  return params.length === 0 ? "" : text.slice(start, bodyStart);
}
