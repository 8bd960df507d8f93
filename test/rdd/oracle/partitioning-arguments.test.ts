/** The optional arguments that control partitioning and the order within partitions. */

import { expect, it } from "vitest";
import { HashPartitioner } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

const ROWS = Array.from({ length: 200 }, (_, row): [string, number] => [`k${(row * 37) % 120}`, row]);
const three = new HashPartitioner(3);
const partitions = () => [0, 1, 2].map((index) => ROWS.filter(([key]) => three.getPartition(key) === index));

onEveryMaster("partitioning arguments", (context) => {
  const pairs = () => context().parallelize(ROWS, 4);

  it("partitionBy(n) uses a HashPartitioner", async () => {
    const placed = pairs().partitionBy(3);
    expect(await placed.glom().collect()).toEqual(partitions());
    expect(placed.partitionBy(three)).toBe(placed);
  });

  it.each([true, false])("repartitionAndSortWithinPartitions uses compare, ascending: %s", async (ascending) => {
    const compare = (a: string, b: string) => Number(a.slice(1)) - Number(b.slice(1));
    const sorted = pairs().repartitionAndSortWithinPartitions(3, { compare, ascending });
    const sign = ascending ? 1 : -1;
    expect(await sorted.glom().collect()).toEqual(
      partitions().map((rows) => rows.sort(([a], [b]) => sign * compare(a, b))),
    );
  });

  it("repartitionAndSortWithinPartitions requires a partitioner", () => {
    expect(() => pairs().repartitionAndSortWithinPartitions(undefined as never)).toThrow(
      expect.objectContaining({ code: "INVALID_ARGUMENT" }),
    );
  });

  it("zipPartitions keeps the first RDD's partitioner only if asked to", async () => {
    const [placed, offsets] = [pairs().partitionBy(3), context().parallelize([0, 1000, 2000], 3)];
    const shift = (rows: Iterable<[string, number]>, [offset = 0]: Iterable<number>) =>
      Array.from(rows, ([key, value]): [string, number] => [key, value + offset]);
    expect(placed.zipPartitions(offsets, shift).partitioner).toBeUndefined();
    expect(placed.zipPartitions(offsets, shift, false).partitioner).toBeUndefined();
    const kept = placed.zipPartitions(offsets, shift, true);
    expect(three.equals(kept.partitioner)).toBe(true);
    expect(await kept.glom().collect()).toEqual(partitions().map((rows, index) => shift(rows, [index * 1000])));
  });
});
