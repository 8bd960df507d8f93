import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { IDENTITY, withIdentity } from "../../scripts/release/identity.mjs";
import { PUBLIC_LIBRARIES, ROOT } from "../../scripts/workspace.mjs";
import { reportedValues } from "../kit/api-reports.ts";
import { INSTALL_TIMEOUT_MS, installNode } from "../kit/install.ts";

/** The largest acceptable size of the unpacked package. */
const INSTALLED_BYTES_MAX = 45 * 1024 * 1024;

const run = promisify(execFile);
const CONSUMERS = join(ROOT, "test/package/consumers");
const TYPES = join(ROOT, "node_modules/@types");
const TSC = join(ROOT, "node_modules/typescript/bin/tsc");

interface Packed {
  readonly filename: string;
  readonly unpackedSize: number;
  readonly files: readonly { readonly path: string }[];
}

/** Runs npm without the settings of the npm process that started this test. */
function npm(args: readonly string[], cwd: string): Promise<{ stdout: string; stderr: string }> {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)));
  return run("npm", [...args], { cwd, env });
}

/** `npm pack --json` prints an array or, in recent versions, an object keyed by package name. */
async function pack(packages: readonly string[], ...flags: readonly string[]): Promise<readonly Packed[]> {
  const workspaces = packages.flatMap((name) => ["-w", `packages/${name}`]);
  const { stdout } = await npm(["pack", "--json", ...workspaces, ...flags], ROOT);
  const packed = Object.values(JSON.parse(stdout) as Record<string, Packed>);
  expect(packed).toHaveLength(packages.length);
  return packed;
}

const directory = mkdtempSync(join(tmpdir(), "volley-package-"));
let installed: string;
let packed: Packed;
let installWarnings: string;

beforeAll(async () => {
  await run(process.execPath, ["scripts/build.mjs"], { cwd: ROOT }).catch(
    (error: { stdout: string; stderr: string }) => {
      throw new Error(`the build failed:\n${error.stdout}${error.stderr}`);
    },
  );
  [packed] = (await pack(["volley"], "--pack-destination", directory)) as [Packed];
  const project = join(directory, "project");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), JSON.stringify({ name: "consumer", private: true, type: "module" }));
  installWarnings = await install(project);
  for (const name of readdirSync(CONSUMERS)) copyFileSync(join(CONSUMERS, name), join(project, name));
  installed = join(project, "node_modules/volley");
}, 300_000);

afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Installs the tarball and returns npm's warnings. Dependencies are linked from the workspace, so no registry is needed. */
async function install(cwd: string): Promise<string> {
  const flags = ["--offline", "--no-audit", "--no-fund", "--no-bin-links"];
  const arrow = join(ROOT, "node_modules/apache-arrow");
  return (await npm(["install", ...flags, join(directory, packed.filename), arrow], cwd)).stderr;
}

const project = (): string => join(directory, "project");

