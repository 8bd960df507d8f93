/** Generates, checks and shrinks the program of one seed. */

import { howToRepeat } from "../../kit/seeds.ts";
import { type Check, check, type Verdict } from "./compare.ts";
import type { Engine } from "./engines.ts";
import { Choices } from "./generator/choices.ts";
import type { Generator } from "./generator/program.ts";
import { shrink } from "./shrink.ts";

export interface SeedResult extends Verdict {
  /** The difference and a short program that shows it. */
  readonly report: string | undefined;
}

export async function fuzz(
  seed: number,
  generator: Generator,
  engines: readonly Engine[] | Check,
  { shrinks = true } = {},
): Promise<SeedResult> {
  const choices = new Choices(seed);
  const source = generator(choices);
  const checkSource: Check = typeof engines === "function" ? engines : (program) => check(program, engines);
  const verdict = await checkSource(source);
  if (verdict.difference === undefined) return { ...verdict, report: undefined };
  const found = { source, difference: verdict.difference };
  const { difference, source: shortest } = shrinks ? await shrink(generator, choices.tree, found, checkSource) : found;
  return { ...verdict, report: `seed ${seed}, ${difference.kind}\n${difference.details}\n\n${shortest}\n` };
}

/** The report for the first seed that shows a difference. */
export async function firstFailure(
  generator: Generator,
  engines: Parameters<typeof fuzz>[2],
  first: number,
  count: number,
) {
  for (let seed = first; seed < first + count; seed++) {
    const { report } = await fuzz(seed, generator, engines, { shrinks: false });
    if (report !== undefined) return `${report}\n${howToRepeat(seed, "npm run stress programs -- --every 1")}`;
  }
  return undefined;
}
