/** Executors see a package's configuration, however the program writes it and whichever tool compiles the program. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const PACKAGE = `
  const loadedBy = process.pid;
  exports.settings = { zone: "default", pattern: /default/, headers: {}, tags: [], removable: 1 };
  exports.Kind = function Kind() {};
  exports.setZone = (zone) => { exports.settings.zone = zone; };
  exports.configure = (changes) => Object.assign(exports.settings, changes);
  exports.addMethod = (kind, name, method) => { kind.prototype[name] = method; };
  exports.engine = { mixin(place) { var self = this; self.place = place; } };
  exports.describe = () => {
    const { zone, pattern, headers, tags, removable = "changed" } = exports.settings;
    const values = [zone, pattern.source, headers.accept, tags[0], removable, new exports.Kind().extra?.(), exports.engine.place];
    return values.includes("changed") ? "changed" : loadedBy === process.pid ? "loaded" : "copied";
  };`;

/** Each of these modules configures its own copy of the package. Most leave no function behind for V8 to list. */
const CONFIGURATIONS: Readonly<Record<string, string>> = {
  call: `import { setZone } from "pkg"; setZone("changed");`,
  objectAssign: `import { configure } from "pkg"; configure({ zone: "changed" });`,
  alias: `import { settings } from "pkg"; const mine = settings; mine.zone = "changed";`,
  aliasOfMember: `import pkg from "pkg"; const mine = pkg.settings; mine.zone = "changed";`,
  replacedObject: `import * as pkg from "pkg"; const mine = pkg.settings; mine.pattern = /changed/;`,
  destructuring: `import pkg from "pkg"; const { setZone: set } = pkg; set("changed");`,
  computedKey: `import pkg from "pkg"; for (const key of ["accept"]) pkg.settings.headers[key] = "changed";`,
  addedMethod: `import { addMethod, Kind } from "pkg"; addMethod(Kind, "extra", () => "changed");`,
  arrayMethod: `import { settings } from "pkg"; settings.tags.push("changed");`,
  deletion: `import { settings } from "pkg"; delete settings.removable;`,
  helper: `import pkg from "pkg"; const merge = Object.assign; merge(pkg.settings, { zone: "changed" });`,
  importedLate: `import { setZone } from "pkg"; setZone("changed");`,
  aliasOfThis: `import { engine } from "pkg"; engine.mixin("changed");`,
};
const NAMES = [...Object.keys(CONFIGURATIONS), "untouched"];

const MAIN = `
  import { writeFileSync } from "node:fs";
  import { setFlagsFromString } from "node:v8";
  import { runInNewContext } from "node:vm";
  import { VolleyContext } from "volley";
  ${Object.keys(CONFIGURATIONS)
    .filter((name) => name !== "importedLate")
    .map((name) => `import "./${name}.ts";`)
    .join("\n")}
  ${NAMES.map((name) => `import { describe as ${name} } from "${name}";`).join("\n")}
  export async function main() {
    // V8 discards the code of a function that has not run for several collections.
    setFlagsFromString("--expose-gc");
    for (let count = 0; count < 12; count++) runInNewContext("gc")();
    const vc = await VolleyContext.create({ master: "local-cluster[1,1,256]" });
    const states = vc.parallelize([0], 1).map(() => ({ ${NAMES.map((name) => `${name}: ${name}()`).join(", ")} }));
    await states.first();
    await import("./importedLate.ts");
    writeFileSync("states.json", JSON.stringify(await states.first()));
    await vc.stop();
  }`;

const TSX = ["--import", import.meta.resolve("tsx"), "start.ts"];

it.each([
  ["ES modules", "module", TSX],
  ["CommonJS", "commonjs", TSX],
  ["Vitest", "module", [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--globals"]],
])("copies the configured packages, and loads the others, with %s", (_, type, args) => {
  const directory = temporaryDirectory();
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  };
  for (const name of NAMES) write(`node_modules/${name}/index.js`, PACKAGE);
  for (const [name, text] of Object.entries(CONFIGURATIONS)) write(`${name}.ts`, text.replace('"pkg"', `"${name}"`));
  symlinkSync(join(ROOT, "packages/volley"), join(directory, "node_modules/volley"));
  write("package.json", JSON.stringify({ type }));
  write("main.ts", MAIN);
  write("start.ts", `import { main } from "./main.ts"; main();`);
  write("main.test.ts", `import { main } from "./main.ts"; it("runs", main, 60_000);`);
  write("vitest.config.mjs", "export default { test: { server: { deps: { external: [/volley.dist/] } } } };");

  const { NODE_OPTIONS: _options, VITEST: _vitest, ...env } = process.env;
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: directory, encoding: "utf8", env });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(JSON.parse(readFileSync(join(directory, "states.json"), "utf8"))).toEqual(
    Object.fromEntries(NAMES.map((name) => [name, name === "untouched" ? "loaded" : "changed"])),
  );
});

it("fails if a copied package keeps its configuration in the global object", () => {
  const directory = temporaryDirectory();
  mkdirSync(join(directory, "node_modules/audit"), { recursive: true });
  symlinkSync(join(ROOT, "packages/volley"), join(directory, "node_modules/volley"));
  const files = {
    "node_modules/audit/index.js": `const root = globalThis;
      const shared = () => (root.__audit ??= {});
      exports.configure = (settings) => { Object.assign(shared(), settings); };
      exports.target = () => shared().target;`,
    "main.mjs": `import { configure, target } from "audit";
      import { VolleyContext } from "volley";
      configure({ target: "log" });
      const vc = await VolleyContext.create({ master: "local[1]" });
      console.log(await vc.range(0, 1).map(() => target()).first());
      await vc.stop();`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const { status, stdout, stderr } = spawnSync(process.execPath, ["main.mjs"], { cwd: directory, encoding: "utf8" });
  expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
  expect(stderr).toMatch(/audit.* only on the driver.*vc\.setup/);
});
