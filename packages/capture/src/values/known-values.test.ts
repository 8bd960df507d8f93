/**
 * Volley objects captured by user functions are deserialized as instances of Volley's classes, without their lineage.
 */

import { openEnvelope } from "@volley/engine/closure/deserialize.js";
import { KeyMap } from "@volley/engine/lib/keys/key-map.js";
import { LateHashPartitioner } from "@volley/engine/lineage/late-hash-partitioner.js";
import { HashPartitioner, RangePartitioner } from "@volley/engine/lineage/partitioner.js";
import { StatCounter } from "@volley/engine/lineage/stat-counter.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { registeredNameOf, registeredValueOf } from "@volley/engine/runtime/slot/known-classes.js";
import { expect, test } from "vitest";
import { captureEnvelope } from "../capture.js";

function roundTrip<T>(value: T): T {
  const { bytes } = captureEnvelope([value], {
    describe: () => ({ operator: "map", file: "", line: 0, column: 0 }),
    known: registeredNameOf,
    handle: () => undefined,
    classId: () => 0,
  });
  const unreachable = (): never => {
    throw new Error("should not be reached");
  };
  const host = {
    known: registeredValueOf,
    handle: unreachable,
    requireFrom: unreachable,
    resolveFrom: unreachable,
    importFrom: unreachable,
    compile: (text: string) => new Function(`return ${text};`)() as unknown,
    registerClass: () => undefined,
    registerPackage: () => undefined,
    variableOf: () => undefined,
  };
  return openEnvelope(bytes).deserialize([0], host)[0] as T;
}

test("KeyMap", () => {
  const map = roundTrip(
    new KeyMap<unknown, number>([
      [["a", 1], 1],
      ["b", 2],
    ]),
  );
  expect([map instanceof KeyMap, map.get(["a", 1]), map.get("b"), map.has(["a", 2])]).toEqual([true, 1, 2, false]);
  map.set(["a", 1], 5);
  expect([...map]).toEqual([
    [["a", 1], 5],
    ["b", 2],
  ]);
});

test("large KeyMaps, such as captured action results", () => {
  const entries = Array.from({ length: 500 }, (_, id) => [[`name ${id}`, { id }], id] as [unknown, number]);
  for (const values of [entries, [...entries, [[entries], 1] as [unknown, number]]]) {
    const { map } = roundTrip({ map: new KeyMap(values) });
    expect([map instanceof KeyMap, map.size, map.get(["name 7", { id: 7 }])]).toEqual([true, values.length, 7]);
    expect([...map.set(["name 8", { id: 8 }], 0)]).toEqual(
      values.map(([key, value]) => [key, value === 8 ? 0 : value]),
    );
  }
});

test("partitioners assign keys to the same partitions", () => {
  expect(roundTrip(new HashPartitioner(5)).equals(new HashPartitioner(5))).toBe(true);
  const ranges = new RangePartitioner(3, { node: { f: () => roundTrip } });
  ranges.bounds = [10, 20];
  const deserialized = roundTrip(ranges);
  expect([5, 15, 25].map((key) => deserialized.getPartition(key))).toEqual([0, 1, 2]);
  const late = new LateHashPartitioner(2, []);
  expect(() => roundTrip(late).getPartition("key")).toThrow("getNumPartitions");
  late.resolve(7);
  expect(roundTrip(late).getPartition("key")).toBe(new HashPartitioner(7).getPartition("key"));
});

test("statistics and storage levels", () => {
  expect(roundTrip(new StatCounter([1, 3])).merge(5).mean).toBe(3);
  expect(roundTrip(StorageLevel.DISK_ONLY)).toBe(StorageLevel.DISK_ONLY);
});
