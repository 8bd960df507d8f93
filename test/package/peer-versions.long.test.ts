// Needs Java.
/**
 * Repeats tests with the oldest supported major versions of the optional peers. Executors resolve
 * peers from Volley's own files, so the tests run in a copy of the repository.
 */

import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ROOT } from "../../scripts/workspace.mjs";
import { INSTALL_TIMEOUT_MS, installNpm } from "../kit/install.ts";

const PEERS = [
  { name: "@google-cloud/storage", version: "7", repeats: "storage/cloud-credentials", only: "credentials" },
  { name: "@kubernetes/client-node", version: "1", repeats: "cluster/kubernetes-client" },
  {
    name: "@platformatic/kafka",
    version: "1",
    repeats: "streaming/kafka-service",
    only: "the client|offsets|too large",
  },
  { name: "protobufjs", version: "7.5.0", repeats: "records/protobuf" },
];
const COPIED = ["packages", "examples", "scripts", "test", "node_modules/@volley", "node_modules/volley"];
const CONFIGURATION = ["package.json", "tsconfig.base.json", "vitest.config.ts"];

const directory = mkdtempSync(join(tmpdir(), "peer-versions-"));
const copy = join(directory, "repository");
let modules: string;
const run = (...args: string[]) => promisify(execFile)(process.execPath, args, { cwd: copy });

beforeAll(async () => {
  const installation = `peers-${PEERS.map(({ version }) => version).join("-")}`;
  modules = installNpm(installation, ...PEERS.map(({ name, version }) => `${name}@${version}`));
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
  for (const path of [...COPIED, ...CONFIGURATION])
    cpSync(join(ROOT, path), join(copy, path), { recursive: true, verbatimSymlinks: true });
  for (const { name } of PEERS) {
    const link = join(copy, "packages/node_modules", name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(modules, name), link);
  }
  // The copied bundles are up to date.
  await run("-e", 'require("./scripts/stamp.mjs").recordBuild(() => {})');
}, INSTALL_TIMEOUT_MS);
afterAll(() => rmSync(directory, { recursive: true }));

it.for(PEERS)("supports $name $version", { timeout: INSTALL_TIMEOUT_MS }, async ({ name, repeats, only }) => {
  expect(createRequire(join(copy, "packages/volley/dist/index.js")).resolve(name)).toContain(modules);
  const report = join(directory, "report.json");
  const flags = ["--maxWorkers=1", "--reporter=default", "--reporter=json", `--outputFile=${report}`];
  const tests = only === undefined ? [repeats] : [repeats, "-t", only];
  const { stderr } = await run(join(ROOT, "node_modules/vitest/vitest.mjs"), "run", ...flags, ...tests);
  expect(stderr).not.toContain("has not been tested");
  expect(JSON.parse(readFileSync(report, "utf8")).numPassedTests).toBeGreaterThan(1);
});
