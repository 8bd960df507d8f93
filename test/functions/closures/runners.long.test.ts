import { join } from "node:path";
import { captureEnvelope } from "@volley/driver/internal/capture/capture.js";
import { beforeAll, describe, expect, it } from "vitest";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.js";
import { captureAll } from "./fixtures/capture-all.js";
import { cases } from "./fixtures/cases.js";
import { deepCases } from "./fixtures/deep-cases.js";
import { runPrograms } from "./random-programs.js";
import { buildTools, deserializeInChild, out, RUNNERS, runCases } from "./runners.js";

/**
 * To run other seeds: `CLOSURES=1000-2000 npm test -- test/functions/closures/runners`. To reproduce one failure:
 * `CLOSURES=1234`.
 */
const [FIRST = 1, LAST = FIRST] = (process.env["CLOSURES"] ?? "1-30").split("-").map(Number);

describe("a deserialized function returns the same result as the original", () => {
  beforeAll(buildTools);
  for (const runner of RUNNERS) {
    it(
      `captured under: ${runner.name}`,
      async () => {
        const outcomes = await runCases(runner);
        expect(outcomes.length).toBeGreaterThanOrEqual(runner.isPlain === true ? 20 : Object.keys(cases).length);
        expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
      },
      runner.nodeVersion === undefined ? 60_000 : INSTALL_TIMEOUT_MS,
    );
  }
  it("captured under: vitest", async () => {
    const file = join(out, "vitest.bin");
    await captureAll({ ...cases, ...deepCases }, captureEnvelope, file);
    expect(deserializeInChild(file).filter(({ ok }) => !ok)).toEqual([]);
  }, 60_000);
  it(`in random programs ${FIRST} to ${LAST}`, async () => {
    const outcomes = await runPrograms(Array.from({ length: LAST - FIRST + 1 }, (_, index) => FIRST + index));
    expect(outcomes.length).toBeGreaterThan(0);
    expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
  }, 120_000);
});
