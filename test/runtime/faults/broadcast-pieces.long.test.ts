/**
 * Large broadcasts spread between executors. Tests how much the driver sends, and what happens when an executor is
 * lost.
 */

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";

const MIB = 1 << 20;

/** The broadcast bytes sent by this process, which is the driver. */
let sentBytes: number;
let pieceRequests: number;
const writtenBefore = new WeakMap<Socket, number>();
const onResponse = (message: unknown) => {
  const { request, socket } = message as { request: IncomingMessage; socket: Socket };
  const written = socket.bytesWritten - (writtenBefore.get(socket) ?? 0);
  writtenBefore.set(socket, socket.bytesWritten);
  if (request.url?.startsWith("/v1/blocks/broadcast_")) sentBytes += written;
  if (request.url === "/v1/pieces") pieceRequests++;
};

const contexts: VolleyContext[] = [];
beforeEach(() => {
  sentBytes = 0;
  pieceRequests = 0;
  subscribe("http.server.response.finish", onResponse);
});
afterEach(async () => {
  unsubscribe("http.server.response.finish", onResponse);
  for (const vc of contexts.splice(0)) await vc.stop();
});

async function start(executors: number): Promise<VolleyContext> {
  const vc = await VolleyContext.create({ master: `local-cluster[${executors},1,256]`, progress: false });
  contexts.push(vc);
  await onEachExecutor(vc, executors, () => 0);
  return vc;
}

/** Runs something on each executor at the same time. */
function onEachExecutor<T>(vc: VolleyContext, executors: number, run: () => T): Promise<T[]> {
  return vc
    .range(0, executors, 1, executors)
    .barrier()
    .mapPartitions(() => [run()])
    .collect();
}

function numbers(mib: number): Float64Array {
  return Float64Array.from({ length: (mib * MIB) / 8 }, (_, index) => (index * 7919) % 100_003);
}

const sumOf = (values: Float64Array) => {
  let sum = 0;
  for (const value of values) sum += value;
  return sum;
};

describe("a broadcast of many pieces", () => {
  it.each([2, 4])(
    "is sent by the driver about once, for %i executors",
    async (executors) => {
      const vc = await start(executors);
      const values = numbers(30);
      const shared = vc.broadcast(values);
      const sums = await onEachExecutor(vc, executors, () => {
        let sum = 0;
        for (const value of shared.value) sum += value;
        return sum;
      });
      expect(sums).toEqual(new Array(executors).fill(sumOf(values)));
      // A piece that was slow to arrive may have been sent again.
      expect(sentBytes).toBeGreaterThanOrEqual(30 * MIB);
      expect(sentBytes).toBeLessThan(30 * MIB * 1.4);
    },
    60_000,
  );

  it("is sent to a single executor in one transfer", async () => {
    const vc = await start(1);
    const values = numbers(10);
    const shared = vc.broadcast(values);
    expect(await onEachExecutor(vc, 1, () => shared.value.length)).toEqual([values.length]);
    expect(pieceRequests).toBe(0);
    expect(sentBytes).toBeLessThan(11 * MIB);
  }, 40_000);

  it("arrives even if executors are killed while it spreads, and again after unpersist", async () => {
    const vc = await start(3);
    const values = numbers(40);
    const expected = sumOf(values);
    const shared = vc.broadcast(values);
    const job = () =>
      vc
        .range(0, 6, 1, 6)
        .map(() => {
          let sum = 0;
          for (const value of shared.value) sum += value;
          return sum;
        })
        .collect();
    const first = job();
    const [victim] = vc.driver.executors();
    await new Promise<void>((resolve) => {
      const strike = () => {
        if (pieceRequests < 6) return void setImmediate(strike);
        process.kill(victim?.pid as number, "SIGKILL");
        resolve();
      };
      strike();
    });
    expect(await first).toEqual(new Array(6).fill(expected));
    await shared.unpersist();
    expect(await job()).toEqual(new Array(6).fill(expected));
  }, 60_000);
});
