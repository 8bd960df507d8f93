/** Uint8Array and Buffer keys, checked against the same operations over their hexadecimal strings. */

import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { HashPartitioner } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

const DISTINCT = 300;
const ROWS = 3000;

/** Keys of 2 to 10 bytes. Equal keys alternate between Buffer and Uint8Array. */
function bytesOf(row: number): Uint8Array {
  const id = row % DISTINCT;
  const digest = createHash("md5").update(String(id)).digest();
  const bytes = digest.subarray(0, 2 + (id % 9));
  return Math.floor(row / DISTINCT) % 2 === 0 ? bytes : Uint8Array.from(bytes);
}

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const expected = new Map<string, number[]>();
for (let row = 0; row < ROWS; row++) expected.set(hex(bytesOf(row)), [...(expected.get(hex(bytesOf(row))) ?? []), row]);

const forms: [string, (bytes: Uint8Array) => {}, (key: never) => Uint8Array][] = [
  ["bare", (bytes) => bytes, (key) => key],
  ["in an array", (bytes) => ["k", bytes], (key) => key[1]],
  ["in an object", (bytes) => ({ id: bytes, kind: 1 }), (key) => key["id"]],
];

onEveryMaster("byte keys", (context) => {
  describe.each(forms)("%s", (_, wrap, unwrap) => {
    const text = (key: unknown) => hex(unwrap(key as never));
    const byText = <V>(rows: Iterable<readonly [unknown, V]>) => Array.from(rows, ([key, value]) => [text(key), value]);
    const oracle = <V>(f: (rows: number[]) => V) => Array.from(expected, ([key, rows]) => [key, f(rows)]).sort();
    const pairs = () =>
      context()
        .range(0, ROWS, 1, 3)
        .map((row): [{}, number] => [wrap(bytesOf(row)), row]);

    it("are grouped and joined by their bytes", async () => {
      const cached = pairs().cache();
      const sums = cached.reduceByKey((a, b) => a + b, 4);
      expect(byText(await sums.collect()).sort()).toEqual(oracle((rows) => rows.reduce((a, b) => a + b)));
      expect(byText(await cached.groupByKey(2).collect()).sort()).toEqual(oracle((rows) => rows));
      expect(byText(await cached.countByKey()).sort()).toEqual(oracle((rows) => rows.length));
      expect((await cached.keys().distinct().collect()).map(text).sort()).toEqual([...expected.keys()].sort());
      const one = context().parallelize<[{}, string]>([[wrap(bytesOf(DISTINCT + 7)), "seven"]], 1);
      const matches = expected.get(hex(bytesOf(7))) as number[];
      expect(await cached.join(one).values().collect()).toEqual(matches.map((row) => [row, "seven"]));
      expect(await cached.subtractByKey(one).count()).toBe(ROWS - matches.length);
    });

    it("are sorted as unsigned bytes", async () => {
      const sorted = await pairs().sortByKey().keys().collect();
      expect(sorted.map(text)).toEqual(Array.from({ length: ROWS }, (_, row) => hex(bytesOf(row))).sort());
      expect(text(await pairs().keys().max())).toBe(text(sorted.at(-1)));
    });

    it("are found on the driver by an equal copy", async () => {
      const key = wrap(Buffer.from(bytesOf(5)));
      const rows = expected.get(hex(bytesOf(5))) as number[];
      expect(await pairs().partitionBy(new HashPartitioner(3)).lookup(key)).toEqual(rows);
      expect((await pairs().collectAsMap()).get(key)).toBe(rows.at(-1));
    });
  });

  it("differ from an object with the same indexed properties", async () => {
    // A join of sides that have no type in common is an error.
    const withCommonKey = (key: unknown) =>
      context()
        .parallelize([Uint8Array.of(9), key], 1)
        .keyBy((each) => each);
    const objects = withCommonKey({ 0: 1, 1: 2 });
    const bytes = withCommonKey(Uint8Array.of(1, 2));
    expect(await objects.join(bytes, 1).count()).toBe(1);
    expect(await bytes.join(objects, 1).count()).toBe(1);
  });
});
