/** The members of a class that serves as an enum are still recognized by `===` after Volley has stored or repeated a row. */

import { afterAll, expect, it } from "vitest";
import { VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[2]" });
afterAll(() => vc.stop());

class Level {
  static readonly LOW = new Level(0);
  static readonly HIGH = new Level(1);
  rank: number;
  constructor(rank: number) {
    this.rank = rank;
  }
}

class Span {
  static readonly ZERO = new Span();
  isZero(): boolean {
    return this === Span.ZERO;
  }
}

class Total {
  static readonly ZERO = new Total(0);
  static readonly ONE = new Total(1);
  sum: number;
  constructor(sum: number) {
    this.sum = sum;
  }
}

// The third level only equals a member.
const rowOf = (id: number) => ({ id, level: [Level.LOW, Level.HIGH][id % 3] ?? new Level(1) });
const isHigh = ({ level }: { level: Level }) => level === Level.HIGH;
const rows = Array.from({ length: 300 }, (_, id) => rowOf(id));
const created = () => vc.range(rows.length).map(rowOf);
const pairs = () => created().keyBy(({ id }) => id);

it.each(
  Object.entries({
    parallelize: () => vc.parallelize(rows),
    cache: () => created().cache(),
    repartition: () => created().repartition(3),
    sortBy: () => created().sortBy(({ id }) => -id),
    join: () =>
      pairs()
        .join(pairs())
        .map(([, [left, right]]) => Object.assign(left, right)),
    reduceByKey: () =>
      pairs()
        .union(pairs())
        .reduceByKey((a, b) => Object.assign(a, { id: b.id }))
        .values(),
  }),
)("keeps the members through %s", async (_, build) => {
  const rdd = build();
  const expected = rows.filter(isHigh).length;
  expect(await rdd.filter(isHigh).count()).toBe(expected);
  expect((await rdd.collect()).filter(isHigh)).toHaveLength(expected);
});

it("keeps a constant that its class compares, also where a row has it twice", async () => {
  const spans = await vc.parallelize([[Span.ZERO, new Span(), Span.ZERO]]).first();
  expect(spans.map((span) => span.isZero())).toEqual([true, false, true]);
});

it("gives each key its own copy of a constant that a reducer modifies", async () => {
  const ones = vc.range(100).map((id): [number, Total] => [id % 2, Total.ONE]);
  const totals = ones.reduceByKey((a, b) => Object.assign(a, { sum: a.sum + b.sum }));
  expect(await totals.map(([, { sum }]) => sum).collect()).toEqual([50, 50]);
});

it("does not lose a change to a member", async () => {
  const raised = vc.parallelize([Level.LOW]).map((level) => Object.assign(level, { rank: 7 }));
  expect([(await raised.first()).rank, Level.LOW.rank]).toEqual([7, 0]);
});
