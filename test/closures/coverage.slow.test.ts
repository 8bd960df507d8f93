/** Whoever measures coverage of a program gets true answers for the driver's lines, whatever capture asks of V8 and executors run. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const volley = fileURLToPath(new URL("../../packages/volley/dist/index.js", import.meta.url));

/** What an arrow's `this` is and where evaluated code comes from is asked of V8's debugger, which is switched off in between. */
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

it("counts of V8 say which lines have run, of the driver only", () => {
  const folder = mkdtempSync(join(tmpdir(), "volley-coverage-"));
  try {
    writeFileSync(join(folder, "main.mjs"), PROGRAM);
    const env = { ...process.env, NODE_V8_COVERAGE: join(folder, "counts") };
    const ran = spawnSync(process.execPath, [join(folder, "main.mjs")], { encoding: "utf8", env });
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
    rmSync(folder, { recursive: true, force: true });
  }
});
