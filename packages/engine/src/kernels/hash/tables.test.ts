import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readBatches } from "../../columnar/block-reader.js";
import { encodeRows } from "../../columnar/block-writer.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { hashKey } from "../../lib/keys/hash.js";
import { KeyMap } from "../../lib/keys/key-map.js";
import { compareValues } from "../../lib/keys/ordering.js";
import { Prng } from "../../lib/math/prng.js";
import { sortIndices } from "../sort/sort-indices.js";
import { Float64Table } from "./float64-table.js";
import { Int32Table } from "./int32-table.js";
import { KeyIndex } from "./key-index.js";
import { groupIdsOf } from "./pair-columns.js";
import { hashOfWords } from "./string-probes.js";
import { StringTable } from "./string-table.js";

/** Checks an index against a KeyMap as the oracle. */
function expectGroupIds(
  index: { groupIdOf(key: never): number; keyAt(slot: number): unknown; readonly size: number },
  keys: readonly unknown[],
): void {
  const oracle = new KeyMap<unknown, number>();
  let wrong = 0;
  for (const key of keys) {
    const known = oracle.get(key);
    const slot = index.groupIdOf(key as never);
    if (slot !== (known ?? oracle.size)) wrong++;
    if (known === undefined) oracle.set(key, slot);
  }
  expect(wrong).toBe(0);
  expect(index.size).toBe(oracle.size);
  expect(Array.from({ length: index.size }, (_, slot) => index.keyAt(slot))).toEqual([...oracle.keys()]);
}

const NO_CLASSES: ClassRegistry = {
  idOf: () => undefined,
  byId: () => {
    throw new Error("should not be reached");
  },
};
const random = new Prng(11);
const many = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const ints = many(20_000, () => random.nextInt(5000) - 2500);
const strings = many(20_000, () => `key ${random.nextInt(6000)}`);

