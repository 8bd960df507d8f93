import type { Workload } from "../kit/workload.ts";
import { sized } from "../kit/workload.ts";

const PARTITIONS = 300;

/** W15: a shuffle of 90,000 segments with ten pairs each. */
export const wideShuffle: Workload = {
  id: "w15",
  name: "wide-shuffle",
  title: "W15 reduceByKey, 900 k ints, 300 x 300 partitions",
  goal: 0.5,
  async volley({ vc, scale }) {
    const keys = await vc
      .range(0, sized(900_000, scale), 1, PARTITIONS)
      .map((i) => [(i * 7919) % 1_000_003, 1])
      .reduceByKey((a, b) => a + b, PARTITIONS)
      .count();
    return String(keys);
  },
};
