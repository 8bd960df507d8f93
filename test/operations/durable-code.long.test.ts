/** Runs a script with `durable` in separate processes and projects, and changes one thing at a time. */

import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";

const root = mkdtempSync(join(tmpdir(), "volley-durable-code-"));
const scratch = join(root, "scratch");
const SECRET = "the-secret-3f9a";

const ORIGINAL = {
  limit: "100",
  field: "1",
  getter: "1",
  setup: "1",
  broadcast: "1",
  argument: "1",
  variable: SECRET,
  aliasedVariable: "1",
  addedFile: "1",
  importedModule: "1",
  packageVersion: "1.0.0",
  // These do not change the code.
  header: "",
  slots: "1",
  otherVariable: "1",
};
type Version = typeof ORIGINAL;

/** Each run has a new project directory. */
async function run(version: Version): Promise<{ row: string; log: string }> {
  const project = mkdtempSync(join(root, "project-"));
  const files = {
    "rates.txt": version.addedFile,
    "rules.mjs": `export const rule = ${version.importedModule};`,
    "node_modules/tiny/package.json": JSON.stringify({ name: "tiny", version: version.packageVersion }),
    "node_modules/tiny/index.js": `exports.release = () => "${version.packageVersion}";`,
    "main.mjs": `${version.header}
      import { readFileSync } from "node:fs";
      import { release } from "tiny";
      import { VolleyContext } from "volley";
      import { z } from "zod";
      const vc = await VolleyContext.create({ master: "local[${version.slots}]" });
      const Small = z.number().max(${version.limit});
      class Settings { static field = ${version.field}; }
      const config = { get value() { return ${version.getter}; } };
      const prepared = await vc.setup(() => ({ value: ${version.setup} }));
      const shared = vc.broadcast({ value: ${version.broadcast} });
      const rates = vc.addFile("rates.txt");
      const mode = () => { const settings = process.env; return settings.NIGHT_MODE; };
      const rows = vc.parallelize([500]).mapAsync(async (total) => [
        Small.safeParse(total).success, Settings.field, config.value, prepared.value, shared.value.value, process.argv[2],
        process.env.NIGHT_TOKEN.length, mode(), readFileSync(rates, "utf8"), (await import("./rules.mjs")).rule, release(),
      ].join());
      console.log(await (await rows.durable(${JSON.stringify(scratch)})).first());
      await vc.stop();`,
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
  symlinkSync(resolve("packages/volley"), join(project, "node_modules/volley"));
  symlinkSync(resolve("node_modules/zod"), join(project, "node_modules/zod"));
  const { variable, aliasedVariable, otherVariable } = version;
  const env = { ...process.env, NIGHT_TOKEN: variable, NIGHT_MODE: aliasedVariable, NIGHT_OTHER: otherVariable };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["main.mjs", version.argument], {
    cwd: project,
    env,
  });
  return { row: stdout, log: stderr };
}

let original: string;

beforeAll(async () => {
  original = (await run(ORIGINAL)).row;
});
afterAll(() => rmSync(root, { recursive: true }));

it("recognizes the same code in another directory, on other lines, with other slots and other variables", async () => {
  const { row, log } = await run({ ...ORIGINAL, header: "// A comment.\n\n", slots: "2", otherVariable: "2" });
  expect([row, readdirSync(scratch).length]).toEqual([original, 1]);
  expect(log).toMatch(/^.* \[RESULTS_REUSED\]\n$/);
});

it.each<[keyof Version, string, RegExp]>([
  ["limit", "1000", /because mapAsync .*main\.mjs/],
  ["field", "2", /because mapAsync/],
  ["getter", "2", /because mapAsync/],
  ["broadcast", "2", /because mapAsync/],
  ["argument", "2", /because mapAsync/],
  ["setup", "2", /because a function of vc.setup/],
  ["variable", `${SECRET}-2`, /NIGHT_TOKEN has changed/],
  ["aliasedVariable", "2", /NIGHT_MODE has changed/],
  ["addedFile", "2", /the added file rates.txt has changed/],
  ["importedModule", "2", /the module rules.mjs has changed/],
  ["packageVersion", "1.0.1", /the package tiny has changed/],
])("computes the rows again after a change of %s", async (name, value, warning) => {
  const before = readdirSync(scratch);
  const { row, log } = await run({ ...ORIGINAL, [name]: value });
  expect(row).not.toBe(original);
  expect(log).toMatch(warning);
  const added = join(scratch, String(readdirSync(scratch).find((each) => !before.includes(each))));
  expect(log + readFileSync(join(added, "_plan"), "utf8")).not.toContain(SECRET);
  // The next case is compared with the original again.
  rmSync(added, { recursive: true });
});
