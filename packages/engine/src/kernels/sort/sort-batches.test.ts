import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readBatches } from "../../columnar/block-reader.js";
import { encodeRows } from "../../columnar/block-writer.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { compareValues } from "../../lib/keys/ordering.js";
import { PairBatches } from "./sort-batches.js";

const classes: ClassRegistry = {
  idOf: () => undefined,
  byId: () => {
    throw new Error("should not be reached");
  },
};

type Pair = readonly [key: unknown, value: unknown];

/** Encodes each list as one block and returns its small batches. */
function batchesOf(...blocks: readonly (readonly Pair[])[]): BatchView[] {
  return blocks.flatMap((pairs) => [...readBatches(encodeRows(pairs, classes, { batchRows: 37 }), classes)]);
}

/** Sorts the pairs in columnar form. Returns undefined if the columnar sort does not support them. */
function sorted(batches: readonly BatchView[], ascending: boolean): Pair[] | undefined {
  const pairs = PairBatches.of(batches, classes);
  const order = pairs?.order(ascending);
  if (pairs === undefined || order === undefined) return undefined;
  const blocks = Array.from(pairs.blocksInOrder(order), (block) => [...readBatches(block.slice(), classes)]);
  // Each call overwrites the buffer in which the keys were sorted.
  const inOrder = pairsOf([...pairs.inOrder(pairs.order(ascending) as Uint32Array)]);
  expect(pairsOf(blocks.flat())).toStrictEqual(inOrder);
  return inOrder;
}

function pairsOf(batches: readonly BatchView[]): Pair[] {
  return batches.flatMap((batch) => {
    const keys = batch.column(0);
    const values = batch.column(1);
    return Array.from(keys, (key, index): Pair => [key, values[index]]);
  });
}

function expectSorted(...blocks: readonly (readonly Pair[])[]): void {
  const batches = batchesOf(...blocks);
  for (const ascending of [true, false]) {
    const sign = ascending ? 1 : -1;
    const expected = blocks.flat().sort(([a], [b]) => sign * compareValues(a, b));
    expect(sorted(batches, ascending)).toStrictEqual(expected);
  }
}

function pairs(count: number, key: (i: number) => unknown, value: (i: number) => unknown): Pair[] {
  return Array.from({ length: count }, (_, i): Pair => [key((i * 7919) % count), value(i)]);
}

const VALUES: Readonly<Record<string, (i: number) => unknown>> = {
  ints: (i) => i,
  doubles: (i) => (i % 5 === 0 ? -0 : i / 3),
  strings: (i) => (i % 7 === 0 ? "x".repeat(i % 200) : `é${i}`),
  "strings or null": (i) => (i % 3 === 0 ? null : `v${i}`),
  "numbers or undefined": (i) => (i % 3 === 0 ? undefined : i),
  booleans: (i) => i % 3 === 0,
  bigints: (i) => BigInt(i) * 12345678901n,
  dates: (i) => (i % 9 === 0 ? new Date(Number.NaN) : new Date(i * 1e9)),
  objects: (i) => ({ id: i, name: `n${i}`, at: { x: i / 2, ok: i % 2 === 0 } }),
  "objects that lack properties": (i) => (i % 2 === 0 ? { a: i } : { a: i, b: `b${i}` }),
  "objects or null": (i) => (i % 4 === 0 ? null : { a: i }),
  lists: (i) => Array.from({ length: i % 11 }, (_, k) => k + i),
  "lists of objects": (i) => Array.from({ length: i % 3 }, (_, k) => ({ k, t: `t${k}` })),
  "lists of lists": (i) => Array.from({ length: 9 + (i % 3) }, (_, k) => Array.from({ length: k }, () => `w${i}`)),
  vectors: (i) => Float64Array.of(i, i / 2),
  "vectors of several lengths": (i) => new Float32Array(i % 40).fill(i),
  bytes: (i) => Uint8Array.from({ length: i % 90 }, (_, k) => k + i),
  "nothing but null": () => null,
  "of all kinds": (i) => [i, `s${i}`, null, [1, [2]], new Map([[i, 1]]), -0][i % 6],
};

