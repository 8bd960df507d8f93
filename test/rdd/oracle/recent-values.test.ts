/** Temporal values, raw JSON, SuppressedErrors, `getOrInsert` and the Dates of fake timers, in whole jobs. */

import { join } from "node:path";
import { mock } from "node:test";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { SqlSession } from "volley/sql";
import { sharedContext } from "volley/testing";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const shared = sharedContext({ beforeAll, afterAll });
const newPath = () => join(temporaryDirectory(), "out");

describe("Temporal values", () => {
  it("a memoized result is not given to a row with another day", async () => {
    const visits = [3, 4].map((day) => ({ page: "/", day: new Temporal.PlainDate(2026, 5, day) }));
    const memoize = { path: newPath(), key: (visit: { page: string }) => visit.page };
    const rated = shared.vc.parallelize(visits, 1).mapAsync(async (visit) => ({ ...visit, stars: 5 }), { memoize });
    await expect(rated.collect()).rejects.toThrow('repeats the field "day"');
  });

  it("fold refuses a zero that is not neutral", async () => {
    const shifts = shared.vc.parallelize([1, 2].map((hours) => Temporal.Duration.from({ hours })));
    const total = (hours: number) => shifts.fold(Temporal.Duration.from({ hours }), (a, b) => a.add(b));
    expect((await total(0)).hours).toBe(3);
    await expect(total(10)).rejects.toThrow(/zero/);
  });
});

it("an action fails after the driver's getOrInsert on a Map of vc.setup, whose result is used", async () => {
  const { aisles } = await shared.vc.setup(() => ({ aisles: new Map<string, string[]>() }));
  const teas = aisles.getOrInsert("tea", []);
  teas.push("green");
  await expect(
    shared.vc
      .parallelize(["tea"])
      .map((name) => aisles.has(name))
      .collect(),
  ).rejects.toThrow("changes a value of vc.setup only on the driver");
});

describe("JSON.rawJSON", () => {
  const prices = () => shared.vc.parallelize(["1.10"], 1).map((text) => ({ price: JSON.rawJSON(text) }));

  it.each(["saveAsJsonFile", "saveAsTextFile"] as const)("%s keeps the digits", async (save) => {
    const path = newPath();
    await prices()[save](path);
    expect(await shared.vc.textFile(path).collect()).toEqual(['{"price":1.10}']);
  });

  const captured = JSON.rawJSON("1.10");
  it.each<[string, () => Promise<unknown>]>([
    ["collect", () => prices().collect()],
    ["parallelize", async () => shared.vc.parallelize([{ captured }]).count()],
    [
      "a shuffle",
      () =>
        prices()
          .repartition(2)
          .map(JSON.stringify as never)
          .collect(),
    ],
    ["a key", () => prices().distinct().count()],
    [
      "a closure",
      () =>
        shared.vc
          .range(0, 1)
          .map(() => JSON.stringify([captured]))
          .collect(),
    ],
    ["a broadcast", async () => shared.vc.broadcast([captured])],
    ["an object file", () => prices().saveAsObjectFile(newPath())],
    ["Parquet", () => prices().saveAsParquetFile(newPath())],
    ["CSV", () => prices().saveAsCsvFile(newPath())],
    ["a DataFrame", async () => (await SqlSession.create(shared.vc)).createDataFrame(prices()).collect()],
    [
      "a SQL parameter",
      async () => (await SqlSession.create(shared.vc)).sql`SELECT ${captured as never} AS p`.collect(),
    ],
  ])("%s refuses it", async (_, run) => {
    await expect(run()).rejects.toThrow("JSON.rawJSON");
  });
});

describe("a SuppressedError", () => {
  it("reports the function's error and that of the disposal", async () => {
    const failing = shared.vc.range(0, 1).foreach(() => {
      using _ = {
        [Symbol.dispose]() {
          throw new RangeError("cannot close");
        },
      };
      throw new TypeError("cannot write");
    });
    const error = await failing.catch((thrown) => thrown);
    expect(error.message).toContain(
      "threw TypeError: cannot write\nand then a disposal threw RangeError: cannot close",
    );
    expect(error.cause).toBeInstanceOf(SuppressedError);
    expect([error.cause.suppressed, error.cause.error].map(String)).toEqual([
      "TypeError: cannot write",
      "RangeError: cannot close",
    ]);
  });

  it("is a row and a captured value", async () => {
    const both = new SuppressedError("second", "first");
    const rows = await shared.vc
      .parallelize([both])
      .flatMap((row) => [row, both])
      .collect();
    expect(rows.map((row) => `${row instanceof SuppressedError} ${row.suppressed} ${row.error}`)).toEqual(
      Array(2).fill("true first second"),
    );
  });
});

describe.each<[string, (now: number) => unknown]>([
  ["Vitest's fake timers", (now) => vi.useFakeTimers({ now })],
  ["Vitest's fake Date", (now) => vi.useFakeTimers({ now, toFake: ["Date"] })],
  ["the mock timers of node:test", (now) => mock.timers.enable({ now })],
])("under %s", (_, freeze) => {
  const real = new Date(1000);
  afterEach(() => {
    vi.useRealTimers();
    mock.timers.reset();
  });

  it("Dates are rows, keys, captured values and SQL parameters", async () => {
    freeze(2000);
    const now = new Date();
    const dates = shared.vc.parallelize([real, new Date(1000), now, new Date(3000)], 2);
    const counts = await dates.keyBy((date) => date).countByKey();
    expect([real, new Date(1000), now].map((date) => counts.get(date))).toEqual([2, 2, 1]);
    expect(await dates.filter((date) => date > real && date <= now).collect()).toEqual([now]);
    const limits = shared.vc.broadcast({ now, day: new Temporal.PlainDate(1970, 1, 1) });
    expect(await dates.filter((date) => date < limits.value.now && limits.value.day.year === 1970).count()).toBe(2);

    const sql = await SqlSession.create(shared.vc);
    const frame = sql.createDataFrame([{ at: real }, { at: now }]);
    expect(await frame.where((c) => c.at.gt(real)).collect()).toEqual([{ at: now }]);
    expect(await sql.sql`SELECT ${now} > ${real} AS later`.collect()).toEqual([{ later: true }]);

    vi.useRealTimers();
    mock.timers.reset();
    expect(await dates.filter((date) => date > now).collect()).toEqual([new Date(3000)]);
  });
});
