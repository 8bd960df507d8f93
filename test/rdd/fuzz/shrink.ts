/** Shrinks a failing program by simplifying the choices that generated it, so that every candidate is well formed. */

import type { Check, Difference } from "./compare.ts";
import { Choices, type ChoiceTree, emptyTree } from "./generator/choices.ts";
import type { Generator } from "./generator/program.ts";

const RUNS_MAX = 400;

export interface Failure {
  readonly source: string;
  readonly difference: Difference;
}

export async function shrink(generator: Generator, tree: ChoiceTree, failure: Failure, check: Check) {
  let [best, runs] = [failure, 0];
  const tried = new Set<string>();

  /** Edits the list in place, and keeps the edit if the program gets shorter and still fails in the same way. */
  async function attempt<T>(list: T[], index: number, ...replacement: T[]): Promise<boolean> {
    const removed = list.splice(index, 1, ...replacement);
    const source = generator(new Choices(tree));
    if (source.length < best.source.length && !tried.has(source) && runs++ < RUNS_MAX) {
      tried.add(source);
      const { difference } = await check(source);
      if (difference?.kind === failure.difference.kind) {
        best = { source, difference };
        return true;
      }
    }
    list.splice(index, replacement.length, ...removed);
    return false;
  }

  for (let previous: Failure | undefined; previous !== best && runs < RUNS_MAX;) {
    previous = best;
    // Breadth first, so that whole steps go before their details are looked at.
    const queue = [tree];
    for (const { children, values } of queue) {
      for (let index = children.length - 1; index >= 0; index--)
        if (!(await attempt(children, index))) await attempt(children, index, emptyTree());
      for (const [index, value] of values.entries()) if (value > 0) await attempt(values, index, 0);
      queue.push(...children);
    }
  }
  return best;
}