describe("pairs in batches", () => {
  for (const [name, value] of Object.entries(VALUES)) {
    it(`are sorted when the values are ${name}`, () => {
      expectSorted(
        pairs(300, (i) => i % 100, value),
        pairs(500, (i) => i % 77, value),
      );
    });
  }

  it("are split into batches at arbitrary byte offsets", () => {
    const values = pairs(5000, Number, (i) => `v${i}`);
    const expected = values.toSorted(([a], [b]) => (a as number) - (b as number));
    expect(sorted(batchesOf(values), true)).toEqual(expected);
  });

  it("are sorted by number, string and tuple keys", () => {
    expectSorted(pairs(500, (i) => (i % 9 === 0 ? Number.NaN : i / 7 - 20), String));
    expectSorted(
      pairs(
        1000,
        (i) => `key ${i % 300}`,
        (i) => i,
      ),
    );
    expectSorted(
      pairs(
        1000,
        (i) => [`k${i % 30}`, i % 4, i / 2],
        (i) => i,
      ),
    );
    expectSorted(
      pairs(
        600,
        () => "",
        (i) => i,
      ),
    );
    expectSorted(
      pairs(
        600,
        (i) => "same".repeat(10 + (i % 5)),
        (i) => i,
      ),
    );
  });

  it("are sorted by Date and boolean keys, alone and in tuples", () => {
    const date = (i: number) => new Date(i % 11 === 0 ? Number.NaN : (i % 200) * 1e9 - 1e11);
    expectSorted(
      pairs(700, date, (i) => i),
      pairs(300, date, (i) => i),
    );
    expectSorted(pairs(500, (i) => i % 3 === 0, String));
    expectSorted(pairs(900, (i) => [i % 2 === 0, date(i), `k${i % 5}`], String));
  });

  it("are sorted by string keys in UTF-16 order, including NUL and supplementary characters", () => {
    const strings = [
      "\u{1f600}",
      "\ue000",
      "\uffff",
      "\ud7ff",
      "é",
      "e",
      "",
      "\0",
      "a\0",
      "a",
      "\u{10ffff}",
      "\ufffda",
    ];
    expectSorted(
      pairs(
        700,
        (i) => `${strings[i % 12]}${strings[(i * 5) % 11]}`,
        (i) => i,
      ),
    );
    expectSorted(
      pairs(
        700,
        (i) => `${strings[i % 7]}${strings[(i * 5) % 7]}`,
        (i) => i,
      ),
    );
  });

  it("are widened where batches differ", () => {
    expectSorted(
      pairs(
        100,
        (i) => i,
        (i) => i,
      ),
      pairs(
        100,
        (i) => i / 2,
        (i) => i / 2,
      ),
    );
    expectSorted(
      pairs(
        100,
        (i) => i,
        () => null,
      ),
      pairs(
        100,
        (i) => i,
        (i) => `v${i}`,
      ),
      pairs(
        50,
        (i) => i,
        () => null,
      ),
    );
    expectSorted(
      pairs(
        100,
        (i) => i,
        (i) => ({ a: i }),
      ),
      pairs(
        100,
        (i) => i,
        (i) => ({ a: i / 2 }),
      ),
    );
    expectSorted(
      pairs(
        100,
        (i) => i,
        () => Float64Array.of(1, 2),
      ),
      pairs(
        100,
        (i) => i,
        () => Float64Array.of(1, 2, 3),
      ),
    );
    expectSorted(
      pairs(
        100,
        (i) => i,
        () => [] as number[],
      ),
      pairs(
        100,
        (i) => i,
        (i) => Array(20).fill(`v${i}`),
      ),
    );
  });

  it("do not change the types of their blocks", () => {
    const ints = pairs(
      50,
      (i) => i,
      (i) => ({ a: i }),
    );
    const doubles = pairs(
      50,
      (i) => i,
      (i) => ({ a: i + 0.5 }),
    );
    expectSorted(ints, doubles);
    expectSorted(
      ints,
      pairs(
        50,
        (i) => i,
        (i) => (i % 2 === 0 ? null : { a: i }),
      ),
    );
    expectSorted(ints);
  });

  it("are not sorted if the keys have no columnar order or the column types differ", () => {
    expect(sorted(batchesOf(pairs(50, (i) => (i % 2 === 0 ? null : i), String)), true)).toBeUndefined();
    expect(sorted(batchesOf(pairs(50, (i) => ({ i }), String)), true)).toBeUndefined();
    expect(
      sorted(
        batchesOf(
          pairs(50, (i) => i, String),
          pairs(50, String, String),
        ),
        true,
      ),
    ).toBeUndefined();
    expect(
      sorted(
        batchesOf(
          pairs(50, (i) => i, String),
          pairs(50, (i) => i, VALUES["of all kinds"] as never),
        ),
        true,
      ),
    ).toBeUndefined();
  });

  it("agree with a stable sort (property)", async () => {
    const key = fc.oneof(
      fc.constantFrom(fc.double(), fc.integer({ min: -9, max: 9 })),
      fc.constantFrom(fc.string({ unit: "binary", maxLength: 12 }), fc.string({ unit: "grapheme", maxLength: 3 })),
    );
    const blocks = key.chain((one) =>
      fc.array(fc.array(fc.tuple(one as fc.Arbitrary<unknown>, fc.nat()), { minLength: 1, maxLength: 400 }), {
        minLength: 1,
        maxLength: 3,
      }),
    );
    await fc.assert(
      fc.property(blocks, (lists) => {
        const isWellFormed = lists.flat().every(([one]) => typeof one !== "string" || !/\p{Surrogate}/u.test(one));
        fc.pre(isWellFormed);
        expectSorted(...lists);
      }),
      { seed: 20261124, numRuns: 25 },
    );
  });
});
