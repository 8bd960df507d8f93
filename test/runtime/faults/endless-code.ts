/** Functions that never return, and their cancellation. */

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { expect } from "vitest";
import { VolleyContext, type VolleyError } from "volley";
import { temporaryDirectory } from "../../kit/marker-files.ts";

/** Returns a function that creates the file `entered` just before its endless part. */
export type EndlessCode = (entered: string) => () => unknown;

export const NATIVE_CODE: readonly (readonly [string, EndlessCode])[] = [
  [
    "a sort of 3 million numbers as strings",
    (entered) => () => {
      const numbers = Array.from({ length: 3_000_000 }, (_, index) => (index * 7919) % 3_000_017);
      writeFileSync(entered, "");
      for (;;) numbers.reverse().sort();
    },
  ],
  [
    "JSON.parse of 40 MB",
    (entered) => () => {
      const text = `[${'{"a":[1,2,3,{"b":"c"}]},'.repeat(1_700_000)}0]`;
      writeFileSync(entered, "");
      for (;;) JSON.parse(text);
    },
  ],
  [
    "brotli at maximum quality",
    (entered) => () => {
      const bytes = Buffer.from(Array.from({ length: 400_000 }, (_, index) => `${index * 7919} `).join(""));
      writeFileSync(entered, "");
      for (;;)
        brotliCompressSync(bytes, {
          params: { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_LGWIN]: 24 },
        });
    },
  ],
];

/** Cancels a job inside the function, and runs another job on the only slot. Times count from the cancellation. */
export async function cancelWhileIn(make: EndlessCode) {
  await using vc = await VolleyContext.create({ master: "local-cluster[1,1,256]", progress: false });
  const entered = join(temporaryDirectory(), "entered");
  const control = new AbortController();
  const outcome = vc
    .parallelize([1], 1)
    .map(make(entered))
    .count({ signal: control.signal })
    .catch((error: VolleyError) => error.code);
  await expect.poll(() => existsSync(entered)).toBe(true);
  const cancelledAt = performance.now();
  control.abort();
  const code = await outcome;
  const rejectedMs = performance.now() - cancelledAt;
  const nextSum = await vc.range(0, 10, 1, 2).sum();
  return { code, rejectedMs, nextSum, recoveredMs: performance.now() - cancelledAt };
}
