import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { NumberGathers, SHARED_NUMBERS_MAX } from "./number-copy-loops.js";

const MANY = new Array<number>(SHARED_NUMBERS_MAX).fill(0.5);
const number = fc.oneof(fc.integer(), fc.double());

describe.each([
  ["shared loops", [0.5]],
  ["a program's own loops", MANY],
])("%s", (_, before) => {
  function used(): NumberGathers {
    const gathers = new NumberGathers();
    gathers.items([before], 1, before.length);
    return gathers;
  }

  it("concatenate list items and skip nulls", async () => {
    const gathers = used();
    await fc.assert(
      fc.property(fc.array(fc.option(fc.array(number, { maxLength: 13 }))), number, (lists, last) => {
        const rows = [...lists, [last]];
        const items = rows.flatMap((row) => row ?? []);
        expect([...(gathers.items(rows, rows.length, items.length) ?? [])]).toEqual(items);
      }),
      { seed: 3 },
    );
  });

  it("create a column for each tuple position", async () => {
    const gathers = used();
    await fc.assert(
      fc.property(fc.array(fc.tuple(number, number, number), { minLength: 1 }), (rows) => {
        const columns = gathers.tuples(rows, rows.length, 3)?.map((column) => [...column]);
        expect(columns).toEqual([0, 1, 2].map((place) => rows.map((row) => row[place])));
      }),
      { seed: 4 },
    );
  });

  it.each(["1", null, undefined, true, 1n])("reject %o at any position", (other) => {
    const row: unknown[] = [1, 2, 3, 4, 5.5];
    for (const place of row.keys()) {
      const rows = [row, row.with(place, other)];
      expect([used().items(rows, 2, 10), used().tuples(rows, 2, 5)]).toEqual([undefined, undefined]);
    }
  });

  it("reject holes and tuples of another width", () => {
    expect(used().items([[1], new Array(1)], 2, 2)).toBeUndefined();
    expect(used().tuples([[1], [1, 2]], 2, 1)).toBeUndefined();
  });
});
