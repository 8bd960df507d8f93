/** Compares programs with the recorded answers of Apache Spark. See kit/area.ts. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext, VolleyError } from "volley";
import { ALL_PROGRAMS } from "./cases/all.ts";
import { type Program, sourceHash } from "./kit/area.ts";
import { type Encoded, encode, snapToExpected, sortedByJson } from "./kit/encode.ts";
import { Toolbox } from "./kit/toolbox.ts";

interface Answer {
  readonly asked: string;
  readonly value?: Encoded;
  readonly throws?: string;
}

const DELIBERATE_DIFFERENCES: Readonly<Record<string, Encoded>> = {
  // Quotes group the words of a command, whereas Spark cuts inside them.
  "kinds: pipe cuts a command at white space, quotes or not": ["a|b  c|"],
  // Over a single partition, `fold` gives the answer of a loop, whereas Spark applies the initial value twice.
  "action: reduce, fold and aggregate in 1": [45, 46, 725_760, 65, 9, 9],
  "action: fold of the empty RDD in 1": [1, 6],
  "endings: seed 37": [[], 2, 18, [], 0],
};

let vc: VolleyContext;
beforeAll(async () => {
  const master = process.env["MASTER"] ?? "local[2]"; // every master returns the same answers
  // Spark answers these programs, which Volley refuses by default.
  const warnings = { MERGE_DEPENDS_ON_PARTITIONS: "warn", STRING_FLATTENED: "warn" } as const;
  vc = await VolleyContext.create({ master, defaultParallelism: 2, appName: "answers", logLevel: "silent", warnings });
});
afterAll(() => vc.stop());

for (const area of new Set(ALL_PROGRAMS.map((program) => program.area))) {
  const answers = JSON.parse(readFileSync(join(import.meta.dirname, `answers/${area}.json`), "utf8"));
  describe(area, () => {
    for (const program of ALL_PROGRAMS.filter((one) => one.area === area)) {
      it(program.name, () => check(program, answers[program.name]));
    }
  });
}

async function check(program: Program, answer: Answer | undefined): Promise<void> {
  if (answer?.asked !== sourceHash(program))
    throw new Error("No Spark answer is recorded for this source. Run npm run record spark");
  const toolbox = new Toolbox();
  try {
    if (answer.throws !== undefined) {
      await expect((async () => program.volley(vc, toolbox))()).rejects.toBeInstanceOf(VolleyError);
      return;
    }
    const got = encode(await program.volley(vc, toolbox));
    const expected = DELIBERATE_DIFFERENCES[`${program.area}: ${program.name}`] ?? (answer.value as Encoded);
    if (program.mode === "multiset") expect(sortedByJson(got as Encoded[])).toEqual(expected);
    else expect(program.mode === "near" ? snapToExpected(got, expected) : got).toEqual(expected);
  } finally {
    toolbox.cleanUp();
  }
}
