/** Builds the package with two sample libraries, and checks how their bundles relate to the main one. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { bundle } from "../../scripts/bundle.mjs";
import { ROOT } from "../../scripts/workspace.mjs";

const libraries = { greeting: "test/package/libraries/greeting.ts", party: "test/package/libraries/party.js" };
let project: string;
let dist: string;

beforeAll(async () => {
  project = mkdtempSync(join(tmpdir(), "volley-libraries-"));
  dist = join(project, "node_modules/volley/dist");
  await bundle({ dist, libraries });
  const manifest = JSON.parse(readFileSync(join(ROOT, "packages/volley/package.json"), "utf8"));
  // Each sample is exported in the same way as a real library.
  for (const name of Object.keys(libraries))
    manifest.exports[`./${name}`] = JSON.parse(JSON.stringify(manifest.exports["./graph"]).replaceAll("graph", name));
  writeFileSync(join(dist, "../package.json"), JSON.stringify(manifest));
  // Provides the dependencies that are not bundled.
  symlinkSync(join(ROOT, "node_modules"), join(dist, "node_modules"));
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

/** Runs an ES module in the project and returns the JSON that it prints. */
function run(script: string): unknown {
  const prelude = `import { createRequire } from "node:module"; const require = createRequire(import.meta.url);`;
  writeFileSync(join(project, "script.mjs"), `${prelude}\n${script}`);
  return JSON.parse(execFileSync(process.execPath, ["script.mjs"], { cwd: project, encoding: "utf8" }));
}

it("a library shares RDD and VolleyError with the main entry, and its transformations run", () => {
  const result = run(`import { greet } from "volley/greeting";
    import { VolleyContext, VolleyError } from "volley";
    const vc = await VolleyContext.create({ master: "local[1]" });
    const rows = await greet(vc.parallelize(["ada", "bob"])).collect();
    await vc.stop();
    let error;
    try { greet([]); } catch (thrown) { error = thrown; }
    console.log(JSON.stringify({ rows, sameError: error.constructor === VolleyError }));`);
  expect(result).toEqual({ rows: ["hello ada", "hello bob"], sameError: true });
});

it("import, require and other libraries all get the same copy of a library", () => {
  const result = run(`import { Greeting } from "volley/greeting";
    const required = require("volley/greeting").Greeting === Greeting;
    const fromLibrary = require("volley/party").greeting instanceof Greeting;
    console.log(JSON.stringify({ required, fromLibrary, name: Greeting.name }));`);
  expect(result).toEqual({ required: true, fromLibrary: true, name: "Greeting" });
});

it("a library is loaded only when it is imported", () => {
  const result =
    run(`const loaded = () => Object.keys(require.cache).filter((path) => /greeting|party/.test(path)).length;
    await import("volley");
    const before = loaded();
    await import("volley/greeting");
    console.log(JSON.stringify([before, loaded()]));`);
  expect(result).toEqual([0, 1]);
  expect(readFileSync(join(dist, "code/volley.cjs"), "utf8")).not.toContain("greet: names");
});

it("a library's bundle contains only the library's own code", () => {
  const { sources } = JSON.parse(readFileSync(join(dist, "code/greeting.cjs.map"), "utf8"));
  expect(sources).toEqual([expect.stringMatching(/greeting\.ts$/)]);
});

it("the build rejects an import of another library's internals", async () => {
  const source = join(project, "deep.js");
  writeFileSync(source, `export { x } from "@volley/greeting/internal.js";`);
  const build = bundle({ dist: join(project, "rejected"), libraries: { deep: source, ...libraries } });
  await expect(build).rejects.toThrow(/Import "volley\/greeting" instead/);
});
