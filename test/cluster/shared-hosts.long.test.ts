/** Applications that share a secret, hosts with other versions of Node, address translation and the output of tasks. */

import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";
import { freePort } from "../kit/free-port.js";
import { INSTALL_TIMEOUT_MS, installNode } from "../kit/install.js";
import { type RunningCommand, startVolley } from "../kit/volley-command.js";

const POLLING = { timeout: 30_000 };
const directory = mkdtempSync(join(tmpdir(), "shared-hosts-"));
const secretFile = join(directory, "secret");
writeFileSync(secretFile, "a secret of more than thirty-two characters", { mode: 0o600 });
const commands: RunningCommand[] = [];

afterEach(async () => {
  vi.restoreAllMocks();
  for (const { child } of commands) child.kill("SIGINT");
  await Promise.all(commands.splice(0).map(({ ended }) => ended));
});
afterAll(() => rmSync(directory, { recursive: true }));

function create(options: VolleyOptions = {}): Promise<VolleyContext> {
  const common = { master: "external", driverHost: "127.0.0.1", executorMemoryMiB: 256, progress: false };
  return VolleyContext.create({ ...common, secretFile, logLevel: "silent", ...options });
}

function startExecutor(vc: VolleyContext, flags: readonly string[] = [], node = process.execPath): RunningCommand {
  const args = ["executor", "--driver", vc.driverAddress, "--secret-file", secretFile, "--dir", directory, ...flags];
  commands.push(startVolley(args, {}, ["sh", "-c", 'shift && exec "$0" "$@"', node]));
  return commands.at(-1)!;
}

async function addExecutor(...args: Parameters<typeof startExecutor>): Promise<RunningCommand> {
  const count = () => args[0].statusTracker.getExecutorInfos().length;
  const expected = count() + 1;
  const executor = startExecutor(...args);
  await expect.poll(count, POLLING).toBe(expected);
  return executor;
}

/** Listens on another address, as a NAT does. Returns the port and a count of the forwarded connections. */
async function translate(port: number) {
  const nat = { port: 0, connections: 0 };
  const server = createServer((client) => {
    nat.connections++;
    const target = connect(port, "127.0.0.1");
    client.on("error", () => target.destroy()).pipe(target);
    target.on("error", () => client.destroy()).pipe(client);
  });
  await once(server.listen(0, "127.0.0.2"), "listening");
  onTestFinished(() => void server.close());
  nat.port = (server.address() as AddressInfo).port;
  return nat;
}

const totals = (vc: VolleyContext, amount: number) =>
  vc
    .range(0, 400, 1, 4)
    .map((n) => [n % 8, amount] as [number, number])
    .reduceByKey((a, b) => a + b, 4)
    .values();

it("recomputes a shuffle whose executor's port has been taken by another application", async () => {
  const port = ["--port", String(await freePort())];
  await using first = await create({ executorLossTimeoutMs: 60_000 });
  await using second = await create();
  const launcher = await addExecutor(first, port);
  const mine = totals(first, 1);
  await mine.count();
  await addExecutor(first);
  launcher.child.kill("SIGKILL");
  await launcher.ended;
  await addExecutor(second, port);
  const theirs = totals(second, 7);
  expect(await theirs.sum()).toBe(2800);
  expect(await mine.sum()).toBe(400);
  expect(await theirs.sum()).toBe(2800);
});

it("names the Node that it needs on a host with an older one", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  await using vc = await create({});
  const { status, stderr } = await startExecutor(vc, [], installNode(22)).ended;
  expect([status, stderr]).toEqual([
    1,
    expect.stringContaining("Volley needs Node 26.15 or later, but this is Node 22."),
  ]);
});

