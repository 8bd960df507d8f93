import { expect, it } from "vitest";
import type { TaskMemory } from "../task/task-io.js";
import { MemoryWatch } from "./memory-watch.js";

/** A fixed-size memory pool that tracks the reserved bytes. */
class SmallMemory implements TaskMemory {
  held = 0;
  readonly #bytes: number;

  constructor(bytes: number) {
    this.#bytes = bytes;
  }

  reserve(bytes: number): boolean {
    if (this.held + bytes > this.#bytes) return false;
    this.held += bytes;
    return true;
  }

  release(bytes: number): void {
    this.held -= bytes;
  }
}

const MIB = 1 << 20;
const of = (bytes: number) => () => bytes;

it("reserves memory as the table grows, and releases all of it", () => {
  const memory = new SmallMemory(100 * MIB);
  const watch = new MemoryWatch(memory, 0);
  expect(watch.mustSpill(5000, 5000, of(60))).toBe(false);
  const first = memory.held;
  expect(first).toBe(5000 * 125);
  expect(watch.next).toBeGreaterThan(5000);
  expect(watch.mustSpill(10_000, 10_000, of(60))).toBe(false);
  expect(memory.held).toBe(2 * first);
  watch.reset();
  expect(memory.held).toBe(0);
});

it("does not spill a small table that was denied memory, and releases only what it reserved", () => {
  const memory = new SmallMemory(1 * MIB);
  const watch = new MemoryWatch(memory, 0);
  expect(watch.mustSpill(20_000, 20_000, of(60))).toBe(false);
  expect(memory.held).toBe(0);
  watch.reset();
  expect(memory.held).toBe(0);
});

it("spills a large table that is denied more memory", () => {
  const memory = new SmallMemory(6 * MIB);
  const watch = new MemoryWatch(memory, 0);
  expect(watch.mustSpill(50_000, 50_000, of(60))).toBe(false);
  const held = memory.held;
  expect(held).toBeGreaterThan(4 * MIB);
  expect(watch.mustSpill(70_000, 70_000, of(60))).toBe(true);
  expect(memory.held).toBe(held);
  watch.reset();
  expect(memory.held).toBe(0);
});

it("accounts for data that replaces garbage, and releases no more than it reserved", () => {
  const memory = new SmallMemory(6 * MIB);
  const watch = new MemoryWatch(memory, 0);
  expect(watch.mustSpill(50_000, 50_000, of(60))).toBe(false);
  const held = memory.held;
  watch.replace(2 * MIB, MIB);
  expect(memory.held).toBe(held - MIB);
  watch.replace(100 * MIB, 5 * MIB);
  expect(memory.held).toBe(5 * MIB);
  watch.replace(0, 2 * MIB);
  expect(memory.held).toBe(5 * MIB);
  watch.reset();
  expect(memory.held).toBe(0);
});

it("checks a table of large rows before it has grown far beyond its memory", () => {
  const watch = new MemoryWatch(new SmallMemory(20 * MIB), 0);
  let rows = 1;
  while (rows < watch.next || !watch.mustSpill(rows, rows, of(MIB))) rows++;
  expect(rows).toBeLessThan(20);
});

it("checks early when a batch is larger than the rows before it", () => {
  const watch = new MemoryWatch(new SmallMemory(100 * MIB), 0);
  watch.mustSpill(100_000, 100_000, of(60));
  expect(watch.next).toBeGreaterThan(101_000);
  watch.addBytes(4 * MIB);
  expect(watch.next).toBeLessThanOrEqual(100_000);
});
