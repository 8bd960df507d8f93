/** A query that is not making progress says why. */

import { expect, it, onTestFinished, vi } from "vitest";
import { VolleyContext } from "volley";
import { foreachBatch, memorySink, memorySource, readStream } from "volley/streaming";
import { freePort } from "../kit/free-port.ts";
import { warningsOf } from "../kit/warnings.ts";
import { feed, gate } from "./kit.ts";

it("the metrics show the age of a step that hangs", async () => {
  const metricsPort = await freePort();
  await using vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent", metricsPort });
  const stepAge = async () => {
    const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
    return Number(/^volley_streaming_step_age_seconds\{query="bills"\} (.*)/m.exec(text)?.[1]);
  };
  const [bills, lock] = [memorySource<number>(), gate()];
  bills.addData([1]);
  const query = await readStream(vc, bills).writeStream({ sink: foreachBatch(() => lock.opened), queryName: "bills" });
  await vi.waitFor(async () => expect(await stepAge()).toBeGreaterThan(1), { timeout: 60_000, interval: 200 });
  lock.open();
  await query.stop({ drain: true });
  expect(await stepAge()).toBe(0);
});

it("warns once of a silent source that holds the watermark back", async () => {
  await using vc = await VolleyContext.create({ master: "local[1]" });
  const warnings = warningsOf(vc);
  const [busy, silent] = [memorySource<number>(), memorySource<number>()];
  const timed = (source: typeof busy, name: string) => readStream(vc, source).name(name).withWatermark(Number, 0);
  await using query = await timed(busy, "busy").union(timed(silent, "silent")).writeStream({ sink: memorySink() });
  silent.addData([1]);
  await feed(query, busy, [2]);
  expect(warnings).toEqual([]);
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 120_000 });
  onTestFinished(() => void vi.useRealTimers());
  await feed(query, busy, [3], [4]);
  expect(warnings).toEqual([expect.stringMatching(/named "silent".*holds the watermark back.*idleTimeout/)]);
});
