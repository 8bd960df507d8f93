/** The applications of docs/guide/deploying.md, built, copied away from their projects, and run read-only by another user. */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { build } from "esbuild";
import { expect, it, onTestFinished, vi } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { installFrameworks } from "../../kit/applications.ts";
import { startMariaDb } from "../../kit/databases.ts";
import { freePort } from "../../kit/free-port.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";

const QUIET = { NEXT_TELEMETRY_DISABLED: "1", CHECKPOINT_DISABLE: "1", PRISMA_SCHEMA_ENGINE_BINARY: "/bin/true" };
const OTHER_USER = process.getuid?.() === 0 ? { uid: 54321, gid: 54321 } : {};
const SLOW = { timeout: 2 * INSTALL_TIMEOUT_MS };

const run = (cwd: string, program: string, ...args: string[]) =>
  promisify(execFile)(program, args, { cwd, env: { ...process.env, ...QUIET, NODE_ENV: "production" } });

/** Another user cannot enter the private temporary directory of the test run. */
function publicDirectory(): string {
  const directory = mkdtempSync("/tmp/volley-deploy-");
  chmodSync(directory, 0o777);
  onTestFinished(async () => {
    await run("/", "chmod", "-R", "u+w", directory);
    rmSync(directory, { recursive: true });
  });
  return directory;
}

async function createProject(name: string): Promise<string> {
  const [modules, project] = [installFrameworks(), join(publicDirectory(), "project")];
  cpSync(join(ROOT, "test/functions/deploy/fixtures", name), project, { recursive: true });
  writeFileSync(join(project, "package.json"), JSON.stringify({ name, private: true }));
  await run(project, "sh", "-c", 'cp -al "$0" . || cp -a "$0" .', modules);
  for (const part of ["package.json", "dist"])
    cpSync(join(ROOT, "packages/volley", part), join(project, "node_modules/volley", part), { recursive: true });
  return project;
}

/** Copies the files that Vercel's tracer finds, and removes the project. */
async function deployTraced(project: string, entry: string): Promise<string> {
  const { nodeFileTrace } = createRequire(join(project, "package.json"))("@vercel/nft");
  const { fileList } = await nodeFileTrace([join(project, entry)], { base: project, moduleSyncCatchall: true });
  const output = join(project, "traced");
  for (const file of fileList) cpSync(join(project, file), join(output, file), { verbatimSymlinks: true });
  return deploy(project, output);
}

async function deploy(project: string, output: string): Promise<string> {
  const deployed = join(publicDirectory(), "app");
  await run(project, "cp", "-a", output, deployed);
  await run(project, "chmod", "-R", "a+rX,a-w", deployed);
  rmSync(project, { recursive: true });
  return deployed;
}

function start(cwd: string, args: readonly string[], variables: Record<string, string> = {}) {
  const env = {
    ...process.env,
    ...QUIET,
    ...variables,
    TMPDIR: publicDirectory(),
    HOME: "/nonexistent",
    FORCE_COLOR: "0",
  };
  // Node itself may be installed in a home directory that the other user cannot enter.
  const node = join(publicDirectory(), "node");
  cpSync(process.execPath, node);
  const child = spawn(node, args, { cwd, env, ...OTHER_USER });
  const output = { stdout: "", stderr: "" };
  child.stdout.on("data", (text) => (output.stdout += text));
  child.stderr.on("data", (text) => (output.stderr += text));
  const ended = once(child, "close");
  onTestFinished(async () => {
    child.kill();
    await ended;
  });
  return { output, ended, temporary: env.TMPDIR };
}

async function startServer(cwd: string, entry: string, variables: Record<string, string>) {
  const PORT = String(await freePort());
  const { output, temporary } = start(cwd, [entry], { ...variables, PORT, HOSTNAME: "127.0.0.1" });
  const request = (path: string, init?: RequestInit) => fetch(`http://127.0.0.1:${PORT}/${path}`, init);
  // Next.js may never answer a request that arrives while it starts.
  const probe = () => request("missing", { signal: AbortSignal.timeout(10_000) });
  await vi.waitFor(() => probe().catch(() => Promise.reject(new Error(output.stderr))), {
    timeout: 120_000,
    interval: 200,
  });
  const get = async (path: string) => {
    const response = await request(path);
    const text = await response.text();
    expect(response.status, output.stderr).toBe(200);
    return text;
  };
  return { get, request, output, temporary };
}