it("rejects another major version of Node, unless that is allowed", async () => {
  // No later major version exists yet, so this program only claims to be one.
  const major = Number.parseInt(process.versions.node, 10) + 1;
  const node = `${secretFile}-node`;
  const claim = `Object.defineProperty(process.versions,"node",{value:"${major}.0.0"})`;
  writeFileSync(node, `#!/bin/sh\nexec "${process.execPath}" --import 'data:text/javascript,${claim}' "$@"`, {
    mode: 0o755,
  });
  await using strict = await create({ noExecutorsTimeoutMs: 1_000 });
  const reason = expect.stringMatching(new RegExp(`runs Node ${major}, .*allowMixedNodeVersions`));
  const { status, stderr } = await startExecutor(strict, [], node).ended;
  expect([status, stderr, stderr]).toEqual([1, expect.stringContaining("VERSION_MISMATCH"), reason]);
  await expect(strict.range(0, 1).count()).rejects.toMatchObject({ code: "NO_EXECUTORS", message: reason });

  await using lenient = await create({ allowMixedNodeVersions: true });
  startExecutor(lenient, [], node);
  expect(await lenient.range(0, 4).sum()).toBe(6);
});

it.each([false, true])("reaches a driver and an executor behind a NAT (insecure: %s)", async (insecure) => {
  const [driverPort, port] = [await freePort(), await freePort()];
  const [driverNat, executorNat] = [await translate(driverPort), await translate(port)];
  const addresses = { driverHost: "127.0.0.2", driverBindHost: "127.0.0.1", driverAdvertisePort: driverNat.port };
  await using vc = await create({ ...addresses, driverPort, insecure, maxStageAttempts: 1 });
  expect(vc.driverAddress).toBe(`127.0.0.2:${driverNat.port}`);
  const common = ["--host", "127.0.0.1", ...(insecure ? ["--insecure"] : [])];
  const advertised = ["--advertise-host", "127.0.0.2", "--advertise-port", String(executorNat.port)];
  await addExecutor(vc, [...common, "--port", String(port), ...advertised]);
  await addExecutor(vc, common);
  expect(await totals(vc, 1).sum()).toBe(400);
  expect(executorNat.connections).toBeGreaterThan(1);
});

it("prints the output of tasks on the driver before their action returns, at a bounded rate", async () => {
  await using vc = await create();
  const executor = await addExecutor(vc);
  let printed = "";
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    printed += text;
    return true;
  });
  await vc.range(0, 1, 1, 1).foreach(() => {
    console.log("to stdout\nand \x1b[2J\x07more");
    console.error("to stderr");
  });
  expect(printed).toBe("[executor 0] to stdout\n[executor 0] and more\n[executor 0] to stderr\n");
  await vc.range(0, 1, 1, 1).pipe(["sh", "-c", "cat; echo from a program >&2"]).count();
  await expect.poll(() => printed).toContain("[executor 0] from a program\n");

  await vc.range(0, 10_000, 1, 1).foreach((n) => console.log(String(n).padEnd(1000)));
  expect(printed).toContain("print too much");
  expect(printed.length).toBeLessThan(2_000_000);
  await expect.poll(() => executor.output.stderr).toContain("\n9999 ");
});

it("serves only the metrics on metricsPort, by any name, and to the holder of the token if there is one", async () => {
  const metricsPort = await freePort();
  const get = (path: string, headers = {}) =>
    fetch(`http://127.0.0.2:${metricsPort}${path}`, { headers: { connection: "close", ...headers } });
  const open = await create({ metricsPort });
  expect(await (await get("/metrics")).text()).toContain("volley_jobs_total");
  expect((await get("/")).status).toBe(404);
  await expect(create({ metricsPort })).rejects.toMatchObject({ code: "LISTEN_FAILED" });
  await open.stop();

  const uiSecretFile = join(directory, "token");
  writeFileSync(uiSecretFile, "t".repeat(32), { mode: 0o600 });
  await using _guarded = await create({ metricsPort, uiSecretFile });
  expect((await get("/metrics")).status).toBe(401);
  expect((await get("/metrics", { authorization: `Bearer ${"t".repeat(32)}` })).status).toBe(200);
});
