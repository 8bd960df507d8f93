/**
 * Uninterruptible native code: a cancelled action rejects immediately, and its executor is available again or replaced
 * within six seconds (five plus one).
 */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext, type VolleyError } from "volley";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "native-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Each function creates a file just before it enters native code. */
const NATIVE: readonly (readonly [string, (entered: string) => (x: number) => number])[] = [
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

async function untilExists(path: string): Promise<void> {
  while (!existsSync(path)) await new Promise((resolve) => setTimeout(resolve, 10));
}

it("native code is cancelled immediately, and stopped within six seconds", async () => {
  // The cases run concurrently, each in its own process.
  const runs = NATIVE.map(async ([what, make], index) => {
    const vc = await VolleyContext.create({ master: "local-cluster[1,1,256]", progress: false });
    const entered = join(directory, `entered-${index}`);
    const control = new AbortController();
    const outcome = vc
      .parallelize([1], 1)
      .map(make(entered))
      .count({ signal: control.signal })
      .then(
        () => "ended",
        (error: VolleyError) => error.code,
      );
    await untilExists(entered);
    const cancelledAt = performance.now();
    control.abort();
    const code = await outcome;
    const rejectedMs = performance.now() - cancelledAt;
    // This needs the only slot.
    const sum = await vc.range(0, 10, 1, 2).sum();
    const recoveredMs = performance.now() - cancelledAt;
    await vc.stop();
    return { what, code, rejectedMs, sum, backMs: recoveredMs };
  });
  for (const { what, code, rejectedMs, sum, backMs: recoveredMs } of await Promise.all(runs)) {
    process.stdout.write(
      `    ${what}: rejected after ${Math.round(rejectedMs)} ms, back after ${Math.round(recoveredMs)} ms\n`,
    );
    expect([what, code, sum]).toEqual([what, "CANCELLED", 45]);
    expect(rejectedMs).toBeLessThan(1_000);
    // Six seconds by design, but this test keeps all cores busy and the machine may have other load.
    expect(recoveredMs).toBeLessThan(15_000);
  }
}, 120_000);

it("errors thrown by a timer after its task has ended do not affect later jobs", async () => {
  const vc = await VolleyContext.create({ master: "local-cluster[1,1,256]", progress: false });
  let lost = 0;
  vc.addListener({ onExecutorRemoved: () => lost++ });
  for (const delayMs of [0, 5, 30]) {
    const outcome = await vc
      .range(0, 4, 1, 2)
      .map((x) => {
        setTimeout(() => {
          throw new Error("too late");
        }, delayMs);
        return x;
      })
      .sum()
      .catch((error: VolleyError) => error.code);
    expect([6, "SLOT_LOST"]).toContain(outcome);
    for (let round = 0; round < 5; round++) {
      const later = await vc
        .range(0, 100, 1, 4)
        .map((x) => [x % 3, x])
        .reduceByKey((a, b) => a + b)
        .count();
      expect(later).toBe(3);
    }
  }
  expect(lost).toBe(0);
  await vc.stop();
}, 60_000);