function expectClearErrors(outcomes: string, advice: RegExp): void {
  for (const outcome of Object.values<string>(JSON.parse(outcomes)))
    if (outcome !== "works") expect(outcome).toMatch(advice);
  expect(outcomes).not.toMatch(/INTERNAL|TypeError/);
}

it("Next.js streams the rows of a cursor through an npm package, from its standalone output", SLOW, async () => {
  const image = readFileSync(join(ROOT, "node_modules/vega-datasets/data/gimp.png")).toString("hex");
  const DATABASE_URL = await startMariaDb(
    `create table photos as select seq as id, x'${image}' as image from seq_1_to_50`,
  );
  const project = await createProject("next");
  await run(project, process.execPath, "node_modules/next/dist/bin/next", "build");
  const { get } = await startServer(await deploy(project, ".next/standalone"), "server.js", { DATABASE_URL });

  const rows = (await get("thumbnails")).trim().split("\n");
  expect(rows.map((row) => JSON.parse(row))).toEqual(
    Array.from({ length: 50 }, (_, at) => ({ id: at + 1, width: 16, height: 16 })),
  );
  expect(await get("report")).toBe('[{"n":10}]');
  expectClearErrors(await get("mistakes"), /serverExternalPackages/);
});

it("Next.js prices an upload as a plain loop does, and warns of configuration outside vc.setup", SLOW, async () => {
  const project = await createProject("next");
  await run(project, process.execPath, "node_modules/next/dist/bin/next", "build");
  const { get, request, output, temporary } = await startServer(
    await deploy(project, ".next/standalone"),
    "server.js",
    {},
  );
  const warnings = () => output.stderr.split("\n").filter((line) => line.includes("unconfiguredPackages"));
  await get("prices/loop");
  await expect.poll(() => warnings()).toEqual([expect.stringMatching(/decimal\.js.*vc\.setup/)]);

  const orders = Array.from({ length: 2500 }, (_, at) => ({
    email: at % 7 === 3 ? "nobody" : `user${at}@example.com`,
    price: `${2 + at}.345`,
    quantity: String((at + 1) % 5),
  }));
  const rows = orders.map((order) => `${Object.values(order)}\n`).join("");
  const upload = (text: string, init?: RequestInit) =>
    request("prices", { method: "POST", body: `email,price,quantity\n${text}`, ...init });
  const lines = (await (await upload(rows)).text())
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const expected = await (await request("prices/loop", { method: "POST", body: JSON.stringify(orders) })).json();
  expect(lines[0], output.stderr).toEqual({ email: "user0@example.com", total: "2.34" });
  expect(lines.filter((line) => !("progress" in line))).toEqual(expected);
  expect(lines.flatMap(({ progress }) => progress ?? [])).toEqual([0.4, 0.8, 1]);

  // The handler removes its upload when its loop has ended.
  const uploads = () => readdirSync(temporary).filter((name) => name.startsWith("upload-"));
  const jobs = async (): Promise<string[]> => JSON.parse(await get("prices/jobs"));
  expect(await jobs()).not.toContain("cancelled");
  const client = new AbortController();
  await (await upload(rows.repeat(200), { signal: client.signal })).body?.getReader().read();
  expect(uploads()).toHaveLength(1);
  client.abort();
  await vi.waitFor(() => expect(uploads()).toEqual([]), { timeout: 30_000 });
  expect(await jobs()).toContain("cancelled");
  expect(await jobs()).not.toContain("running");
  expect(await (await upload('"unclosed')).text()).toBe('{"error":"INVALID_DATA"}\n');
  expect(warnings()).toHaveLength(1);
});

