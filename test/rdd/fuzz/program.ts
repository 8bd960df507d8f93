/** The form of a fuzzed program, and of what is observed when it runs. */

import { runInThisContext } from "node:vm";
import { describeValue } from "./oracle/values.ts";

// biome-ignore lint/suspicious/noExplicitAny: programs are untyped source text
export type Any = any;

/** The variables that a program can use. */
export interface Environment {
  /** A Volley context, or the oracle. */
  readonly vc: unknown;
  /** Returns `count` rows. */
  generate(count: number, rowAt: (index: number) => unknown): unknown[];
  /** Writes a text file of `count` lines and returns the argument for `textFile`. */
  file(count: number, lineAt: (index: number) => string, terminator: string): unknown;
  /** Records a side effect and returns `value`. */
  trace(tag: string, value: unknown): unknown;
}

export type Action = () => Promise<unknown>;
export type Program = (environment: Environment) => Action[];

/** A program is the body of a function that builds RDDs and returns the actions to run, one after the other. */
export function compile(source: string): Program {
  // Tasks watch the state of a program only if it has a file.
  const text = `(function (vc, generate, file, trace) {\n${source}\n})`;
  const build = runInThisContext(text, { filename: "generated-program.js" }) as Function;
  return ({ vc, generate, file, trace }) => build(vc, generate, file, trace);
}

export const generate: Environment["generate"] = (count, rowAt) => Array.from({ length: count }, (_, i) => rowAt(i));

export function fileContents(...[count, lineAt, terminator]: Parameters<Environment["file"]>): string {
  return generate(count, lineAt).join(terminator) + terminator;
}

export interface Outcome {
  /** For each action that finished, a description of each row of its result. */
  readonly results: string[][];
  /** The error of the action that failed, which ends the program. */
  readonly error: Error | undefined;
}

export async function runActions(actions: readonly Action[]): Promise<Outcome> {
  const results: string[][] = [];
  for (const action of actions) {
    let result: unknown;
    try {
      result = await action();
    } catch (error) {
      return { results, error: error as Error };
    }
    const rows = Array.isArray(result) || result instanceof Map ? [...result] : [result];
    results.push(rows.map((row) => describeValue(row)));
  }
  return { results, error: undefined };
}
