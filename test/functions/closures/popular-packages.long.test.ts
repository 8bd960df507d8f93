/** A function that uses a popular package gives the same result on the driver and on executors, or is refused. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { freePort } from "../../kit/free-port.ts";
import { INSTALL_TIMEOUT_MS, installDebian } from "../../kit/install.ts";
import { startMinio } from "../../kit/minio.ts";
import { startPostgres } from "../../kit/postgres.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { startApiServer } from "../../rdd/calls/api-server.ts";
import { PROGRAMS, type Program, runWithPackages } from "./popular-packages.ts";

const stops: (() => unknown)[] = [];
let servers: object;

beforeAll(async () => {
  installDebian("redis-server");
  const [postgres, minio, api, port] = await Promise.all([startPostgres(), startMinio(), startApiServer(), freePort()]);
  const redis = spawn("redis-server", ["--bind", "127.0.0.1", "--port", String(port), "--save", ""]);
  stops.push(postgres.stop, minio.stop, api.stop, () => redis.kill() && once(redis, "exit"));
  for await (const line of createInterface({ input: redis.stdout })) if (line.includes("Ready to accept")) break;
  redis.stdout.resume();
  servers = { postgres: postgres.url, s3: minio.options, http: api.url, redis: `redis://127.0.0.1:${port}` };
}, INSTALL_TIMEOUT_MS);

afterAll(() => Promise.all(stops.map((stop) => stop())), 60_000);

/** Writes a module for each program, and returns the result of each on the driver and on an executor. */
function run(master: string, programs: [string, Program][], prepare: (program: Program) => string) {
  const modules = programs.map(([, program], index) => [
    `program${index}.mjs`,
    `${program.imports}
    const servers = ${JSON.stringify(servers)};
    export async function prepare(vc) {
      ${prepare(program)}
      return async () => ${program.use};
    }`,
  ]);
  const main = `
    import { execFileSync, spawn } from "node:child_process";
    import { once } from "node:events";
    import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    ${programs.map((_, index) => `import { prepare as prepare${index} } from "./program${index}.mjs";`).join("\n")}
    const [master, command] = ${JSON.stringify([master, join(ROOT, "packages/volley/bin/volley.js")])};
    const isExternal = master === "external";
    if (isExternal) execFileSync(process.execPath, [command, "secret", "secret"]);
    const vc = await VolleyContext.create({ master, ...(isExternal && { driverHost: "127.0.0.1", secretFile: "secret" }) });
    const args = [command, "executor", "--driver", String(vc.driverAddress), "--secret-file", "secret", "--cores", "1"];
    const exit = isExternal && once(spawn(process.execPath, args, { stdio: "ignore" }), "exit");
    const results = {};
    for (const [name, prepare] of [${programs.map(([name], index) => `["${name}", prepare${index}]`)}]) {
      const f = await prepare(vc);
      results[name] = [await f(), await vc.range(1).mapAsync(f).first().catch((error) => error.message)];
    }
    await vc.stop();
    await exit;
    console.log(JSON.stringify(results));`;
  return runWithPackages({ ...Object.fromEntries(modules), "main.mjs": main });
}

it.each(["local[1]", "external"])("runs every program on %s", { timeout: 2 * INSTALL_TIMEOUT_MS }, async (master) => {
  const programs = Object.entries(PROGRAMS);
  expect(programs.length).toBeGreaterThanOrEqual(40);
  const results = await run(master, programs, ({ configure, create, close }) =>
    (configure ?? create) === undefined
      ? ""
      : `const own = await vc.setup(async () => { ${configure ?? ""} return ${create}; }, (own) => ${close});`,
  );
  expect(results).toEqual(Object.fromEntries(programs.map(([name, { expected }]) => [name, [expected, expected]])));
});

it("copies or refuses configuration outside vc.setup", { timeout: 2 * INSTALL_TIMEOUT_MS }, async () => {
  const all = Object.entries(PROGRAMS).filter(([, { outside }]) => outside !== undefined);
  // The global dispatcher concerns every program that may fetch, so it gets its own process.
  for (const programs of [all.filter(([name]) => name !== "undici"), all.filter(([name]) => name === "undici")]) {
    const outcomes = programs.map(([name, { expected, outside, configure = "" }]) => {
      const refusal = expect.stringContaining(`await vc.setup(() => { ${configure.slice(0, 20)}`);
      return [name, [expected, outside === "copied" ? expected : refusal]];
    });
    expect
      .soft(await run("local[1]", programs, ({ configure = "" }) => configure))
      .toEqual(Object.fromEntries(outcomes));
  }
});
