/** A random program as a text, run on a context and on arrays. */

import { writeFileSync } from "node:fs";
import type { VolleyContext } from "volley";
import { ArrayRdd, textOf } from "./array-rdd.ts";
import { Dice } from "./dice.ts";
import { Functions } from "./functions.ts";
import { prelude } from "./prelude.ts";
import { NUMBER, TEXT, type Term } from "./shapes.ts";
import { action, step } from "./steps.ts";

export interface Program {
  readonly prelude: string;
  /** Statements that know `vc` and `path`, and return the promise of some rows. */
  readonly body: string;
  /** Of the file at `path`. */
  readonly lines: readonly string[];
}

const FIELDS = ["", "a", "Bee", "Zü rich", "12", "2.5", " 7 ", "a b  c", "😀"];

export function programOf(seed: number, rowsMax: number): Program {
  const dice = new Dice(seed);
  const f = new Functions(dice);
  const [count, partitions, isFile] = [
    dice.pick(9, 60, 300, rowsMax),
    dice.isDirty ? 1 : dice.pick(1, 1, 2, 2, 3, 7),
    dice.likes("texts"),
  ];
  let rdd: Term = isFile
    ? [`vc.textFile(path, ${partitions})`, TEXT]
    : [`vc.range(0, ${count}, 1, ${partitions})`, NUMBER];
  for (let steps = 1 + dice.pick(0, 1, 1, 2, 2, 3, 5); steps > 0; steps--) rdd = step(f, rdd);
  const answer = action(f, rdd);
  const line = () =>
    Array.from({ length: dice.below(4) }, () => dice.pick(...FIELDS, String(dice.below(count)))).join();
  return {
    prelude: (dice.oneIn(4) ? "" : '"use strict";') + prelude(dice.pick(2, 5, 9, 18)),
    body: [...f.declarations, `return ${answer};`].join("\n"),
    lines: Array.from({ length: isFile ? count : 0 }, line),
  };
}

/** Undefined where the answers agree. `path` is of a file that may be written. */
export async function differenceIn(program: Program, vc: VolleyContext, path: string): Promise<string | undefined> {
  const run = new Function("vc", "path", `${program.prelude}\n${program.body}`);
  const answerOn = async (context: unknown) => ((await run(context, path)) as unknown[]).map(textOf).sort();
  writeFileSync(path, program.lines.map((line) => `${line}\n`).join(""));
  const wanted = await answerOn({
    range: (_: number, count: number) => new ArrayRdd(() => Array(count).keys()),
    textFile: () => new ArrayRdd(() => program.lines),
  }).catch(failureOf);
  const given = await answerOn(vc).catch(failureOf);
  await Promise.all([...vc.getPersistentRDDs().values()].map((rdd) => rdd.unpersist()));
  const at = [...wanted, undefined].findIndex((row, index) => row !== given[index]);
  return at < 0
    ? undefined
    : `${given.length} rows for ${wanted.length}; row ${at} is\n  ${given[at]}\ninstead of\n  ${wanted[at]}`;
}

/** The same for failures that both sides must have. Which of several bad rows comes first is not defined. */
function failureOf({ message, stack }: Error): string[] {
  if (/of empty array|without rows/.test(message)) return ["no rows to reduce"];
  return [
    /(?:^|threw )TypeError|NOT_A_PAIR|NOT_ITERABLE|UNSUPPORTED_KEY/.test(String(stack))
      ? "a function has thrown"
      : String(stack),
  ];
}
