/** Runs one function in every operator that accepts it, and compares the results with arrays. */

import { inspect } from "node:util";
import { createContext, Script } from "node:vm";
import { functionInfo } from "@volley/engine/analysis/function-analysis.js";
import { rowsEqual } from "@volley/engine/lib/values/rows-equal.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { rowsFor } from "./rows-for.ts";
import { type AnyFunction, BINARY_USES, UNARY_USES } from "./uses.ts";

const ROWS = 7;
/** Some functions never return for rows that they were not written for. */
const CALL_MS_MAX = 50;
const HARMLESS =
  /^(?:Math|Number|String|Array|JSON|Boolean|Set|Map|(?:Float|Int|Uint)\d+Array|parse(?:Int|Float)|is(?:NaN|Finite)|undefined|NaN|Infinity)$/;

/** Whether the function is deterministic and can run without its enclosing scope. */
export function isSelfContained(text: string): boolean {
  if (/async|stack|random|proto|constructor|import|super|#/.test(text)) return false;
  const { freeNames, mutatedNames, usesThis, usesArguments, usesNewTarget } = functionInfo(text);
  return (
    freeNames.every((name) => HARMLESS.test(name)) &&
    mutatedNames.length === 0 &&
    !usesThis &&
    !usesArguments &&
    !usesNewTarget
  );
}

/** Returns the number of jobs run and the first difference. */
export async function checkFunction(text: string): Promise<{ jobs: number; difference?: string }> {
  const f = new Function(`"use strict"; return (${text})`)() as AnyFunction;
  const uses = functionInfo(text).params.length === 1 ? UNARY_USES : BINARY_USES;
  let jobs = 0;
  for (const rowOf of rowsFor(text)) {
    const rows = () => Array.from({ length: ROWS }, (_, index) => rowOf(index));
    for (const [name, { job, expected }] of Object.entries(uses)) {
      const wanted = answerOf(() => expected(rows(), f));
      if (wanted === undefined) continue;
      for (const source of sourcesOf(rows())) {
        jobs++;
        const actual = await job(source, f).catch(String);
        if (!rowsEqual(actual, wanted.value))
          return {
            jobs,
            difference: `${name} over rows like ${format(rowOf(1))} returns ${format(actual)} instead of ${format(wanted.value)}`,
          };
      }
    }
  }
  return { jobs };
}

/**
 * Returns the rows in columnar form, and also as the lines of a file or built by a literal, which is scalar-replaced.
 */
function sourcesOf(rows: readonly unknown[]): RDD<unknown>[] {
  const [context, [first]] = [new LocalContext(1), rows];
  const inColumns = context.parallelize(rows, 1);
  if (typeof first === "string") {
    context.store.files.set("lines", Buffer.from(`${rows.join("\n")}\n`));
    return [inColumns, context.textFile("lines", 1) as RDD<unknown>];
  }
  const literal = literalOf(first, "row");
  return literal === "row" ? [inColumns] : [inColumns, inColumns.map(new Function(`return (row) => (${literal})`)())];
}

function literalOf(value: unknown, at: string): string {
  if (Array.isArray(value))
    return value.length === 2 ? `[${value.map((item, index) => literalOf(item, `${at}[${index}]`))}]` : at;
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return at;
  return `{ ${Object.entries(value).map(([name, item]) => `${name}: ${literalOf(item, `${at}.${name}`)}`)} }`;
}

const [call, callContext] = [new Script("compute()"), createContext()];

/** Returns undefined if there is no result that a row can hold. */
function answerOf(compute: () => unknown): { readonly value: unknown } | undefined {
  callContext["compute"] = compute;
  try {
    const value: unknown = call.runInContext(callContext, { timeout: CALL_MS_MAX });
    return rowsEqual(structuredClone(value), value) && !hasNamedElements(value) ? { value } : undefined;
  } catch {
    // The function was not meant for these rows.
    return undefined;
  }
}

/** Columns do not preserve an array's non-index properties (decision 0003). */
function hasNamedElements(root: unknown): boolean {
  const values = new Set([root]);
  for (const value of values) {
    if (typeof value !== "object" || value === null) continue;
    if ((Array.isArray(value) || ArrayBuffer.isView(value)) && Object.keys(value).some((key) => /\D|^0.|^$/.test(key)))
      return true;
    for (const part of Object.values(value)) values.add(part);
  }
  return false;
}

function format(value: unknown): string {
  return inspect(value, { depth: 4 }).replace(/\s+/g, " ").slice(0, 200);
}
