import { describe, expect, test } from "vitest";
import type { LocalOutput } from "../shared/slot-messages.js";
import { OutputTable } from "./output-table.js";

/** Outputs that have rows for these reduce partitions; undefined: for all. */
const table = (...outputs: (readonly number[] | undefined)[]) =>
  new OutputTable({
    executors: new Map(),
    fetchBytes: 0,
    generation: 0,
    outputs: outputs.map(
      (partitions, mapPartition) =>
        ({ mapPartition, partitions: partitions && Uint32Array.from(partitions) }) as unknown as LocalOutput,
    ),
  });

function readBy(outputs: OutputTable, reducePartition: number, from = 0): number[] {
  const read: number[] = [];
  for (let next = outputs.next(reducePartition, from); next !== undefined;) {
    read.push(next.mapPartition);
    next = outputs.next(reducePartition, next.mapPartition + 1);
  }
  return read;
}

describe("OutputTable", () => {
  test("returns the outputs that have rows for a reduce partition", () => {
    const outputs = table([0, 5], [], [5], [0, 1, 5], []);
    expect([0, 1, 2, 5, 6, 99].map((partition) => readBy(outputs, partition))).toEqual([
      [0, 3],
      [3],
      [],
      [0, 2, 3],
      [],
      [],
    ]);
    expect(readBy(outputs, 5, 1)).toEqual([2, 3]);
  });

  test("returns all outputs if one does not list its partitions", () => {
    expect(readBy(table([0], undefined, []), 0, 1)).toEqual([1, 2]);
    expect(readBy(table(), 0)).toEqual([]);
  });
});