describe("volley, packed and installed into an empty directory", () => {
  it("is small, depends only on apache-arrow, and installs without warnings or scripts", () => {
    expect(installWarnings).toBe("");
    expect(packed.unpackedSize).toBeLessThan(INSTALLED_BYTES_MAX);
    expect(readdirSync(join(project(), "node_modules")).filter((name) => !name.startsWith("."))).toEqual([
      "apache-arrow",
      "volley",
    ]);
    const manifest = JSON.parse(readFileSync(join(installed, "package.json"), "utf8"));
    expect(manifest.scripts).toBeUndefined();
    expect(Object.keys(manifest.dependencies)).toEqual(["apache-arrow"]);
    expect(manifest.preferUnplugged).toBe(true); // Node cannot start programs from inside Yarn's archives.
  });

  it("says on Node 22 which version it needs", { timeout: INSTALL_TIMEOUT_MS }, async () => {
    const sentence = /Volley needs Node 26\.15 or later, but this is Node 22\.\d+\.\d+\./;
    const programs = [["module.mjs"], ["common.cjs"], [join(installed, "bin/volley.js"), "--help"]];
    const scripts = [[join(ROOT, "scripts/start.mjs")], [join(ROOT, "scripts/run-tool.mjs"), "vitest", "run"]];
    for (const args of [...programs, ...scripts])
      await expect(run(installNode(22), args, { cwd: project() })).rejects.toThrow(sentence);
  });

  it("loads every subpath, and runs TypeScript in a CommonJS package", async () => {
    const node = process.execPath;
    const names = JSON.stringify(["volley", ...PUBLIC_LIBRARIES.map((name) => `volley/${name}`)]);
    const script = `Promise.all(${names}.map(async (name) => {
      const imported = await import(name);
      return Object.entries(require(name)).every(([key, value]) => imported[key] === value);
    })).then((same) => console.log(same.every(Boolean)));`;
    const options = { cwd: project() };
    expect(await run(node, ["--input-type=commonjs", "-e", script], options)).toEqual({
      stdout: "true\n",
      stderr: "",
    });

    const cwd = join(project(), "commonjs");
    mkdirSync(cwd);
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ type: "commonjs" }));
    const job = `import { VolleyContext } from "volley";
      const vc = await VolleyContext.create({ master: "local[1]" });
      console.log(await vc.range(0, 4).map((x: number) => x * 2).sum());
      await vc.stop();`;
    writeFileSync(join(cwd, "job.ts"), job);
    expect(await run(node, [join(installed, "bin/volley.js"), "run", "job.ts"], { cwd })).toEqual({
      stdout: "12\n",
      stderr: "",
    });
  });

  for (const consumer of ["module.mjs", "common.cjs"]) {
    it(`runs a job from ${consumer}`, async () => {
      const { stdout, stderr } = await run(process.execPath, [consumer], { cwd: project() });
      expect(JSON.parse(stdout)).toEqual({
        rows: [
          ["even", 18],
          ["odd", 12],
        ],
        failed: "USER_FUNCTION_FAILED",
      });
      expect(stderr).toBe("");
    });
  }

  it.each([
    ["module", `import { VolleyContext } from "volley"; import * as arrow from "apache-arrow";`],
    ["commonjs", `const { VolleyContext } = require("volley"); const arrow = require("apache-arrow");`],
  ])("exchanges tables with the application's apache-arrow: %s", async (type, imports) => {
    const script = `${imports}
      VolleyContext.create({ master: "local[1]" }).then(async (vc) => {
        const source = arrow.tableFromJSON([{ name: "a" }, { name: "b" }]);
        const table = await vc.fromArrow(source, 2).toArrow({ schema: source.schema });
        const inferred = await vc.fromArrow(table).toArrow();
        await vc.stop();
        const names = [table, inferred].flatMap((one) => [...arrow.tableFromIPC(arrow.tableToIPC(one)).getChild("name")]);
        console.log(JSON.stringify([inferred instanceof arrow.Table, names]));
      });`;
    const { stdout } = await run(process.execPath, [`--input-type=${type}`, "-e", script], { cwd: project() });
    expect(JSON.parse(stdout)).toEqual([true, ["a", "b", "a", "b"]]);
  });

  it("does not load apache-arrow before it is used", async () => {
    const script = `require("volley"); console.log(Object.keys(require.cache).some((path) => path.includes("apache-arrow")))`;
    const { stdout } = await run(process.execPath, ["--input-type=commonjs", "-e", script], { cwd: project() });
    expect(stdout.trim()).toBe("false");
  });

  for (const name of PUBLIC_LIBRARIES) {
    it(`provides volley/${name} to import and require`, async () => {
      const script = `import("volley/${name}").then((imported) => {
        const entries = Object.entries(require("volley/${name}"));
        console.log(entries.length > 0 && entries.every(([name, value]) => imported[name] === value));
      });`;
      const { stdout } = await run(process.execPath, ["--input-type=commonjs", "-e", script], { cwd: project() });
      expect(stdout).toBe("true\n");
    });
  }

  it("provides only the documented exports of volley/extend, and no internal entry", async () => {
    const script = `const names = Object.keys(await import("volley/extend")).filter((name) => name !== "default");
      console.log(JSON.stringify([names, await import("volley/internal").catch((error) => error.code)]));`;
    const { stdout } = await run(process.execPath, ["--input-type=module", "-e", script], { cwd: project() });
    expect(JSON.parse(stdout)).toEqual([reportedValues("extend"), "ERR_PACKAGE_PATH_NOT_EXPORTED"]);
  });

  it.each(["esm", "cjs"] as const)("asks to be marked as external when a user bundles it to %s", async (format) => {
    const entry = join(project(), "bundled.mjs");
    writeFileSync(entry, `import { VolleyContext } from "volley"; console.log(typeof VolleyContext);`);
    const outfile = join(directory, `bundled.${format === "esm" ? "mjs" : "cjs"}`);
    await build({ entryPoints: [entry], outfile, bundle: true, platform: "node", format, logLevel: "silent" });
    await expect(run(process.execPath, [outfile])).rejects.toThrow(/Mark "volley" as external/);
  });

  it("is one copy for import and require, and works in a test runner's VM context", async () => {
    const script = `import volley, { RDD, VolleyError } from "volley";
      import { createRequire } from "node:module";
      import { readFileSync } from "node:fs";
      import vm from "node:vm";
      const require = createRequire(process.cwd() + "/x.js");
      const language = vm.runInNewContext("Object.getOwnPropertyNames(globalThis)");
      const names = [...Object.getOwnPropertyNames(globalThis).filter((name) => !language.includes(name)), "Uint8Array", "ArrayBuffer"];
      const context = vm.createContext(Object.fromEntries(names.map((name) => [name, globalThis[name]])));
      const file = require.resolve("volley");
      const module = { exports: {} };
      vm.runInContext("(function(module, exports, require, __filename){" + readFileSync(file, "utf8") + "})", context)(module, module.exports, require, file);
      const vc = await module.exports.VolleyContext.create({ master: "local[1]" });
      vm.runInContext("globalThis.setTimeout = () => { throw new Error('faked') }", context);
      const rows = vm.runInContext("(vc) => vc.parallelize([new Date(5)]).map((row) => ({ at: row }))", context)(vc);
      const [row] = await rows.collect();
      const failed = await rows.map((row) => row.no.where).collect().catch((error) => error);
      await vc.stop();
      console.log(JSON.stringify({
        one: volley.RDD === RDD && require("volley").VolleyError === VolleyError,
        own: [row.at instanceof vm.runInContext("Date", context), failed instanceof vm.runInContext("Error", context)],
      }));`;
    const { stdout } = await run(process.execPath, ["--input-type=module", "-e", script], { cwd: project() });
    expect(JSON.parse(stdout)).toEqual({ one: true, own: [true, true] });
  });

  it.each([
    // First with Node's types and without the DOM, then with only the compiler's default libraries.
    { module: "nodenext", moduleResolution: "nodenext", lib: ["es2022"], types: ["node"], typeRoots: [TYPES] },
    { module: "esnext", moduleResolution: "bundler", types: [] },
    // A CommonJS project whose module setting does not allow `require` of an ES module.
    { module: "node16", moduleResolution: "node16", types: [], file: "typed.cts" },
  ])("has types that check without skipLibCheck: $moduleResolution", async ({ file = "typed.ts", ...resolution }) => {
    const options = { ...resolution, target: "es2022", strict: true, noEmit: true, skipLibCheck: false };
    const config = `tsconfig.${resolution.moduleResolution}.json`;
    const libraries = PUBLIC_LIBRARIES.map((name) => `export * as ${name} from "volley/${name}";\n`);
    writeFileSync(join(project(), file), readFileSync(join(CONSUMERS, "typed.ts"), "utf8") + libraries.join(""));
    writeFileSync(join(project(), config), JSON.stringify({ compilerOptions: options, files: [file] }));
    const checked = await run(process.execPath, [TSC, "-p", config, "--singleThreaded"], { cwd: project() }).catch(
      (error) => error,
    );
    expect(checked.stdout).toBe("");
  });
});

