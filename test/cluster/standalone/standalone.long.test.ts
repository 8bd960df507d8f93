import { readdirSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { pskOf } from "@volley/driver/net/shared-secret.js";
import { pskClientOptions } from "@volley/engine/wire/psk.js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { clusterStatus, type MasterOptions, startMaster } from "volley/cluster";
import { freePort } from "../../kit/free-port.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { clusterContract } from "../contract.js";
import { POLLING, TestCluster } from "./test-cluster.ts";

const cluster = new TestCluster();
const volley = (command: string, ...args: string[]) => cluster.start([command, "--master", cluster.url, ...args]).ended;
const onlyMaster = () => [...cluster.masters][0]!;

beforeAll(async () => {
  await cluster.startMasters("file", 1);
  await cluster.startWorker(2);
});
afterAll(() => cluster.stop());

clusterContract("a standalone cluster", {
  options: () => cluster.options,
  async leftovers(vc) {
    const state = await cluster.stateOf(vc.applicationId);
    return [...readdirSync(cluster.workerDir), ...(state === "finished" ? [] : [`application ${state}`])];
  },
});

describe("the standalone cluster", () => {
  it("shows an application that waits for a larger worker, and kills it", async () => {
    const appName = "<large>";
    await using vc = await VolleyContext.create({ ...cluster.options, appName, executorCores: 3, logLevel: "silent" });
    const failure = vc
      .range(0, 10)
      .count()
      .catch((error) => error);
    const [address, master] = onlyMaster();
    expect(JSON.parse((await volley("status", "--json")).stdout)).toEqual({
      leader: address,
      epoch: 1,
      workers: [{ id: expect.any(String), host: expect.any(String), cores: 2, coresUsed: 0, state: "alive" }],
      applications: expect.arrayContaining([{ id: vc.applicationId, name: appName, state: "waiting", executors: 0 }]),
    });

    const page = /status page is at (\S+)/.exec(master.output.stderr)![1]!;
    const signIn = (password: string) => fetch(page, { headers: { authorization: `Basic ${btoa(`me:${password}`)}` } });
    expect((await signIn("wrong")).status).toBe(401);
    expect((await signIn(cluster.secret)).status).toBe(401);
    const password = (await cluster.start(["secret", "--status-password", cluster.secretFile]).ended).stdout.trim();
    expect(await (await signIn(password)).text()).toContain("<td>&lt;large&gt;</td><td>waiting</td>");

    expect(await volley("kill", vc.applicationId)).toMatchObject({ status: 0 });
    expect(await failure).toMatchObject({ code: "CANCELLED", message: expect.stringContaining("volley kill") });
    expect((await volley("status")).stdout).toMatch(/<large> +killed +0/);
  });

  it("prints the name of an application without its terminal escapes", async () => {
    const appName = "be\x1b[2J\x9b1mfore";
    await using vc = await VolleyContext.create({ ...cluster.options, appName, executorCores: 3, logLevel: "silent" });
    const { stdout } = await volley("status");
    expect(stdout).toMatch(new RegExp(`${vc.applicationId} +before`));
    expect(stdout + onlyMaster()[1].output.stderr).not.toMatch(/(?!\n)\p{Cc}/u);
  });

  it("reports why no executor starts", async () => {
    await using vc = await VolleyContext.create({ ...cluster.options, executorCores: 3, noExecutorsTimeoutMs: 3000 });
    await expect(vc.range(0, 10).count()).rejects.toThrow(/no worker offers 3 cores/);
  });

  it("marks an application as failed when its driver dies, and frees its cores", async () => {
    const script = join(cluster.directory, "crash.mjs");
    writeFileSync(
      script,
      `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
      const vc = await VolleyContext.create();
      console.log(vc.applicationId, await vc.range(0, 10).sum());
      process.kill(process.pid, "SIGKILL");`,
    );
    const { status, stdout } = await volley("submit", "--executors", "1", "--executor-memory", "256", script);
    const [applicationId, sum] = stdout.trim().split(" ");
    expect([status, sum]).toEqual([137, "45"]);
    await expect.poll(() => cluster.stateOf(applicationId!), POLLING).toBe("failed");
    await expect.poll(() => readdirSync(cluster.workerDir), POLLING).toEqual([]);
  });

  it("rejects a wrong or missing secret", async () => {
    const secret = "another secret of more than 32 characters";
    await expect(VolleyContext.create({ master: cluster.url, secret })).rejects.toMatchObject({ code: "TLS_REFUSED" });
    await expect(VolleyContext.create({ master: cluster.url })).rejects.toMatchObject({ code: "INVALID_OPTION" });
    for (const path of ["standalone/v1/status", "consensus/v3/messages"]) {
      const options = { method: "POST", agent: false, ...pskClientOptions(pskOf(cluster.secret)) };
      const status = await new Promise((resolve, reject) => {
        const url = `https://${onlyMaster()[0]}/${path}`;
        request(url, options, (response) => resolve(response.resume().statusCode))
          .on("error", reject)
          .end();
      });
      expect(status).toBe(401);
    }
  });

  it("reports a master that is not there, and an unknown application", async () => {
    const connection = { master: `volley://127.0.0.1:${await freePort()}`, secret: cluster.secret };
    await expect(clusterStatus({ ...connection, timeoutMs: 200 })).rejects.toMatchObject({
      code: "MASTER_UNREACHABLE",
    });
    const creation = VolleyContext.create({ ...connection, noExecutorsTimeoutMs: 1000 });
    await expect(creation).rejects.toMatchObject({
      code: "NO_EXECUTORS",
      message: expect.stringMatching(/ECONNREFUSED/),
    });
    expect(await volley("kill", "app-0")).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/INVALID_ARGUMENT/),
    });
  });

  it.each<[string, (port: number) => Partial<MasterOptions>]>([
    ["LISTEN_FAILED", (port) => ({ port })],
    ["DATA_DIR_IN_USE", (port) => ({ dir: join(cluster.directory, `m${port}`) })],
    ["INVALID_OPTION", () => ({ store: "raft" })],
    ["INVALID_OPTION", () => ({ store: "paxos", id: "a", peers: { b: "127.0.0.1:1" } })],
    ["INVALID_OPTION", () => ({ peers: { a: "127.0.0.1:1" } })],
    ["INVALID_OPTION", () => ({ store: "etcd" })],
    ["INVALID_OPTION", () => ({ secret: "short" })],
  ])("does not start a master: %s (%#)", async (code, change) => {
    const options = { secret: cluster.secret, dir: join(cluster.directory, "other"), port: 0 };
    const port = Number(onlyMaster()[0].split(":")[1]);
    await expect(startMaster({ ...options, ...change(port) })).rejects.toMatchObject({ code });
  });
});
