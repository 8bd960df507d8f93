/** The operator that the stage compiler's documentation defines works in lineage, plans and executors. */

import { expect, it } from "vitest";
import { onEveryMaster } from "../../kit/masters.ts";
import { everyNth } from "./every-nth.ts";

onEveryMaster("a new operator", (context) => {
  it("runs between the engine's operators, in each partition from its first row", async () => {
    const rows = context()
      .range(0, 20, 1, 2)
      .map((x) => x + 1);
    expect(await everyNth(rows, 4).collect()).toEqual([1, 5, 9, 11, 15, 19]);
    expect(
      await everyNth(rows, 3)
        .map((x) => x * 10)
        .filter((x) => x > 100)
        .count(),
    ).toBe(4);
  });

  it("preserves the partitioner as declared, and feeds a shuffle", async () => {
    const pairs = context()
      .range(0, 30, 1, 3)
      .map((x) => [x % 3, x] as [number, number])
      .groupByKey(2);
    expect(everyNth(pairs, 2).partitioner).toBe(pairs.partitioner);
    const counts = await everyNth(context().range(0, 30, 1, 3), 5)
      .map((x) => [x % 2, 1])
      .reduceByKey((a, b) => a + b)
      .collectAsMap();
    expect(counts).toEqual(
      new Map([
        [0, 3],
        [1, 3],
      ]),
    );
  });

  it("appears in explain() and toDebugString() as part of the fused loop", async () => {
    const rdd = everyNth(context().range(0, 20, 1, 2), 4).map((x) => x + 1);
    // The location is the call of everyNth, not a line inside it.
    expect(await rdd.toDebugString()).toMatch(/EveryNthRDD\[\d+\] at everyNth at every-nth\.test\.ts:\d+/);
    const text = await rdd.explain();
    expect(text.match(/for \(/g)).toHaveLength(1);
    expect(text).toMatch(/if \(\$seen\d+\+\+ % \$b\d+ === 0\) \{/);
  });
});
