/** The `external` master on hosts that share neither a network stack nor the project's files with the driver. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { type BootProcess, boot } from "./boot-process.js";
import { clusterContract } from "./contract.js";
import { Hosts } from "./hosts.js";
import { describeInSandbox } from "./sandboxed-suite.js";

const PROJECT_FILES = {
  "package.json": '{ "type": "module" }',
  "private.mjs": 'export const key = "stays on the driver";',
  "table.json": '{ "a": 1 }',
  "rules/a.txt": "rule a",
  "lib/rates.mjs":
    'import { base } from "./base.js"; import { double } from "common"; export const rate = double(base);',
  "lib/partition.mjs":
    'import { TaskContext } from "volley"; export const partitionId = () => TaskContext.get().partitionId;',
  "lib/base.js": "export const base = 5;",
  // The layout of pnpm: a link into a store, where a package's dependencies are its siblings.
  "node_modules/.pnpm/common@1/node_modules/common/package.json":
    '{ "name": "common", "dependencies": { "two": "1" } }',
  "node_modules/.pnpm/common@1/node_modules/common/index.js": 'exports.double = (x) => x * require("two");',
  "node_modules/.pnpm/common@1/node_modules/two/index.js": "module.exports = 2;",
  "node_modules/modern/package.json": '{ "type": "module", "exports": { "import": "./main.js" } }',
  "node_modules/modern/main.js": 'export const name = "modern";',
  "node_modules/computed/package.json": "{}",
  "node_modules/computed/index.js": 'module.exports = "computed";',
  "node_modules/bundled/package.json": '{ "main": "dist/index.js" }',
  "node_modules/bundled/dist/index.js":
    'module.exports = require("./node_modules/helper/a.js") + require("undeclared");',
  "node_modules/bundled/dist/node_modules/helper/a.js": 'module.exports = "helper, ";',
  "node_modules/undeclared/index.js": 'module.exports = "undeclared";',
  // The layout of Prisma: a package that requires a generated directory, which reads its schema and requires it back.
  "node_modules/@orm/client/package.json": '{ "name": "@orm/client" }',
  "node_modules/@orm/client/index.js": 'module.exports = { ...require(".orm/client/default") };',
  "node_modules/@orm/client/runtime.js": "exports.read = (path) => require('fs').readFileSync(path, 'utf8');",
  "node_modules/.orm/client/default.js":
    'exports.Client = class { schema = require("@orm/client/runtime.js").read(__dirname + "/schema.txt"); };',
  "node_modules/.orm/client/schema.txt": "installed schema",
  "generated/client/package.json": '{ "name": "generated-client" }',
  "generated/client/index.js":
    'module.exports = require("fs").readFileSync(require("path").join(__dirname, "schema.txt"), "utf8");',
  "generated/client/schema.txt": "own schema",
  "node_modules/addon/package.json": '{ "name": "addon", "main": "addon.node" }',
  "node_modules/addon/addon.node": "a binary for another platform",
  "workspace/linked/package.json": '{ "name": "linked", "type": "module", "exports": "./index.js" }',
  "workspace/linked/index.js": "export class Money { constructor(units) { this.cents = 100 * units; } }",
};

describeInSandbox("hosts without the project", import.meta.url, hostSuite);

function hostSuite(): void {
  let hosts: Hosts;
  let directory: string;
  let shared: string;
  let secretFile: string;
  const executors: BootProcess[] = [];
  const options = () => ({ master: "external", driverHost: hosts.driverHost, secretFile, progress: false });
  const startOn = (host: number, driver: string, env: NodeJS.ProcessEnv = {}) => {
    const started = boot(
      { driver, secretFile, dir: join(shared, "work"), waitMs: 30_000 },
      hosts.command(host, shared),
      env,
    );
    executors.push(started);
    return started;
  };

  beforeAll(() => {
    hosts = new Hosts(2);
    directory = mkdtempSync(join(tmpdir(), "cluster-hosts-"));
    shared = join(directory, "shared");
    secretFile = join(shared, "secret");
    mkdirSync(shared);
    writeFileSync(secretFile, "a secret of more than thirty-two characters", { mode: 0o600 });
  });
  afterAll(async () => {
    for (const { child } of executors) child.kill("SIGINT");
    await Promise.all(executors.map(({ ended }) => ended));
    rmSync(directory, { recursive: true, force: true });
  });

  clusterContract("external", {
    options,
    startExecutors: ({ driverAddress }) => {
      for (const host of [0, 1]) startOn(host, driverAddress);
    },
    leftovers: () => readdirSync(join(shared, "work")),
  });

  describe("a project with packages, modules and files", () => {
    const results = new Map<string, unknown>();

    beforeAll(async () => {
      const project = join(directory, "project");
      for (const [path, content] of Object.entries(PROJECT_FILES)) {
        mkdirSync(dirname(join(project, path)), { recursive: true });
        writeFileSync(join(project, path), content);
      }
      symlinkSync(".pnpm/common@1/node_modules/common", join(project, "node_modules/common"));
      symlinkSync("../workspace/linked", join(project, "node_modules/linked"));
      symlinkSync(
        fileURLToPath(new URL("../../packages/volley", import.meta.url)),
        join(project, "node_modules/volley"),
      );
      copyFileSync(new URL("fixtures/project.mjs", import.meta.url), join(project, "main.mjs"));
      const variables = { TZ: "Asia/Tokyo", LC_ALL: "de_DE.UTF-8", NAMED: "named", UNNAMED: "private" };
      const driver = spawn(process.execPath, ["main.mjs"], {
        cwd: project,
        env: { ...variables, TMPDIR: tmpdir(), VOLLEY_SECRET_FILE: secretFile, VOLLEY_DRIVER_HOST: hosts.driverHost },
        stdio: ["ignore", "pipe", "inherit"],
        timeout: 100_000,
      });
      createInterface({ input: driver.stdout }).on("line", (line) => {
        const [name, result] = JSON.parse(line) as [string, unknown];
        if (name === "driver") startOn(0, result as string, { TZ: "America/Lima", LC_ALL: "C", OF_HOST: "host" });
        results.set(name, result);
      });
      await once(driver, "close");
    }, 120_000);

    it.each([
      ["the host cannot see the project", "seesProject", false],
      ["a captured package arrives with its dependencies", "commonJs", 42],
      ["a function can require a package", "required", 8],
      ["a function can import an ES-only package", "importOnly", "modern"],
      ["instances of a workspace package's class come back", "linkedClass", [true, 300]],
      ["a package arrives with its inner node_modules and undeclared imports", "bundled", "helper, undeclared"],
      ["generated clients arrive with their files", "generated", ["installed schema", "own schema"]],
      ["an imported module arrives with its own imports", "ownModule", 10],
      ["an added package can be imported by a computed name", "addedPackage", "computed"],
      ["an added file is read from the executor's copy", "addedFile", { a: 1 }],
      ["an added directory is copied", "addedDirectory", "rule a"],
      ["Volley's optional peers arrive on first use", "peer", 2],
      ["libraries run", "library", 1],
      ["tasks use the driver's time zone", "hours", 9],
      ["tasks use the driver's locale", "locale", "1.234,5"],
      ["only named and listed variables leave the driver", "variables", ["named", "listed", null, "host"]],
      ["local files are read through the driver", "input", (400_000 * 399_999) / 2 + 3],
      ["files that a library has listed are read through the driver", "listedFile", [0x1f, 0x8b]],
      ["local files are written through the driver", "output", true],
      ["Arrow and Parquet files are written and read", "formats", [1, 2, 1, 2]],
      ["an imported module can import Volley", "moduleUsingVolley", 0],
      ["checkpoints are on the driver's disk", "checkpoint", [4950, 1]],
      ["storage directories are on the driver's disk", "objects", [7, 0]],
    ])("%s", (_title, name, expected) => {
      expect(results.get(name)).toEqual(expected);
    });

    it("a module that no function names stays on the driver", () => {
      expect(results.get("unnamedModule")).toMatchObject({ message: expect.stringContaining("vc.addFile") });
    });

    it("an executor cannot read files that no job uses", () => {
      for (const name of ["otherFiles", "unlistedFile"])
        expect(results.get(name)).toMatchObject({ message: expect.stringContaining("no running job uses") });
    });

    it("an addon for another platform is PACKAGE_UNAVAILABLE", () => {
      const expected = { code: "PACKAGE_UNAVAILABLE", message: expect.stringContaining("native code of addon") };
      expect(results.get("foreignAddon")).toEqual(expected);
    });
  });

  it("a cut link costs only its tasks, and the isolated executor exits", { timeout: 120_000 }, async () => {
    await using vc = await VolleyContext.create({ ...options(), executorLossTimeoutMs: 5_000, logLevel: "silent" });
    const [survivor, isolated] = [0, 1].map((host) => startOn(host, vc.driverAddress)) as [BootProcess, BootProcess];
    const addresses = () => vc.statusTracker.getExecutorInfos().map(({ host }) => host);
    await expect.poll(() => addresses().sort(), { timeout: 60_000 }).toEqual([hosts.addressOf(0), hosts.addressOf(1)]);
    const counts = vc
      .range(0, 8000, 1, 8)
      .map((n) => [n % 2, 1] as [number, number])
      .reduceByKey((a, b) => a + b, 4);
    await counts.count();
    hosts.setLink(1, "down");
    expect(Object.fromEntries(await counts.collect())).toEqual({ 0: 4000, 1: 4000 });
    expect(await isolated.ended).toEqual({ code: 1, stderr: expect.stringContaining("DRIVER_UNREACHABLE") });
    await vc.stop();
    expect((await survivor.ended).code).toBe(0);
  });
}
