/**
 * Code coverage of a program is accurate for the driver's lines, regardless of how closure capture uses V8 and what
 * executors run.
 */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const volley = fileURLToPath(new URL("../../../packages/volley/dist/index.js", import.meta.url));

/**
 * Capture uses V8's debugger to find an arrow's `this` and the origin of evaluated code, and disables it in between.
 */
const PROGRAM = `
import { VolleyContext } from ${JSON.stringify(volley)};
class Scale { #factor = 5; get factor() { return this.#factor; } by = (x) => x * this.factor; }
const plus = new Function("return (x) => x + 1")();
const vc = await VolleyContext.create({ master: "local[1]" });
const rows = await vc.parallelize([1, 2], 1).map(new Scale().by).map(plus).collect();
await vc.stop();
if (rows.length === 3) {
  never();
}
console.log(rows.join());
`;

interface Report {
  readonly result: readonly {
    readonly url: string;
    readonly functions: readonly {
      readonly ranges: readonly { readonly startOffset: number; readonly endOffset: number; readonly count: number }[];
    }[];
  }[];
}

it("V8 coverage reports the lines that ran on the driver only", () => {
  const directory = mkdtempSync(join(tmpdir(), "volley-coverage-"));
  try {
    writeFileSync(join(directory, "main.mjs"), PROGRAM);
    const env = { ...process.env, NODE_V8_COVERAGE: join(directory, "counts") };
    const ran = spawnSync(process.execPath, [join(directory, "main.mjs")], { encoding: "utf8", env });
    expect(ran.stdout, ran.stderr).toBe("6,11\n");
    const reports = readdirSync(env.NODE_V8_COVERAGE).map(
      (name) => JSON.parse(readFileSync(join(env.NODE_V8_COVERAGE, name), "utf8")) as Report,
    );
    const ours = reports.flatMap(({ result }) => result).filter(({ url }) => url.endsWith("main.mjs"));
    expect(ours).toHaveLength(1);
    const ranges = ours[0]?.functions[0]?.ranges.slice(1) ?? [];
    const unused = ranges.filter(({ count }) => count === 0);
    expect(unused.map(({ startOffset, endOffset }) => PROGRAM.slice(startOffset, endOffset))).toEqual([
      "{\n  never();\n}",
    ]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
