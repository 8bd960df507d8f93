import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { allocateShared, onSharedMemory, recordSharedBytes } from "./shared-memory.js";

const MIB = 1 << 20;

/**
 * Polls until memory use drops below `mib` or the timeout expires. The collector gets little thread time, so this can
 * be slow on a busy machine.
 */
async function settlesBelow(mib: number): Promise<number> {
  const until = performance.now() + 30_000;
  for (;;) {
    const now = process.memoryUsage().arrayBuffers / MIB;
    if (now < mib || performance.now() > until) return now;
    await sleep(20);
  }
}

describe("shared memory", () => {
  test("that is dropped immediately is freed", async () => {
    const before = process.memoryUsage().arrayBuffers / MIB;
    for (let count = 0; count < 100; count++) allocateShared(10 * MIB)[0] = 1;
    expect(await settlesBelow(before + 50)).toBeLessThan(before + 50);
  });

  test("that was long-lived is freed once it is released", async () => {
    const before = process.memoryUsage().arrayBuffers / MIB;
    let held: Uint8Array[] = [];
    for (let count = 0; count < 20; count++) held.push(allocateShared(10 * MIB));
    expect(process.memoryUsage().arrayBuffers / MIB - before).toBeGreaterThan(100);
    const bytes = held.map(({ byteLength }) => byteLength);
    held = [];
    for (const length of bytes) recordSharedBytes(length);
    expect(await settlesBelow(before + 50)).toBeLessThan(before + 50);
  });

  test("is reused if the bytes are already shared, and copied otherwise", () => {
    const shared = allocateShared(3);
    expect(onSharedMemory(shared)).toBe(shared);
    const copy = onSharedMemory(Uint8Array.of(1, 2));
    expect([copy.buffer instanceof SharedArrayBuffer, [...copy]]).toEqual([true, [1, 2]]);
  });
});
