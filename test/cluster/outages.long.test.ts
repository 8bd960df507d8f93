/** Clusters on an imperfect network. Each host is a network namespace whose own name resolves to 127.0.1.1. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";
import { clusterStatus } from "volley/cluster";
import { PACKAGE_ENTRY } from "../kit/script-process.js";
import { type RunningCommand, startVolley } from "../kit/volley-command.js";
import { Hosts } from "./hosts.js";
import { describeInSandbox } from "./sandboxed-suite.js";

const SECRET = "a secret of more than thirty-two characters";
const POLLING = { timeout: 60_000, interval: 100 };
const LONG = { timeout: 120_000 };

/** Shuffles between three executors, and prints the total and the executors' hosts. It allows no retry. */
const SHUFFLE_SCRIPT = `import { setTimeout as sleep } from "node:timers/promises";
  import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
  const vc = await VolleyContext.create({ executorMemoryMiB: 256, maxStageAttempts: 1, maxTaskAttempts: 1 });
  for (let waits = 0; waits < 500 && vc.statusTracker.getExecutorInfos().length < 3; waits++) await sleep(100);
  const total = await vc.range(0, 600, 1, 12).map((n) => [n % 50, 1]).reduceByKey((a, b) => a + b, 12).values().sum();
  console.log(total, vc.statusTracker.getExecutorInfos().map(({ host }) => host).sort().join(" "));
  await vc.stop();`;

