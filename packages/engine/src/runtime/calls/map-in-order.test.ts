import { expect, it } from "vitest";
import type { TaskIo } from "../task/task-io.js";
import { mapInOrder } from "./map-in-order.js";

it.each([
  [1, 256],
  [4 << 20, 8],
])("lets results of %d bytes overtake a slow call until %d calls have started", async (bytes, expected) => {
  const result = new Uint8Array(bytes);
  let started = 0;
  let finish = (_: Uint8Array) => {};
  const call = () => (started++ === 0 ? new Promise((resolve) => (finish = resolve)) : Promise.resolve(result));
  const io = { checkCancelled() {} } as TaskIo;
  const results = mapInOrder(new Array(300).fill(0), call, { concurrency: 8, window: 256 }, io, () => {});
  const first = results.next();
  // All other calls settle in microtasks.
  await new Promise(setImmediate);
  expect(started).toBe(expected);
  finish(result);
  await first;
  let count = 1;
  for await (const _ of results) count++;
  expect(count).toBe(300);
});
