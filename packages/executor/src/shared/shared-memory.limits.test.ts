import { expect, test } from "vitest";
import { allocateShared } from "./shared-memory.js";

const MIB = 1 << 20;

test("shared memory that is dropped immediately does not accumulate", () => {
  const before = process.memoryUsage().arrayBuffers;
  let most = 0;
  for (let count = 0; count < 100; count++) {
    allocateShared(10 * MIB)[0] = 1;
    most = Math.max(most, process.memoryUsage().arrayBuffers);
  }
  expect((most - before) / MIB).toBeLessThan(300);
});
