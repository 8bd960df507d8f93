/** Ids, random numbers and unique names that would repeat between slots cause a warning, and similar code causes none. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";

const PACKAGE = `
  let last = 0;
  exports.nextId = (prefix) => { const id = ++last; return prefix ? prefix + id : String(id); };
  exports.nextHost = () => ["a", "b"][last++ % 2];
  exports.alea = (state) => () => (state = (state * 48271) % 2147483647);
  exports.Dice = class { seed(state) { this.roll = exports.alea(state); } };
  exports.Slugs = class { seen = Object.create(null); of(text) { return text + (this.seen[text] = (this.seen[text] ?? -1) + 1); } };
  exports.Cached = class { known = new Map(); of(text) { return this.known.set(text, [text]).get(text); } };`;

/** An expression for `made`, a task's use of it, and the code of the warning. */
const PROGRAMS: [made: string, use: string, code?: string][] = [
  ["0", "lib.nextId()", "SEQUENCE_REPEATED"],
  ["0", "nextId('row')", "SEQUENCE_REPEATED"],
  ["0", "lib.nextHost()"],
  ["await vc.setup(() => { let n = 0; return { next: () => n++ }; })", "made.next()", "SEQUENCE_REPEATED"],
  ["await vc.setup(() => { let n = 0; return (x) => { n++; return x; }; })", "made(row)"],
  ["await vc.setup(() => lib.alea(7))", "made()", "SEQUENCE_REPEATED"],
  ["vc.resource(() => { const draw = lib.alea(7); return { draw }; })", "made.get().draw()", "SEQUENCE_REPEATED"],
  ["await vc.setup(() => { const d = new lib.Dice(); d.seed(7); return d; })", "made.roll()", "SEQUENCE_REPEATED"],
  ["await vc.setup(() => { const draw = lib.alea(7); return [draw(), draw()]; })", "made[0]"],
  ["await vc.setup(() => (id) => new lib.Dice().seed(id))", "made(row)"],
  ["new lib.Slugs()", "made.of('title')", "CAPTURE_MODIFIED"],
  ["await vc.setup(() => ({ slugs: new lib.Slugs() }))", "made.slugs.of('title')", "SHARED_DATA_MODIFIED"],
  ["new lib.Cached()", "made.of('title')"],
  ["await vc.setup(() => new lib.Cached())", "made.of('title')"],
];

it("warns of exactly the programs whose values repeat", () => {
  const cwd = temporaryDirectory();
  mkdirSync(join(cwd, "node_modules/lib"), { recursive: true });
  writeFileSync(join(cwd, "node_modules/lib/index.js"), PACKAGE);
  const blocks = PROGRAMS.map(
    ([made, use]) =>
      `{ console.error("==="); const made = ${made}; await vc.range(0, 2, 1, 2).map((row) => ${use}).collect(); }`,
  );
  const script = `import lib, { nextId } from "lib";
    import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    const vc = await VolleyContext.create({ master: "local[1]" });
    ${blocks.join("\n")}
    await vc.stop();`;
  writeFileSync(join(cwd, "main.mjs"), script);
  const { stderr, status } = spawnSync(process.execPath, ["main.mjs"], { cwd, encoding: "utf8" });
  expect(status, stderr).toBe(0);
  const outputs = stderr.split("===").slice(1);
  const found = PROGRAMS.map(([made, use], at) => [made, use, ...(outputs[at]?.match(/(?<=\[)[A-Z_]+(?=\])/g) ?? [])]);
  expect(found).toEqual(PROGRAMS);
});