describe("key tables", () => {
  it("accept nested tuples, objects and Dates, with fields in any order", () => {
    const kinds: ((i: number) => unknown)[] = [
      (i) => new Date(i % 700),
      (i) => [i % 30, new Date(i % 40)],
      (i) => [`c${i % 30}`, [i % 4, { at: i % 3, by: [`u${i % 5}`] }]],
      (i) => ({ day: new Date(i % 9), who: { id: i % 20, of: [i % 3, null] } }),
      (i) => ({ a: i % 5, b: i % 2 === 0 ? { c: 1, d: i % 3 } : { d: i % 3, c: 1 } }),
      (i) => (i % 2 === 0 ? [[[[[i % 5]]]]] : [[[[i % 7]]]]),
      (i) => (i % 3 === 0 ? new Date(Number.NaN) : i % 3 === 1 ? new Date(5) : [new Date(5)]),
      (i) => ["k", [undefined, i % 3, , { x: undefined }, [null]][i % 5]],
    ];
    for (const keyOf of kinds) {
      const keys = many(3000, keyOf);
      const index = new KeyIndex();
      expectGroupIds(index, keys);
      const slots = Array.from({ length: index.size }, (_, slot) => slot);
      expect(slots.map((slot) => index.find(index.keyAt(slot)))).toEqual(slots);
      expect(Array.from(index.hashes())).toEqual(slots.map((slot) => hashKey(index.keyAt(slot))));
      expect(keys.map((key) => index.find(structuredClone(key)))).toEqual(keys.map((key) => index.groupIdOf(key)));
    }
  });

  it("find an equal key that has a different shape", () => {
    const objects = new KeyIndex();
    const tuples = new KeyIndex();
    const nested = new KeyIndex();
    objects.groupIdOf({ a: 1, b: "x" });
    expect(
      [{ b: "x", a: 1 }, { b: "x", a: 2 }, { a: 1, b: "x", c: 1 }, { a: 1 }, [1, "x"]].map((key) => objects.find(key)),
    ).toEqual([0, -1, -1, -1, -1]);
    tuples.groupIdOf(["ab", "a"]);
    expect([/(a)b/.exec("ab"), /(a)c/.exec("ac"), ["ab", , "a"], "ab"].map((key) => tuples.find(key))).toEqual([
      0, -1, -1, -1,
    ]);
    nested.groupIdOf([1, { a: 1, b: 2 }]);
    expect([1, { b: 2, a: 1 }, [1, { b: 2, a: 1 }]].map((key) => nested.find(key))).toEqual([-1, -1, 0]);
  });

  it("reject cyclic keys and keys that contain a class instance", () => {
    const ring: unknown[] = [1];
    ring.push(ring);
    for (const key of [ring, [1, new Map()], { a: { b: Symbol.iterator } }, [[{ [Symbol.iterator]: 1 }]]]) {
      expect(() => new KeyIndex().groupIdOf(key)).toThrow(expect.objectContaining({ code: "UNSUPPORTED_KEY" }));
    }
  });

  it("return the hashes of their keys", () => {
    const mixed = [1, 0.5, "a", null, undefined, true, 5n, new Date(3), ...many(500, (i) => [i % 90, { id: i % 7 }])];
    for (const keys of [ints, ints.map((i) => i / 4), strings, mixed]) {
      const index = new KeyIndex();
      for (const key of keys) index.groupIdOf(key);
      const hashes = index.hashes();
      const wrong = Array.from({ length: index.size }, (_, slot) => slot).filter(
        (slot) => hashes[slot] !== hashKey(index.keyAt(slot)),
      );
      expect(wrong).toEqual([]);
    }
  });

  it("reject an object with a symbol property even if the same object without it is present", () => {
    const index = new KeyIndex();
    index.groupIdOf([{ a: 1 }]);
    const strange = [{ a: 1, [Symbol("s")]: 2 }];
    expect(() => index.groupIdOf(strange)).toThrow(expect.objectContaining({ code: "UNSUPPORTED_KEY" }));
    expect(() => index.find(strange)).toThrow(expect.objectContaining({ code: "UNSUPPORTED_KEY" }));
  });

  it("of int32", () => {
    expectGroupIds(new Int32Table(), [...ints, 0, -1, 2 ** 31 - 1, -(2 ** 31), 0]);
    expectGroupIds(
      new Int32Table(),
      many(5000, (i) => i * 65536),
    );
  });

  it("of numbers", () => {
    expectGroupIds(new Float64Table(), [NaN, ...ints.map((i) => i / 4), 0, NaN, Infinity, -Infinity, 2 ** 60, 5e-324]);
    expect(new Float64Table().groupIdOf(-0)).toBe(0);
    const zeros = new Float64Table();
    expect([zeros.groupIdOf(0), zeros.groupIdOf(-0)]).toEqual([0, 0]);
  });

  it("of strings", () => {
    expectGroupIds(new StringTable(), [...strings, "", "\0", "\ud800", "😀"]);
  });

  it("assign the same group ids in batches as one key at a time", () => {
    const batches = [
      Int32Array.from(ints),
      ints.slice(0, 100),
      Float64Array.from(ints),
      [...ints.slice(0, 50), "a", null],
      strings,
    ];
    const atOnce = new KeyIndex();
    const oneByOne = new KeyIndex();
    for (const keys of batches) {
      const slots = Array.from(atOnce.groupIdsOf(keys).subarray(0, keys.length));
      expect(slots).toEqual(Array.from(keys, (key) => oneByOne.groupIdOf(key)));
    }
    expect(new KeyIndex().groupIdsOf([])).toHaveLength(0);
  });

  it("specialize on the key type and switch when other types arrive", () => {
    const composites = many(2000, (i) => [`a${i % 700}`, { n: i % 700 }]);
    expectGroupIds(new KeyIndex(), ints);
    expectGroupIds(new KeyIndex(), strings);
    expectGroupIds(new KeyIndex(), [...ints, 0.5, ...ints.map((i) => i / 2)]);
    expectGroupIds(new KeyIndex(), composites);
    expectGroupIds(new KeyIndex(), [
      ...ints,
      0.5,
      ...strings,
      undefined,
      null,
      true,
      1n,
      "1",
      1,
      ...composites,
      2n ** 70n,
      ...ints,
      ...strings,
      ...composites,
      undefined,
      new Date(1),
      new Date(1),
      NaN,
      NaN,
    ]);
    expectGroupIds(new KeyIndex(), [undefined, ...strings]);
    expectGroupIds(new KeyIndex(), [false, 0, "", null]);
    expect(() => new KeyIndex().groupIdOf(() => 1)).toThrow(expect.objectContaining({ code: "UNSUPPORTED_KEY" }));
    expect(new KeyIndex().size).toBe(0);
  });

  it("of small and large bigints", () => {
    const edges = [0n, -1n, 2n ** 31n, -(2n ** 31n), 2n ** 32n, 2n ** 52n - 1n, -(2n ** 52n)];
    const beyond = [2n ** 52n, -(2n ** 52n) - 1n, 2n ** 63n, 2n ** 64n, 2n ** 64n + 5n, -(2n ** 70n)];
    const small = [...edges, ...many(3000, (i) => BigInt(i % 900) * 10_000_000_000n - 5n), ...edges];
    for (const keys of [small, [...small, ...beyond, 0, 5, ...small, ...beyond], [...beyond, ...small]]) {
      const index = new KeyIndex();
      expectGroupIds(index, keys);
      expect(index.hashes()).toEqual(Uint32Array.from({ length: index.size }, (_, slot) => hashKey(index.keyAt(slot))));
      expect(keys.map((key) => index.find(key))).toEqual(keys.map((key) => index.groupIdOf(key)));
      expect([index.find(7n), index.find(2n ** 80n), index.find(-1), index.find("1")]).toEqual([-1, -1, -1, -1]);
    }
  });

  it("of tuples", () => {
    const places: readonly ((i: number) => unknown)[] = [
      (i) => i % 17,
      (i) => `p${i % 13}`,
      (i) => (i % 11) / 4,
      (i) => [null, undefined, true, 1n, NaN, "", 0][i % 7],
      (i) => i % 5,
      (i) => `${i % 3}`,
      (i) => i % 2,
      (i) => 0 - (i % 2),
    ];
    for (let width = 1; width <= places.length; width++) {
      const keys = many(5000, (i) => places.slice(0, width).map((itemAt) => itemAt(i * 7919)));
      const index = new KeyIndex();
      expectGroupIds(index, keys);
      expect(index.tuples?.width).toBe(width);
      expect(index.hashes()).toEqual(Uint32Array.from({ length: index.size }, (_, slot) => hashKey(index.keyAt(slot))));
      expect(keys.map((key) => index.find(key))).toEqual(keys.map((key) => index.groupIdOf(key)));
      expect([index.find([...(keys[0] as []), 1]), index.find(keys[0]?.map(() => "no item")), index.find("a")]).toEqual(
        [-1, -1, -1],
      );
    }
  });

  it("of tuples that contain -0, which equals 0", () => {
    const index = new KeyIndex();
    const keys = [
      [-0, 1],
      [0, 1],
      [0.5, -0],
      [-0, 1],
      [0.5, 0],
    ];
    expect(keys.map((key) => index.groupIdOf(key))).toEqual([0, 0, 1, 0, 1]);
    expect([index.keyAt(0), index.keyAt(1)]).toEqual([
      [0, 1],
      [0.5, 0],
    ]);
  });

  it("of objects", () => {
    const keys = many(5000, (i) => ({ country: `c${i % 50}`, year: (i * 7919) % 35, "": [null, 0.5, true][i % 3] }));
    const index = new KeyIndex();
    expectGroupIds(index, keys);
    expect(index.tuples?.names).toEqual(["country", "year", ""]);
    expect(index.hashes()).toEqual(Uint32Array.from({ length: index.size }, (_, slot) => hashKey(index.keyAt(slot))));
    const objects = many(20, (i) => ({ a: i % 3, b: i % 2 }));
    const strange = [
      { b: 1, a: 1 },
      { a: 1 },
      { a: 1, b: 1, c: 1 },
      { a: 1, b: undefined },
      { a: [1], b: 1 },
      [1, 1],
      {},
    ];
    for (const other of [
      ...strange,
      Object.assign(Object.create(null), { a: 1, b: 1 }),
      JSON.parse('{"__proto__":1}'),
    ]) {
      const mixed = new KeyIndex();
      expectGroupIds(mixed, [...objects, other, ...objects, other]);
      expect(Object.keys(mixed.keyAt(mixed.find(other)) as object).length).toBe(Object.keys(other).length);
    }
  });

  it("find object keys read from blocks, including ones with missing fields", () => {
    const keys = many(60, (i) =>
      i % 20 === 19 ? { a: i % 2 } : { a: i % 3, b: i % 2 === 0 ? undefined : `${i % 4}` },
    );
    for (const some of [keys.slice(0, 19), keys]) {
      const block = new KeyIndex();
      const single = new KeyIndex();
      const [batch] = readBatches(
        encodeRows(
          some.map((key) => [key, 1]),
          NO_CLASSES,
        ),
        NO_CLASSES,
      );
      expect([...groupIdsOf(block, batch as BatchView).subarray(0, some.length)]).toEqual(
        some.map((key) => single.groupIdOf(key)),
      );
      expect(block.keyAt(1)).toStrictEqual(single.keyAt(1));
    }
  });

  it("of tuples whose shape changes", () => {
    const pairs = many(100, (i) => [i % 9, i % 4]);
    const hole = [, 1];
    const sub = Object.assign([1, 2], { index: 3 });
    for (const other of [
      [1],
      [1, 2, 3],
      [],
      [[1], 2],
      [{ a: 1 }, 2],
      [new Date(1), 2],
      hole,
      sub,
      7,
      "x",
      null,
      { 0: 1, 1: 2 },
    ])
      expectGroupIds(new KeyIndex(), [...pairs, [undefined, 1], other, ...pairs, [undefined, 1], other]);
    const index = new KeyIndex();
    index.groupIdOf([1, 2]);
    for (const refused of [() => 1, Symbol("s"), new Map()])
      expect(() => index.find([1, refused])).toThrow(expect.objectContaining({ code: "UNSUPPORTED_KEY" }));
  });

  it("find tuple keys that are read from blocks", () => {
    const items = [1, 2, "a", 0.5, NaN, -0, 0, null, undefined, "", 1n, [1], { a: 1 }, 2 ** 40, "\ud800"];
    const pairs = items.flatMap((a) => items.map((b) => [a, b] as const));
    for (const size of [1, 2, 5, items.length ** 2]) {
      const some = pairs.slice(-size * 7).concat(pairs.slice(0, size * 7));
      const whole = new KeyIndex();
      const block = new KeyIndex();
      const slots = some.map((key) => whole.groupIdOf(key));
      const got = some.flatMap((key) =>
        [...readBatches(encodeRows([[key, 0]], NO_CLASSES), NO_CLASSES)].flatMap((batch) => [
          ...groupIdsOf(block, batch).subarray(0, 1),
        ]),
      );
      expect(got).toEqual(slots);
    }
  });

  it("behave like a KeyMap (property)", async () => {
    const key = fc.oneof(
      fc.integer({ min: -3, max: 3 }),
      fc.double(),
      fc.string({ maxLength: 2 }),
      fc.constantFrom(null, undefined, true, false, 1n, NaN),
      fc.tuple(fc.integer({ min: 0, max: 2 }), fc.string({ maxLength: 1 })),
    );
    const item = fc.oneof(
      fc.constantFrom(0, 1, 0.5, "", "a", null, undefined, NaN, true, 1n),
      fc.tuple(fc.integer({ max: 1, min: 0 })),
    );
    const tuples = fc
      .integer({ min: 1, max: 5 })
      .chain((width) => fc.array(fc.array(item, { minLength: width, maxLength: width }), { maxLength: 60 }));
    await fc.assert(
      fc.property(tuples, fc.array(key, { maxLength: 2 }), (keys, others) => {
        expectGroupIds(
          new KeyIndex(),
          [...keys, ...others, ...keys].map((one) => (Object.is(one, -0) ? 0 : one)),
        );
      }),
      { seed: 20260122, numRuns: 300 },
    );
    await fc.assert(
      fc.property(fc.array(key, { maxLength: 60 }), (keys) => {
        expectGroupIds(
          new KeyIndex(),
          keys.map((one) => (Object.is(one, -0) ? 0 : one)),
        );
      }),
      { seed: 20260122, numRuns: 500 },
    );
  });

  it("copy sliced keys so that they do not retain the parent string", () => {
    expectGroupIds(
      new StringTable(),
      many(300, (i) => `a key that is long enough ${"é".repeat(i % 3)} ${i % 100}`),
    );
  });

  it("spread keys that hash to the same partition", () => {
    // The high bits of a key's hash select its bucket.
    const keysPerRange = new Array<number>(64).fill(0);
    for (let i = 0; i < 400_000; i++) {
      const key = `key ${i}`;
      if (hashKey(key) % 64 !== 5) continue;
      const words = Buffer.from(key.padEnd(12, "\0"));
      keysPerRange[hashOfWords(words.readInt32LE(0), words.readInt32LE(4), words.readInt32LE(8)) >>> 26]!++;
    }
    expect(Math.max(...keysPerRange)).toBeLessThan(3 * Math.min(...keysPerRange));
  });
});