describeInSandbox("outages", import.meta.url, () => {
  let hosts: Hosts;
  let directory: string;
  let secretFile: string;
  let script: string;
  const commands: RunningCommand[] = [];

  function on(host: number, line: string, env: NodeJS.ProcessEnv = {}): RunningCommand {
    const options = { cwd: directory, env: { ...process.env, VOLLEY_SECRET_FILE: secretFile, ...env } };
    commands.push(startVolley(line.split(" "), options, hosts.namedCommand(host)));
    return commands.at(-1)!;
  }
  const ready = (...started: RunningCommand[]) => Promise.all(started.map(({ printed }) => printed(/^ready/)));
  const executorIds = (vc: VolleyContext) => vc.statusTracker.getExecutorInfos().map(({ executorId }) => executorId);
  const counts = (vc: VolleyContext) =>
    vc
      .range(0, 6000, 1, 12)
      .map((n) => [n % 60, 1] as [number, number])
      .reduceByKey((a, b) => a + b, 6)
      .values();

  function create(options: VolleyOptions): Promise<VolleyContext> {
    return VolleyContext.create({
      secretFile,
      executorMemoryMiB: 256,
      progress: false,
      logLevel: "silent",
      ...options,
    });
  }

  async function externalCluster(executorHosts: readonly number[], options: VolleyOptions = {}) {
    const vc = await create({ master: "external", driverHost: hosts.driverHost, ...options });
    for (const host of executorHosts) on(host, `executor --driver ${vc.driverAddress}`);
    await expect.poll(() => executorIds(vc).length, POLLING).toBe(executorHosts.length);
    return vc;
  }

  beforeAll(() => {
    hosts = new Hosts(3);
    directory = mkdtempSync(join(tmpdir(), "cluster-outages-"));
    secretFile = join(directory, "secret");
    script = join(directory, "shuffle.mjs");
    writeFileSync(secretFile, SECRET, { mode: 0o600 });
    writeFileSync(script, SHUFFLE_SCRIPT);
  });
  afterEach(async () => {
    for (const { child } of commands) child.kill("SIGINT");
    await Promise.all(commands.splice(0).map(({ ended }) => ended));
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  it("executors join again after the driver's link was cut for longer than it waits for them", LONG, async () => {
    await using vc = await externalCluster([0, 1], { executorLossTimeoutMs: 4_000 });
    const rdd = counts(vc);
    await rdd.count();
    hosts.setDriverLink("down");
    const total = rdd.sum();
    await expect.poll(() => executorIds(vc), POLLING).toEqual([]);
    hosts.setDriverLink("up");
    expect(await total).toBe(6000);
    await expect.poll(() => executorIds(vc).sort(), POLLING).toEqual(["2", "3"]);
  });

  it("the host that drops its peers' packets is excluded, even if it has the most executors", LONG, async () => {
    await using vc = await externalCluster([0, 1, 2, 2, 2]);
    const peers = [hosts.addressOf(0), hosts.addressOf(1)];
    hosts.setBlackhole(2, peers, "add");
    onTestFinished(() => hosts.setBlackhole(2, peers, "delete"));
    const excluded: string[] = [];
    const warnings: string[] = [];
    vc.driver.events.subscribe((event) => {
      if (event.kind === "log" && event.level === "warn") warnings.push(event.message);
      if (event.kind === "executorExcluded")
        excluded.push(vc.driver.executors().find(({ executorId }) => executorId === event.executorId)!.host);
    });
    expect(await counts(vc).sum()).toBe(6000);
    expect(excluded).toEqual(Array(3).fill(hosts.addressOf(2)));
    expect(warnings.join()).toMatch(/host 198\.18\.0\.4 gets no tasks.* at 198\.18\.0\.\d:\d+ is not responding: \w/);
  });

  it("executors are kept while only the master is cut off", LONG, async () => {
    const url = `volley://${hosts.addressOf(0)}:7177`;
    const master = on(0, "master --dir cut-off --host 0.0.0.0");
    await ready(master, on(1, `worker --master ${url} --cores 1`), on(2, `worker --master ${url} --cores 1`));
    await using vc = await create({ master: url });
    await expect.poll(() => executorIds(vc).length, POLLING).toBe(2);
    hosts.setLink(0, "down");
    await expect.poll(() => master.output.stderr.match(/does not answer/g)?.length, POLLING).toBe(2);
    hosts.setLink(0, "up");
    const workers = async () => (await clusterStatus({ master: url, secret: SECRET })).workers;
    await expect.poll(workers, POLLING).toMatchObject(Array(2).fill({ state: "alive", coresUsed: 1 }));
    // The driver hears from the master before this request can be served.
    on(0, `worker --master ${url} --cores 1`);
    vc.requestExecutors(1);
    await expect.poll(() => executorIds(vc).sort(), POLLING).toEqual(["0", "1", "2"]);
    expect(await counts(vc).sum()).toBe(6000);
  });

  it("the master stops choosing a worker whose disk is full", LONG, async () => {
    const full = join(directory, "full");
    mkdirSync(full);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=64k", "none", full]);
    onTestFinished(() => void execFileSync("umount", [full]));
    const url = `volley://${hosts.addressOf(0)}:7177`;
    const broken = on(1, `worker --master ${url} --cores 16 --dir ${full}`);
    const master = on(0, `master --dir full-disk --advertise-host ${hosts.addressOf(0)}`);
    const healthy = on(2, `worker --master ${url} --cores 2 --port 7200 --advertise-host ${hosts.addressOf(2)}`);
    await ready(master, broken, healthy);
    await using vc = await create({ master: url });
    await expect.poll(() => executorIds(vc).length, POLLING).toBe(2);
    expect(broken.output.stderr.match(/ended with exit code 1: ENOSPC/g)).toHaveLength(1);
    expect(master.output.stdout).toBe(`ready ${hosts.addressOf(0)}:7177\n`);
    expect(new Set(vc.driver.executors().map(({ port }) => port))).toEqual(new Set([7200, 7201]));
  });

  it("the guide's three masters, workers and submit work by name, and submit also by localhost", LONG, async () => {
    const url = "volley://host0:7177,host1:7177,host2:7177";
    const peers = "m0=host0:7177,m1=host1:7177,m2=host2:7177";
    const masters = [0, 1, 2].map((host) =>
      on(host, `master --dir m${host} --store raft --id m${host} --peers ${peers}`),
    );
    await ready(...masters, ...[0, 1, 2].map((host) => on(host, `worker --master ${url} --cores 1`)));
    const { leader } = JSON.parse((await on(0, `status --master ${url} --json`).ended).stdout);
    for (const master of [url, "volley://localhost:7177"]) {
      const result = await on(Number(leader[4]), `submit --master ${master} --executors 3 ${script}`).ended;
      expect(result).toMatchObject({ status: 0, stdout: expect.stringMatching(/^600( (host\d|198\S+)){3}\n$/) });
    }
  });

  it("peers reach an executor beside an external driver, whichever name they have for it", LONG, async () => {
    const driver = on(0, `submit --master external --port 7078 ${script}`);
    on(0, "executor --driver host0:7078");
    on(1, "executor --driver host0:7078 --host host1");
    on(2, `executor --driver ${hosts.addressOf(0)}:7078`);
    expect(await driver.ended).toMatchObject({ status: 0, stdout: `600 ${hosts.addressOf(2)} host0 host1\n` });
  });
});