describe("the guide's first example, in a project created with npm init", () => {
  const readme = readFileSync(join(ROOT, "README.md"), "utf8");
  const guide = readFileSync(join(ROOT, "docs/guide/getting-started.md"), "utf8");
  const section = guide.slice(guide.indexOf("## Use it as a library"));
  const block = (language: string): string =>
    new RegExp(`\`\`\`${language}(?: output)?\\n(.*?)\`\`\``, "s").exec(section)?.[1] ?? "";
  const cwd = join(directory, "word-count");

  beforeAll(async () => {
    mkdirSync(cwd);
    await npm(["init", "-y"], cwd);
    await install(cwd);
  });

  it("names the tarball that npm pack writes, while the package has no name on npm", () => {
    const unnamed = { ...IDENTITY, packageName: null };
    expect(withIdentity(section, unnamed)).toContain(`# or ../volley/${packed.filename}`);
    expect(withIdentity(readme, unnamed)).toContain(`--package ./${packed.filename} volley init`);
  });

  it("makes a project from volley init depend on the tarball", async () => {
    const app = join(directory, "my-app");
    // With this directory in place, init does not run npm install, which would need the registry.
    mkdirSync(join(app, "node_modules/volley"), { recursive: true });
    await run(process.execPath, [join(cwd, "node_modules/volley/bin/volley.js"), "init", app]);
    const { dependencies } = JSON.parse(readFileSync(join(app, "package.json"), "utf8"));
    expect(dependencies).toEqual({ volley: `file:../${packed.filename}` });
  });

  it.each([
    { runner: "node", args: [], file: "word-count.mjs" },
    { runner: "tsx", args: [join(ROOT, "node_modules/tsx/dist/cli.mjs")], file: "word-count.ts" },
  ])("prints the stated output under $runner", async ({ runner, args, file }) => {
    expect(section).toContain(`${runner} ${file}`);
    expect(block("text")).not.toBe("");
    writeFileSync(join(cwd, file), block("js"));
    const { stdout, stderr } = await run(process.execPath, [...args, file], { cwd });
    expect({ stdout, stderr }).toEqual({ stdout: block("text"), stderr: "" });
  });
});

describe("the workspaces", () => {
  it("can be packed: built files, types and sources, no tests", async () => {
    for (const { files } of await pack(["engine", "driver", "executor"], "--dry-run")) {
      const paths = files.map((file) => file.path);
      expect(paths.some((path) => /^dist\/.*\.js$/.test(path))).toBe(true);
      expect(paths.some((path) => /^dist\/.*\.d\.ts$/.test(path))).toBe(true);
      expect(paths.some((path) => /^src\/.*\.ts$/.test(path))).toBe(true);
      expect(paths.filter((path) => /\.test\./.test(path))).toEqual([]);
    }
  });
});