describe("sortIndices", () => {
  const expectSorted = (keys: ArrayLike<unknown>, compare?: (a: never, b: never) => number): void => {
    for (const ascending of [true, false]) {
      const order = (compare ?? compareValues) as (a: unknown, b: unknown) => number;
      const expected = Array.from(keys, (_, index) => index).sort(
        (a, b) => (ascending ? order(keys[a], keys[b]) : order(keys[b], keys[a])) || a - b,
      );
      expect(Array.from(sortIndices(keys, compare as never, ascending))).toEqual(expected);
    }
  };

  it("sorts numbers", () => {
    expectSorted(ints);
    expectSorted(Int32Array.from(ints));
    expectSorted(many(3000, () => (random.nextDouble() - 0.5) * 10 ** random.nextInt(300)));
    expectSorted([...many(500, (i) => (i % 7) - 3), NaN, -0, 0, Infinity, -Infinity, NaN, 0.5, -0.5, 2 ** 40]);
    expectSorted(Float64Array.from(many(1000, (i) => (i % 10) / 3)));
    expectSorted([]);
    expectSorted([1]);
    expectSorted([2, 1, NaN, -0, 0]);
  });

  it("sorts strings", () => {
    expectSorted(strings);
    expectSorted(many(2000, (i) => `a common prefix that is long ${i % 300} and a suffix ${i % 7}`));
    expectSorted(many(2000, (i) => "x".repeat(i % 50)));
    expectSorted(many(2000, (i) => (i % 3 === 0 ? `é${i % 50}` : `e${i % 50}`)));
    expectSorted(many(1000, (i) => `${"same".repeat(20)}${i % 2 === 0 ? "\0" : ""}`));
    expectSorted(
      many(1000, (i) => String.fromCharCode(random.nextInt(65536), random.nextInt(3), random.nextInt(65536))),
    );
    expectSorted(many(600, () => "all the same"));
    expectSorted(many(600, () => ""));
    expectSorted(["b", "a", "ab", ""]);
  });

  it("sorts tuples", () => {
    expectSorted(many(2000, (i) => [random.nextInt(5), `k${random.nextInt(30)}`, random.nextInt(3) / 2, i % 2]));
    expectSorted(many(2000, (i) => [`k${i % 30}`, i % 7 === 0 ? undefined : 1]));
    expectSorted(many(2000, (i) => [i % 3, `k${i % 30}`].slice(0, 1 + (i % 2))));
    expectSorted(many(500, () => [1, , 2]));
  });

  it("sorts other types, and with a custom comparator", () => {
    expectSorted(many(1000, (i) => [i % 10, `x${i % 3}`]));
    expectSorted(many(1000, (i) => (i % 3 === 0 ? i : i % 3 === 1 ? `s${i}` : undefined)));
    expectSorted(
      many(1000, (i) => ({ n: i % 50 })),
      (a: { n: number }, b: { n: number }) => a.n - b.n,
    );
    expectSorted(
      many(1000, (i) => i % 5),
      (a: number, b: number) => b - a,
    );
    expect(() => sortIndices([() => 1, () => 2])).toThrow(expect.objectContaining({ code: "UNSUPPORTED_KEY" }));
  });

  it("agrees with a stable sort (property)", async () => {
    const key = fc.oneof(
      fc.array(fc.double(), { minLength: 0, maxLength: 700 }),
      fc.array(fc.string({ unit: "binary-ascii", maxLength: 12 }), { maxLength: 700 }),
      fc.array(fc.string({ unit: "grapheme", maxLength: 3 }), { minLength: 250, maxLength: 700 }),
      fc.array(fc.oneof(fc.integer(), fc.string({ maxLength: 2 })), { maxLength: 300 }),
    );
    await fc.assert(
      fc.property(key, (keys) => {
        expectSorted(keys);
      }),
      { seed: 20260123, numRuns: 150 },
    );
  });
});
