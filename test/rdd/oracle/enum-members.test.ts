/** The members of a class that serves as an enum are still recognized by `===` after Volley has stored or repeated a row. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { expectRefusal } from "../../kit/warnings.ts";

const vc = await VolleyContext.create({ master: "local[2]", logLevel: "silent" });
const warnings: string[] = [];
vc.addListener({
  onEvent: (event) => void (event.kind === "log" && event.level === "warn" && warnings.push(event.message)),
});
afterAll(() => vc.stop());

class Level {
  static readonly LOW = new Level(0);
  static readonly HIGH = new Level(1);
  rank: number;
  constructor(rank: number) {
    this.rank = rank;
  }
  setRank(rank: number): void {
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

it("refuses a change to a member, which later actions do not see", async () => {
  const raised = vc.parallelize([Level.LOW]).map((level) => Object.assign(level, { rank: 7 }));
  await expectRefusal("SHARED_DATA_MODIFIED", raised.first(), "a task modifies a constant of the class Level");
  const ranks = vc.parallelize([Level.LOW]).map(({ rank }) => rank);
  expect([await ranks.first(), Level.LOW.rank]).toEqual([0, 0]);
});

it("fails when a task adds a property to a member", async () => {
  const sold = vc.parallelize([Span.ZERO]).foreach((span) => void Object.assign(span, { buyer: "Ada" }));
  await expectRefusal("SHARED_DATA_MODIFIED", sold, "a task modifies a constant of the class Span");
});

it("fails when a task modifies the member of a package's enum", async ({ onTestFinished }) => {
  const project = mkdtempSync(join(tmpdir(), "enums-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const directory = join(project, "node_modules", "tones");
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "package.json"), '{ "name": "tones", "version": "1.0.0" }');
  writeFileSync(
    join(directory, "index.js"),
    "exports.Tone = class Tone { static LOW = new Tone(); static HIGH = new Tone(); hertz = 1; };",
  );
  const { Tone } = createRequire(join(project, "main.js"))("tones");
  const raised = vc
    .parallelize<{ hertz: number }>([Tone.LOW])
    .map((tone) => Object.assign(tone, { hertz: 2 }))
    .collect();
  await expectRefusal("SHARED_DATA_MODIFIED", raised, "a task modifies a constant of the class Tone");
});

class Side {
  static readonly EMPTY = new Side();
  static readonly FULL = new Side();
  opposite: Side | undefined;
}
Side.EMPTY.opposite = Side.FULL;
Side.FULL.opposite = Side.EMPTY;

it("keeps members that refer to each other", async () => {
  const [first, second] = await vc.parallelize([new Set([Side.EMPTY, Side.FULL])]).first();
  expect([first === Side.EMPTY, second === Side.FULL]).toEqual([true, true]);
});

class Unit {
  static readonly METER = new Unit();
  static readonly SECOND = new Unit();
  label: string | undefined;
  describe(): string {
    this.label ??= "a unit";
    return this.label;
  }
}

it("keeps a member that has computed a field on first use", async () => {
  const described = vc.parallelize([Unit.METER]).filter((unit) => unit.describe() !== "");
  expect(await described.repartition(2).first()).toBe(Unit.METER);
  expect(warnings.join()).not.toContain("Unit");
});

class Step {
  static readonly UP = new Step(1);
  static readonly DOWN = new Step(-1);
  y: number;
  constructor(y: number) {
    this.y = y;
  }
  move(other: Step): Step {
    this.y = other.y + this.y;
    return this;
  }
}

const ORDER = new Map([
  [Level.LOW, 0],
  [Level.HIGH, 1],
]);

/** Reduces eight equal values in every way, and checks each total. */
function testReducer<T extends object>(zero: T, value: T, f: (a: T, b: T) => T, check: (total: T) => void): void {
  const values = () => vc.range(8).map((): object => value);
  const keyed = () => values().keyBy(() => 0);
  const merge = f as unknown as (a: object, b: object) => object;
  it.each(
    Object.entries({
      reduce: () => values().reduce(merge),
      fold: () => values().cache().fold(zero, merge),
      treeReduce: () => values().repartition(16).treeReduce(merge),
      treeAggregate: () => values().repartition(16).treeAggregate<object>(zero, merge, merge),
      reduceByKey: () => keyed().reduceByKey(merge).values().first(),
      reduceByKeyLocally: async () => (await keyed().reduceByKeyLocally(merge)).get(0),
      foldByKey: () => keyed().foldByKey(zero, merge).values().first(),
      combineByKey: () =>
        keyed()
          .combineByKey((first) => first, merge, merge, 2, false)
          .values()
          .first(),
    }),
  )("in %s", async (_, total) => {
    warnings.length = 0;
    check((await total()) as T);
    expect([Level.LOW.rank, Level.HIGH.rank, warnings]).toEqual([0, 1, []]);
  });
}

function addRanks(a: Level, b: Level): Level {
  a.rank += b.rank;
  return a;
}

describe("a reducer that assigns to a member gets a copy", () => {
  testReducer(Level.LOW, Level.HIGH, addRanks, (total) => expect(total.rank).toBe(8));

  it("when keys are too rare to be combined on the map side", async () => {
    const rare = vc.range(600_000).map((id): [number, Level] => [id % 300_000, Level.HIGH]);
    const ranks = rare.reduceByKey(addRanks).map(([, { rank }]) => rank);
    expect(await ranks.countByValue()).toEqual(new Map([[2, 300_000]]));
  });
});

describe("a reducer gets a copy of only the member that it calls a setter of", () => {
  testReducer(
    { sum: Level.LOW, span: Span.ZERO },
    { sum: Level.HIGH, span: Span.ZERO },
    (a, b) => {
      a.sum.setRank(a.sum.rank + b.sum.rank);
      return a;
    },
    ({ sum, span }) => expect([sum.rank, span.isZero()]).toEqual([8, true]),
  );
});

describe("a reducer gets a copy of the constant of a mutable class", () => {
  testReducer(
    new Step(0),
    Step.UP,
    (a, b) => a.move(b),
    (total) => expect(total.y).toBe(8),
  );
});

describe("a reducer that chooses between members gets the members themselves", () => {
  testReducer(
    Level.LOW,
    Level.HIGH,
    (a, b) => (ORDER.get(a) === 0 ? b : a),
    (total) => expect(total).toBe(Level.HIGH),
  );
});
