import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { bundledPackages } from "../../scripts/third-party.mjs";
import { DIST, ROOT, readJson } from "../../scripts/workspace.mjs";

const CODE = join(DIST, "code");

/** Returns the directories of the third-party packages in a bundle, according to its source map. */
function packagesIn(bundle: string): string[] {
  const map = bundle === "ui" ? join(DIST, "ui/ui.js.map") : join(CODE, `${bundle}.cjs.map`);
  const { sources } = readJson<{ sources: string[] }>(map);
  const directories = sources.flatMap((source) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(source)?.[0] ?? []);
  // The source map of dagre names its inlined copy of graphlib, which npm installs at the top level.
  return [...new Set(directories)].map((directory) =>
    join(CODE, directory.replace("@dagrejs/dagre/node_modules/", "")),
  );
}

/** Runs an ES module against the built package and returns the JSON that it prints. */
function run(script: string): unknown {
  const options = { cwd: join(ROOT, "test"), encoding: "utf8", stdio: "pipe" } as const;
  return JSON.parse(execFileSync(process.execPath, ["--input-type=module", "--eval", script], options));
}

describe("the bundled programs", () => {
  it("a slot has neither HTTP nor zod", () => {
    expect(packagesIn("slot").filter((name) => /\/(undici|fastify|zod|pino|apache-arrow)$/.test(name))).toEqual([]);
  });

  it("the web UI's browser code is not part of the main bundle", () => {
    const hasPreact = (bundle: string) => packagesIn(bundle).some((directory) => directory.endsWith("/preact"));
    expect([hasPreact("ui"), hasPreact("volley")]).toEqual([true, false]);
  });

  it.each(["volley", "executor"])("%s has none of the packages that it never or rarely runs", (program) => {
    const unused = /\/(pino|ajv|semver|light-my-request|prom-client|tar|acorn-typescript)$/;
    expect(packagesIn(program).filter((name) => unused.test(name))).toEqual([]);
    const { sources } = readJson<{ sources: string[] }>(join(CODE, `${program}.cjs.map`));
    expect(
      sources.filter((source) => /client-h2\.js$|locales\/(?!(en|index)\.js)/.test(source) && !/^unused:/.test(source)),
    ).toEqual([]);
  });

  // Scripts pay for each of these bytes. Before you raise a limit, see whether the new code belongs in rare-code.mjs.
  it.each(
    Object.entries({
      volley: 3_300,
      executor: 1_350,
      slot: 1_150,
      cli: 650,
      extend: 125,
      schema: 70,
      formats: 920,
      sql: 1_700,
      "library-sql": 1_800,
      streaming: 380,
      ml: 550,
      graph: 65,
      mapreduce: 20,
      postgres: 80,
      consensus: 1_050,
      cluster: 250,
    }),
  )("%s has at most %i kB", (bundle, limit) => {
    expect(statSync(join(CODE, `${bundle}.cjs`)).size / 1000).toBeLessThan(limit);
  });

  it("a slot evaluates the planner of SQL only if a function uses one of the library's exports", () => {
    const script = `import { VolleyContext } from "volley"; import { SqlSession, col } from "volley/sql";
      const vc = await VolleyContext.create({ master: "local[1]" });
      const rows = await (await SqlSession.create(vc)).createDataFrame([{ n: 1 }]).rdd();
      const hasPlanner = () => {
        const session = new (process.getBuiltinModule("node:inspector").Session)();
        session.connect();
        let found;
        session.post("Runtime.evaluate", { expression: "Object.prototype" }, (_, { result }) =>
          session.post("Runtime.queryObjects", { prototypeObjectId: result.objectId }, (_, { objects }) => {
            const functionDeclaration = 'function () { return this.some((each) => { try { return Object.hasOwn(each, "withColumnsRenamed") && each.constructor.name.endsWith("DataFrame"); } catch {} }); }';
            session.post("Runtime.callFunctionOn", { objectId: objects.objectId, functionDeclaration }, (_, { result }) => (found = result.value));
          }));
        return found;
      };
      const before = await rows.map(() => hasPlanner()).collect();
      const after = await rows.map(() => typeof col === "function" && hasPlanner()).collect();
      await vc.stop();
      console.log(JSON.stringify([before, after]));`;
    expect(run(script)).toEqual([[false], [true]]);
  });

  it("the SBOM and the license file list exactly the bundled packages", () => {
    const bundles = ["ui", ...readdirSync(CODE).flatMap((file) => /^(.*)\.cjs$/.exec(file)?.[1] ?? [])];
    const label = ({ name, version }: { name: string; version: string }) => `${name} ${version}`;
    const bundled = new Set(
      bundles.flatMap(packagesIn).map((directory) => label(readJson(join(directory, "package.json")))),
    );
    const sbom = readJson<{ components: { name: string; version: string }[] }>(join(DIST, "sbom.cdx.json"));
    expect(sbom).toMatchObject({ bomFormat: "CycloneDX", metadata: { component: { name: "volley" } } });
    expect(sbom.components.map(label).sort()).toEqual([...bundled].sort());
    const licenses = readFileSync(join(DIST, "THIRD_PARTY_LICENSES.txt"), "utf8");
    expect([...bundled].filter((entry) => !licenses.includes(`\n${entry} (`))).toEqual([]);
  });

  it("the notices cover the libraries inside WebAssembly, and the build rejects a module that they do not describe", () => {
    const licenses = readFileSync(join(DIST, "THIRD_PARTY_LICENSES.txt"), "utf8");
    const sbom = readFileSync(join(DIST, "sbom.cdx.json"), "utf8");
    for (const name of ["llhttp", "bzip2", "brotli", "zstd-sys"]) {
      expect(licenses).toMatch(new RegExp(`^${name} .*compiled into`, "m"));
      expect(sbom).toContain(`"name": "${name}"`);
    }
    const collect =
      (file: string, compiled = {}) =>
      () =>
        bundledPackages([`node_modules/${file}`], { authors: {}, compiled });
    expect(collect("undici/lib/llhttp/llhttp-wasm.js")).toThrow("contains WebAssembly");
    expect(collect("abstract-logging/index.js")).toThrow("has no license text");
    expect(collect("undici/index.js", { "gone@1.0.0": [] })).toThrow("is not bundled");
  });

  it.each(["before", "after"])("a user's zod, configured %s importing Volley, shares no settings with ours", (when) => {
    const configure = `const { z } = await import("zod"); z.config({ customError: () => "the user's message" });`;
    const load = `const { VolleyContext } = await import("volley");`;
    const { ours, theirs } = run(`${when === "before" ? configure + load : load + configure}
      const ours = await VolleyContext.create({ appName: 5 }).catch((error) => error.message);
      const shared = globalThis.__zod_globalConfig === z.config();
      console.log(JSON.stringify({ ours, theirs: shared && z.string().safeParse(5).error.issues[0].message }));`) as Record<
      string,
      string
    >;
    expect(ours).toMatch(/appName.*expected string/);
    expect(theirs).toBe("the user's message");
  });

  it("source maps refer to the sources by correct relative paths", () => {
    const { sources } = JSON.parse(readFileSync(join(CODE, "slot.cjs.map"), "utf8")) as { sources: string[] };
    const own = sources.find((source) => source.endsWith("executor/src/slot/slot-worker.ts"));
    expect(readFileSync(join(CODE, own ?? "missing"), "utf8")).toContain("slot");
  });

  it("exported classes keep their names", () => {
    const script = `import * as volley from "volley"; console.log(JSON.stringify(Object.entries(volley).map(([name, value]) => [name, value.name])));`;
    const names = run(script) as [string, string | null][];
    expect(names.filter(([exported, own]) => own !== null && own !== exported)).toEqual([]);
    expect(names.map(([name]) => name)).toContain("LongAccumulator");
  });

  it("importing volley creates no timer, handle or global, and prints nothing", () => {
    const script = `const before = Object.getOwnPropertyNames(globalThis); await import("volley");
      const added = Object.getOwnPropertyNames(globalThis).filter((name) => !before.includes(name));
      console.log(JSON.stringify({ resources: process.getActiveResourcesInfo(), added }));`;
    const { resources, added } = run(script) as { resources: string[]; added: string[] };
    expect(added).toEqual([]);
    expect(resources.filter((name) => !/^(PipeWrap|TTYWrap|FSReqCallback|CloseReq)$/.test(name))).toEqual([]);
  });

  it("a job does not load Node's own undici, install a global dispatcher or change V8's flags", () => {
    const script = `import { cachedDataVersionTag } from "node:v8";
      const before = cachedDataVersionTag();
      const { VolleyContext } = await import("volley");
      const vc = await VolleyContext.create({ master: "local[1]" });
      const rows = await vc.parallelize([1, 2]).map((x) => x + 1).collect();
      await vc.stop();
      const loaded = process.moduleLoadList.filter((name) => /deps.undici/.test(name));
      loaded.push(...Object.getOwnPropertySymbols(globalThis).map(String).filter((name) => name.includes("undici")));
      console.log(JSON.stringify({ rows, loaded, flags: cachedDataVersionTag() === before }));`;
    expect(run(script)).toEqual({ rows: [2, 3], loaded: [], flags: true });
  });
});
