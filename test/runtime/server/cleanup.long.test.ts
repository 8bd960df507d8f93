/** An idle application that never triggers a garbage collection itself still gets its forgotten data removed. */

import { expect, it } from "vitest";
import { runScript } from "./run-script.js";

const SETUP = `
import { readdirSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
const vc = await VolleyContext.create({ master: "local-cluster[1,2,16]" });
const diskBytes = () => readdirSync(tmpdir(), { recursive: true })
  .reduce((sum, name) => sum + (statSync(join(tmpdir(), name), { throwIfNoEntry: false })?.size ?? 0), 0);
// The driver requests collections from 512 MiB of stored data.
const rows = (megabytes) => vc.range(0, megabytes * 10, 1, Math.ceil(megabytes / 16)).map((n) => new Float64Array(12_500).fill(n));
// Polls rarely, so that the allocations of polling do not cause a collection, and gives up before V8 collects an idle heap.
async function eventually(holds) {
  for (let tries = 0; tries < 24 && !holds(); tries++) await sleep(250);
  return holds();
}`;

it.each([
  ["a disk cache", "rows(560).persist(StorageLevel.DISK_ONLY)"],
  ["a chain of shuffles", "Array.from({ length: 8 }).reduce((rdd) => rdd.repartition(4), rows(70))"],
])("removes %s after the application has dropped it", async (_, expression) => {
  const end = await runScript(`${SETUP}
const holder = {};
await (async () => { holder.rdd = ${expression}; await holder.rdd.count(); })();
console.log(diskBytes() > 16e6);
holder.rdd = undefined;
console.log(await eventually(() => diskBytes() < 1e6));
await vc.stop();`);
  expect(end).toMatchObject({ code: 0, lines: ["true", "true"], stderr: "" });
});

it("removes a broadcast after the application has dropped it", async () => {
  const end = await runScript(`${SETUP}
const holder = {};
const kept = rows(530).persist(StorageLevel.DISK_ONLY);
await kept.count();
let isRemoved = false;
vc.driver.removeBroadcast = async () => { isRemoved = true; };
await (async () => {
  const table = (holder.table = vc.broadcast(new Uint8Array(20e6)));
  console.log(await vc.range(0, 2).map((x) => table.value.length).max());
})();
holder.table = undefined;
console.log(await eventually(() => isRemoved));
await kept.unpersist();
await vc.stop();`);
  expect(end).toMatchObject({ code: 0, lines: ["20000000", "true"], stderr: "" });
});
