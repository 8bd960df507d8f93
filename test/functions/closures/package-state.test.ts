/** A package's object that makes names unique fails its task. Its caches, and the counters and seeds of a slot, do not. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";

const PACKAGE = `
  let last = 0;
  exports.nextId = (prefix) => { const id = ++last; return prefix ? prefix + id : String(id); };
  exports.alea = (state) => () => (state = (state * 48271) % 2147483647);
  exports.Slugs = class { seen = Object.create(null); of(text) { return text + (this.seen[text] = (this.seen[text] ?? -1) + 1); } };
  exports.Cached = class { known = new Map(); of(text) { return this.known.set(text, [text]).get(text); } };`;

/** An expression for `made`, a task's use of it, and the code of the error. */
const PROGRAMS: [made: string, use: string, code?: string][] = [
  ["0", "lib.nextId()"],
  ["await vc.setup(() => lib.alea(7))", "made()"],
  ["new lib.Slugs()", "made.of('title')", "CAPTURE_MODIFIED"],
  ["await vc.setup(() => ({ slugs: new lib.Slugs() }))", "made.slugs.of('title')", "SHARED_DATA_MODIFIED"],
  ["new lib.Cached()", "made.of('title')"],
  ["await vc.setup(() => new lib.Cached())", "made.of('title')"],
];

it("fails only for the names that an object has given out", () => {
  const cwd = temporaryDirectory();
  mkdirSync(join(cwd, "node_modules/lib"), { recursive: true });
  writeFileSync(join(cwd, "node_modules/lib/index.js"), PACKAGE);
  const blocks = PROGRAMS.map(
    ([made, use]) =>
      `{ console.error("==="); const made = ${made}; await vc.range(0, 2, 1, 2).map((row) => ${use}).collect().catch(print); }`,
  );
  const script = `import lib from "lib";
    import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    const vc = await VolleyContext.create({ master: "local[1]" });
    const print = ({ code }) => console.error("failed with", code);
    ${blocks.join("\n")}
    await vc.stop();`;
  writeFileSync(join(cwd, "main.mjs"), script);
  const { stderr, status } = spawnSync(process.execPath, ["main.mjs"], { cwd, encoding: "utf8" });
  expect(status, stderr).toBe(0);
  const outputs = stderr.split("===").slice(1);
  const found = PROGRAMS.map(([made, use], at) => [
    made,
    use,
    ...(outputs[at]?.match(/(?<=failed with )\w+|\[[A-Z_]+\]/g) ?? []),
  ]);
  expect(found).toEqual(PROGRAMS);
});
