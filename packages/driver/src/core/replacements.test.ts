import { expect, it } from "vitest";
import { DriverCore } from "./driver-core.js";
import type { CoreEvent } from "./events.js";

function requested(core: DriverCore, event: CoreEvent): number {
  return core.step(event).reduce((sum, each) => sum + (each.type === "startExecutors" ? each.count : 0), 0);
}

it("requests any number of executors at once", () => {
  expect(requested(new DriverCore(), { type: "executorsRequested", change: 100, now: 0 })).toBe(100);
});

it("backs off during an outage, never gives up, and starts again with short pauses after a quiet time", () => {
  const core = new DriverCore({ localExecutors: 1 });
  const fail = (now: number) => core.step({ type: "executorStartFailed", detail: "no API server", now });
  const delays: number[] = [];
  let now = 0;
  const waitForRequest = () => {
    const failedAt = now;
    fail(now);
    do now += 100;
    while (requested(core, { type: "tick", now }) === 0 && now - failedAt < 60_000);
    return (now - failedAt) / 1000;
  };
  while (delays.length < 20) delays.push(waitForRequest());
  expect(delays).toEqual([...Array(13).fill(1), 2, 4, 8, 16, 16, 16, 16]);
  now += 61_000;
  expect(waitForRequest()).toBe(1);
});
