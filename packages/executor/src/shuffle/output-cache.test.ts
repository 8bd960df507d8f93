import { describe, expect, test } from "vitest";
import { MEMORY, MEMORY_BYTES } from "../shared/slot-messages.js";
import { OutputCache } from "./output-cache.js";
import { OutputTable } from "./output-table.js";

const outputs = new OutputTable({ outputs: [], executors: new Map(), fetchBytes: 0, generation: 0 });

describe("OutputCache", () => {
  test("caches only responses of the current generation", () => {
    const cells = new Int32Array(new SharedArrayBuffer(MEMORY_BYTES));
    const remembered = new OutputCache(cells);
    expect(remembered.get(1)).toBeUndefined();
    remembered.set(1, outputs);
    expect(remembered.get(1)).toBe(outputs);
    Atomics.add(cells, MEMORY.outputsGeneration, 1);
    expect(remembered.get(1)).toBeUndefined();
    // A response that was in flight when the outputs changed.
    remembered.set(1, outputs);
    expect(remembered.get(1)).toBeUndefined();
  });
});
