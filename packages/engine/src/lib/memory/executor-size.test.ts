import { describe, expect, it } from "vitest";
import {
  type ExecutorSize,
  memoryLimits,
  SLOT_SHARE_MIB_MIN,
  sharedPools,
  sizeExecutor,
  slotShareBytes,
} from "./executor-size.js";

const MIB = 2 ** 20;
const CORES = [...Array.from({ length: 66 }, (_, at) => at + 1), 96, 128, 192, 448, 1_024];
/** From 200 MiB to 16 TiB, in steps of a fifth. */
const MACHINES_MIB = Array.from({ length: 63 }, (_, step) => Math.round(200 * 1.2 ** step));

const byDefault = (cores: number, machineMiB: number) => sizeExecutor({ machineMiB, slots: { cores } });
const shareMiB = (size: ExecutorSize, machineMiB: number) =>
  slotShareBytes(size.slots, memoryLimits(size, machineMiB).managedBytes) / MIB;

describe("the default size", () => {
  it.each([
    [1, 1, 1, 512],
    [2, 0.5, 1, 256],
    [8, 8, 8, 4_096],
    [16, 15.3, 16, 7_833],
    [64, 8, 11, 4_096],
    [64, 256, 64, 131_072],
  ])("of %i cores with %d GiB is %i slots with %i MiB", (cores, gib, slots, memoryMiB) => {
    expect(byDefault(cores, gib * 1_024)).toEqual({ slots, memoryMiB });
  });

  it("gives every slot enough, wastes no core, and never shrinks on a larger machine", () => {
    const faults: string[] = [];
    for (const cores of CORES) {
      let smaller = byDefault(cores, MACHINES_MIB[0]!);
      for (const machineMiB of MACHINES_MIB) {
        const size = byDefault(cores, machineMiB);
        const { slots, memoryMiB } = size;
        const limits = memoryLimits(size, machineMiB);
        const properties = {
          hasSlots: slots >= 1 && slots <= cores,
          isHalf: memoryMiB === Math.max(256, Math.floor(machineMiB / 2)),
          hasShare: slots === 1 || shareMiB(size, machineMiB) >= SLOT_SHARE_MIB_MIN,
          wastesNoCore: slots === cores || shareMiB({ slots: slots + 1, memoryMiB }, machineMiB) < SLOT_SHARE_MIB_MIN,
          grows: slots >= smaller.slots && slots >= byDefault(Math.max(1, cores - 1), machineMiB).slots,
          fitsCounters: limits.managedBytes / 1_024 < 2 ** 31,
          hasHeapOfOneSlot: limits.heapMiB === memoryLimits({ slots: 1, memoryMiB }, machineMiB).heapMiB,
          isAcceptedAsOptions: sizeExecutor({ machineMiB, slots }).slots === slots,
        };
        for (const [name, holds] of Object.entries(properties))
          if (!holds) faults.push(`${name}: ${cores} cores, ${machineMiB} MiB`);
        smaller = size;
      }
    }
    expect(faults).toEqual([]);
  });

  it("has fewer slots if the user chose a small budget", () => {
    expect(sizeExecutor({ machineMiB: 262_144, slots: { cores: 64 }, memoryMiB: 1_024 }).slots).toBe(2);
  });

  it("on a cluster is 1024 MiB or what the slots need, within the host's memory", () => {
    const onCluster = (slots: number, machineMiB?: number) => sizeExecutor({ machineMiB, slots, isOnCluster: true });
    expect([onCluster(1), onCluster(2), onCluster(1, 700)].map(({ memoryMiB }) => memoryMiB)).toEqual([
      1_024, 1_024, 700,
    ]);
    for (const slots of CORES) expect(shareMiB(onCluster(slots), 2 ** 24)).toBeGreaterThanOrEqual(SLOT_SHARE_MIB_MIN);
  });
});

describe("options that cannot work together", () => {
  it("are refused with values that work", () => {
    let refused = 0;
    for (const slots of CORES) {
      for (const memoryMiB of [16, 256, 1_024, 4_096]) {
        try {
          sizeExecutor({ machineMiB: 2 ** 20, slots, memoryMiB });
          expect(slots <= 4 || slots * 88 < memoryMiB).toBe(true);
        } catch (error) {
          expect(error).toMatchObject({ code: "INVALID_OPTION" });
          refused++;
          const [fewer = 0, more = 0] = [...String(error).matchAll(/\) to (\d+)/g)].map(([, value]) => Number(value));
          expect(sizeExecutor({ machineMiB: 2 ** 20, slots: fewer, memoryMiB }).slots).toBe(fewer);
          const size = sizeExecutor({ machineMiB: 2 ** 20, slots, memoryMiB: more });
          expect(shareMiB(size, 2 ** 20)).toBeGreaterThanOrEqual(SLOT_SHARE_MIB_MIN);
        }
      }
    }
    expect(refused).toBeGreaterThan(100);
  });

  it("are not told to use more memory than the machine has", () => {
    expect(() => sizeExecutor({ machineMiB: 8_192, slots: 64 })).toThrow(/to 11$/);
    expect(() => sizeExecutor({ machineMiB: 8_192, slots: 2, memoryMiB: 9_000 })).toThrow(/only 8192 MiB.*about 4096/);
  });
});

describe("the limits of an executor", () => {
  const on = (slots: number, memoryMiB: number, machineMiB = 16_384) => memoryLimits({ slots, memoryMiB }, machineMiB);

  it("leave room for overhead beyond 15 percent or 76 MiB, but manage at least a quarter of the budget", () => {
    const managedMiB = (slots: number, memoryMiB: number) => on(slots, memoryMiB).managedBytes / MIB;
    expect(managedMiB(2, 4_096)).toBe(4_096);
    expect(managedMiB(2, 512)).toBeCloseTo(512 * 1.15 - 90 - 2 * 88, 5);
    expect(managedMiB(2, 320)).toBeCloseTo(320 + 76 - 90 - 2 * 88, 5);
    expect([managedMiB(2, 64), managedMiB(1, 8)]).toEqual([16, 2]);
  });

  it("derive a slot's heap from the budget, within the machine's memory and fixed bounds", () => {
    expect(on(2, 1_024)).toMatchObject({ heapMiB: 2_048, youngMiB: 32 });
    expect(on(1, 32)).toMatchObject({ heapMiB: 256, youngMiB: 16 });
    expect(on(2, 8_192)).toMatchObject({ heapMiB: 4_096, youngMiB: 64 });
    expect(on(2, 1_024, 2_000)).toMatchObject({ heapMiB: 1_200 });
    expect(memoryLimits({ slots: 1, memoryMiB: 1_024 }, 16_384, 40)).toMatchObject({ heapMiB: 40, youngMiB: 20 });
  });

  it("limit the process to the budget, the heaps and a base, within the machine's memory", () => {
    expect(on(2, 64).rssLimitBytes).toBe((64 + 2 * 256 + 512) * MIB);
    expect(on(2, 4_096, 10_000).rssLimitBytes).toBe(9_000 * MIB);
  });
});

it("shared pools have Node's sizes for two slots, and grow with more", () => {
  expect(sharedPools(2)).toEqual({ v8Threads: 4, ioThreads: 4, arenas: 4, connections: 4 });
  expect(sharedPools(16)).toEqual({ v8Threads: 16, ioThreads: 18, arenas: 18, connections: 16 });
});