it("NestJS runs jobs with Prisma, validated classes and Sentry", SLOW, async () => {
  const DATABASE_URL = await startMariaDb(
    "create table orders (id int primary key, total decimal(10, 2) not null); insert into orders values (1, 19.99), (2, 5.01)",
  );
  let reports = "";
  const sentry = createServer(async (request, response) => {
    const body = await buffer(request);
    reports += request.headers["content-encoding"] === "gzip" ? gunzipSync(body) : body;
    response.end("{}");
  });
  await once(sentry.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => sentry.close().closeAllConnections());
  const SENTRY_DSN = `http://key@127.0.0.1:${(sentry.address() as AddressInfo).port}/1`;
  const project = await createProject("nest");
  await run(project, process.execPath, "node_modules/prisma/build/index.js", "generate");
  const flags =
    "--noCheck --experimentalDecorators --emitDecoratorMetadata --module nodenext --target es2022 --outDir dist";
  await run(
    project,
    process.execPath,
    join(ROOT, "node_modules/typescript/bin/tsc"),
    ...flags.split(" "),
    "src/main.ts",
  );
  // A Nest application is deployed with its node_modules. File tracers miss some of Express's dependencies.
  const { get, output } = await startServer(await deploy(project, "."), "dist/main.js", { DATABASE_URL, SENTRY_DSN });

  expect(await get("valid")).toBe("[1,2]");
  expectClearErrors(await get("mistakes"), /vc\.setup/);
  expect(await get("totals")).toBe("[19.99,5.01]");
  expect(await get("report")).toBe('[{"total":"25.00"}]');
  // Without a setup, the job is refused or runs with a warning. Both must name the remedy.
  const withoutSetup = await get("errors");
  expect(withoutSetup).toMatch(/^(works$|CLOSURE_CAPTURE: )/);
  const advice = withoutSetup === "works" ? output.stderr : withoutSetup;
  expect(advice).toMatch(/@sentry\/node.*vc\.setup\(\(\) => import\("\.\/instrument\.js"\)\)/);
  expect(reports).toContain('"value":"with setup"');
  const traced = new Set(reports.match(/(?<="transaction":")[^"]*/g));
  expect(traced).toContain("GET /valid");
  expect([...traced].filter((name) => name.includes("/v1/"))).toEqual([]);
});

it("a tracer that starts at Volley's own ES module, as that of Nitro does, finds the other files", SLOW, async () => {
  const deployed = await deployTraced(await createProject("lambda"), "node_modules/volley/dist/index.js");
  const code = `import { VolleyContext } from "volley";
    const vc = await VolleyContext.create({ master: "local[1]" });
    console.log(await vc.range(0, 3).count());
    await vc.stop();`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", code], {
    cwd: deployed,
  });
  expect(stdout).toContain("3");
});

it("a function that esbuild has bundled runs a job and a query, and explains missing files", SLOW, async () => {
  const project = await createProject("lambda");
  const [entryPoints, external] = [["handler.mjs"], ["volley", "sharp"]];
  await build({
    absWorkingDir: project,
    entryPoints,
    external,
    bundle: true,
    platform: "node",
    format: "esm",
    outfile: "dist/handler.mjs",
  });
  const deployed = await deployTraced(project, "dist/handler.mjs");
  const invoke = async () => {
    const code =
      'import("./dist/handler.mjs").then((it) => it.handler({ widths: [1, 2] })).then((rows) => console.log(JSON.stringify(rows)))';
    const { output, ended } = start(deployed, ["-e", code]);
    await ended;
    return output;
  };
  expect(await invoke()).toEqual({ stdout: '[{"bytes":18}]\n', stderr: "" });

  await run(deployed, "sh", "-c", "chmod -R u+w . && rm node_modules/@duckdb/node-bindings-*/libduckdb.*");
  expect((await invoke()).stderr).toContain("outputFileTracingIncludes");
  await run(deployed, "rm", "node_modules/volley/dist/code/slot.cjs");
  expect((await invoke()).stderr).toContain('the deployment has left out files of "volley"');
});
