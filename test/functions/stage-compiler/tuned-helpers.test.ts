/** Stages call specialized copies of helper functions. Results and error locations match the original functions. */

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { onEveryMaster } from "../../kit/masters.ts";

function weigh(xs: readonly number[], rule: { readonly offset: number } | null): number {
  let sum = 0;
  for (let d = 0; d < xs.length; d++) {
    const large = xs[d]! * 2_654_435_761;
    sum += large % 1009;
  }
  return sum + (rule as { offset: number }).offset;
}

const VECTORS = Array.from({ length: 12 }, (_, length) => Array.from({ length }, (_, d) => d * 7 - 9));

onEveryMaster("a helper with loops and remainders", (context) => {
  it("returns the same results as on the driver", async () => {
    const f = (xs: number[]) => weigh(xs, { offset: 0.5 });
    expect(await context().parallelize(VECTORS, 2).map(f).collect()).toEqual(VECTORS.map(f));
  });

  it("fails at its own line", async () => {
    const lines = readFileSync(import.meta.filename, "utf8").split("\n");
    const line = lines.findIndex((text) => text.includes("return sum +")) + 1;
    const rows = context()
      .parallelize(VECTORS, 1)
      .map((xs) => weigh(xs, null));
    await expect(rows.collect()).rejects.toMatchObject({
      code: "USER_FUNCTION_FAILED",
      cause: { stack: expect.stringMatching(new RegExp(`at weigh .*tuned-helpers\\.test\\.ts:${line}:`)) },
    });
  });
});
