/**
 * Measures the driver with up to 1,000 executors. They are stand-ins in one child process, which speak the real protocol
 * over real sockets but run no tasks. Each size runs a shuffle with as many map and reduce partitions as executors, and
 * a job of ten empty tasks per executor. Pass other sizes as arguments: `npm run bench cluster driver -- 100 2000`.
 */
import { fork } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { VolleyContext } from "volley";

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [100, 250, 500, 1_000];
const TASKS_PER_EXECUTOR = 10;
/** The cost of heartbeats depends on the wall time, so frequent ones would blur the cost per task. */
const HEARTBEATS = { heartbeatIntervalMs: 30_000, executorLossTimeoutMs: 300_000 };

async function driverCpuMs(f: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await f();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

async function measure(count: number): Promise<number[]> {
  const secret = randomBytes(32).toString("hex");
  const options = { master: "external", driverHost: "127.0.0.1", insecure: true, secret, progress: false };
  const vc = await VolleyContext.create({ ...options, ...HEARTBEATS, logLevel: "error" });
  const standIns = fork(new URL("../kit/stand-in-executors.ts", import.meta.url), {
    execArgv: ["--conditions=volley-source", "--import", "tsx"],
  });
  const exited = new AbortController();
  standIns.on("exit", () => exited.abort());
  const ask = async (message: object) => {
    standIns.send(message);
    return (await once(standIns, "message", { signal: exited.signal }))[0] as { locationBytes: number };
  };
  try {
    const driverUrl = `http://${vc.driverAddress}`;
    const register = await driverCpuMs(() => ask({ driverUrl, secret, applicationId: vc.applicationId, count }));
    const taskCount = count * TASKS_PER_EXECUTOR;
    const tasks = await driverCpuMs(() => vc.range(0, taskCount, 1, taskCount).count());
    const shuffle = await driverCpuMs(() => vc.range(0, count, 1, count).repartition(count).count());
    const { locationBytes } = await ask({});
    return [register / count, tasks / taskCount, shuffle / (2 * count), locationBytes / count / 1000];
  } finally {
    await vc.stop();
    standIns.kill();
  }
}

console.log(
  "| executors | ms per registration | ms per empty task | ms per shuffle task | KB of locations per executor |",
);
console.log("|---|---|---|---|---|");
for (const count of sizes) {
  const cells = (await measure(count)).map((value) => value.toFixed(2));
  console.log(`| ${count} | ${cells.join(" | ")} |`);
}
