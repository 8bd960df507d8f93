/** The times and the memory that docs/internals/hostile-requests.md promises for attacks on the servers. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import { expect, it } from "vitest";
import { startCluster } from "../../kit/local-cluster.ts";
import { cpuTimeMs } from "../../kit/processor-time.ts";
import { credentialsOf, idleSockets, requestText, sendRaw } from "../../kit/raw-http.ts";

const HEARTBEAT_MS = 500;
/** The servers look for expired requests once per second, and closing the connection takes a moment more. */
const CHECK_INTERVAL_MS = 1_500;

/** Starts a driver and an executor. Each has a route that takes JSON and one that takes frames. */
async function startServers() {
  const vc = await startCluster({ heartbeatIntervalMs: HEARTBEAT_MS }, 1);
  const { pid, port } = vc.driver.executors()[0]!;
  const driverPort = Number(new URL(vc.driver.url).port);
  const driver = { pid: process.pid, port: driverPort, json: "POST /v1/locations", framed: "POST /v1/report" };
  const executor = { pid, port, json: "POST /v1/kill", framed: "POST /v1/launch" };
  return { vc, credentials: credentialsOf(vc), driver, servers: [driver, executor] };
}

function residentMiB(pid: number): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;
}

/** Sends `start` and then one byte per second. Returns the milliseconds until the server closes the connection. */
async function trickleMs(port: number, start: string): Promise<number> {
  const startedAt = performance.now();
  const socket = connect(port, "127.0.0.1").on("error", () => {});
  socket.resume().write(start);
  const timer = setInterval(() => socket.write("x"), 1_000);
  await new Promise((resolve) => socket.on("close", resolve));
  clearInterval(timer);
  return performance.now() - startedAt;
}

it("slow headers are cut off after 9 s, and a slow body after 30 s", async () => {
  const { credentials, servers } = await startServers();
  const checks = servers.map(async ({ port, json }) => {
    const [headersMs, bodyMs] = await Promise.all([
      trickleMs(port, "GET / HTTP/1.1\r\nx: "),
      trickleMs(port, requestText(port, json, credentials, { "content-length": "1000" })),
    ]);
    expect(headersMs).toBeLessThan(9_000 + CHECK_INTERVAL_MS);
    expect(bodyMs).toBeLessThan(30_000 + CHECK_INTERVAL_MS);
  });
  await Promise.all(checks);
});

it.each([
  ["arrays", "[".repeat(100_000) + "]".repeat(100_000)],
  ["objects", `${'{"a":'.repeat(100_000)}1${"}".repeat(100_000)}`],
])("%s nested 100,000 levels deep are rejected immediately", async (_, nested) => {
  const { credentials, servers } = await startServers();
  for (const { pid, port, json, framed } of servers) {
    for (const [line, type, body] of [
      [json, "application/json", Buffer.from(nested)],
      [framed, FRAMES_TYPE, Buffer.concat(encodeFrames(nested, []))],
    ] as const) {
      const head = requestText(port, line, credentials, { "content-type": type, "content-length": `${body.length}` });
      const before = cpuTimeMs(pid);
      expect((await sendRaw(port, Buffer.concat([Buffer.from(head), body]))).status, line).toBe(400);
      expect(cpuTimeMs(pid) - before, line).toBeLessThan(500);
    }
  }
});

it("10,000 idle sockets delay no heartbeat by a second, and use little memory", async () => {
  const { vc, servers } = await startServers();
  const before = servers.map(({ pid }) => residentMiB(pid));
  const sockets = (await Promise.all(servers.map(({ port }) => idleSockets(port, 5_000)))).flat();
  const beats = [performance.now()];
  vc.driver.events.subscribe(({ kind }) => {
    if (kind === "executorStatus") beats.push(performance.now());
  });
  await vc.range(0, 1000, 1, 4).count();
  await expect.poll(() => beats.length).toBeGreaterThan(5);
  const grownMiB = servers.map(({ pid }, index) => residentMiB(pid) - before[index]!);
  for (const socket of sockets) socket.destroy();
  const gaps = beats.slice(1).map((at, index) => at - beats[index]!);
  expect(Math.max(...gaps)).toBeLessThan(HEARTBEAT_MS + 1_000);
  // The driver's process also holds the client ends.
  expect(Math.max(...grownMiB)).toBeLessThan(300);
});

it("a thousand requests whose responses are never read use little memory", async () => {
  const { vc, credentials, driver } = await startServers();
  const before = residentMiB(driver.pid);
  const message = JSON.stringify({ executorId: "0", epoch: 1, shuffleIds: [], blocks: [] });
  const socket = connect(driver.port, "127.0.0.1").on("error", () => {});
  await once(socket, "connect");
  socket.pause().write(requestText(driver.port, driver.json, credentials, {}, message).repeat(1_000));
  await vc.range(0, 1000, 1, 4).count();
  socket.destroy();
  expect(residentMiB(driver.pid) - before).toBeLessThan(200);
});
