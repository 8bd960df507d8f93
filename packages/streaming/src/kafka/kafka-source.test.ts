import { expect, it } from "vitest";
import { kafkaSource } from "./kafka-source.js";

const TOPICS = { bootstrapServers: "127.0.0.1:1", subscribe: "a", groupId: "group" };

it("starts over in each run only from a fixed position", () => {
  const starts = [undefined, "latest", "committed", "earliest", new Date(0), { a: [0] }] as const;
  const startsOver = starts.map((startingOffsets) => kafkaSource({ ...TOPICS, startingOffsets }).startsOver);
  expect(startsOver).toEqual([false, false, false, true, true, true]);
});

it("counts the partitions of all topics", () => {
  expect(kafkaSource(TOPICS).countPartitions({ offsets: { a: [0, 0], b: [5] } })).toBe(3);
});
