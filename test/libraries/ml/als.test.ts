import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, expectTypeOf, it } from "vitest";
import { als, crossValidator, type Factor, loadModel, regressionEvaluator } from "volley/ml";
import { DATA } from "./data.ts";
import { differences, errorWith, useContext } from "./kit.ts";

const context = useContext("local-cluster[2,1,256]");
const directory = mkdtempSync(join(tmpdir(), "volley-ml-"));
afterAll(() => rmSync(directory, { recursive: true }));

const RATINGS = DATA.ratings.map((row) => ({ ...row, item: `item ${row.item}` }));
const ratings = (partitions = 2) => context().parallelize(RATINGS, partitions);
const byId = <Id>(factors: Factor<Id>[]) => new Map(factors.map(({ id, features }) => [id, features]));
const dot = (a: number[], b: number[]) => a.reduce((total, value, index) => total + value * b[index]!, 0);
const SMALL = { rank: 3, maxIter: 2 };

it.each([false, true])("minimizes its objective over the users, with implicitPrefs %s", async (implicitPrefs) => {
  const [regParam, alpha] = [0.2, 3];
  const losses: number[] = [];
  const model = await als({ rank: 3, maxIter: 3, regParam, alpha, implicitPrefs, ratingCol: "plays" }).fit(ratings(), {
    onIteration: ({ loss }) => losses.push(loss),
  });
  const [users, items] = [byId(await model.userFactors.collect()), byId(await model.itemFactors.collect())];
  expect([users.size, items.size]).toEqual([60, 40]);

  // The objective and its gradient, pair by pair from the definition.
  const plays = new Map(RATINGS.map((row) => [`${row.user} ${row.item}`, row.plays]));
  let objective = 0;
  for (const [user, x] of users) {
    const gradient = [0, 0, 0];
    for (const [item, y] of items) {
      const rating = plays.get(`${user} ${item}`);
      if (rating === undefined && !implicitPrefs) continue;
      const weight = implicitPrefs ? 1 + alpha * (rating ?? 0) : 1;
      const error = dot(x, y) - (implicitPrefs ? Number((rating ?? 0) > 0) : rating!);
      const penalty = rating === undefined ? 0 : regParam;
      objective += weight * error ** 2 + penalty * (dot(x, x) + dot(y, y));
      for (const k of [0, 1, 2]) gradient[k]! += weight * error * y[k]! + penalty * x[k]!;
    }
    expect(Math.hypot(...gradient)).toBeLessThan(1e-9);
  }
  expect(losses).toEqual(losses.toSorted((a, b) => b - a));
  expect(losses[2]).toBeCloseTo(objective / RATINGS.length, 9);
});

it("predicts and recommends by dot products, before and after saving", async () => {
  const fitted = await als(SMALL).fit(ratings());
  const path = join(directory, "model");
  await fitted.save(path);
  await expect(fitted.save(path)).rejects.toEqual(errorWith("OUTPUT_EXISTS"));
  await fitted.save(path, { mode: "overwrite" });
  const [users, items] = [byId(await fitted.userFactors.collect()), byId(await fitted.itemFactors.collect())];
  expectTypeOf(items).toEqualTypeOf<Map<string, number[]>>();
  const best = (own: number[], others: Map<unknown, number[]>, n: number) =>
    Array.from(others, ([id, other]) => ({ id, rating: dot(own, other) }))
      .sort((a, b) => b.rating - a.rating)
      .slice(0, n);

  for (const model of [fitted, await loadModel<typeof fitted>(context(), path)]) {
    expect("toFunction" in model || "toJSON" in model).toBe(false);
    const queries = [RATINGS[0]!, { user: 1000, item: "item 1" }, { user: 1, item: "unknown" }];
    const predictions = await model.transform(context().parallelize(queries)).collect();
    const rating = dot(users.get(RATINGS[0]!.user)!, items.get(RATINGS[0]!.item)!);
    expect(new Set(predictions)).toEqual(
      new Set(queries.map((row, index) => ({ ...row, prediction: index === 0 ? rating : Number.NaN }))),
    );
    expect(new Set(await model.recommendForAllUsers(3).collect())).toEqual(
      new Set(Array.from(users, ([id, own]) => ({ id, recommendations: best(own, items, 3) }))),
    );
    expect(new Set(await model.recommendForAllItems(100).collect())).toEqual(
      new Set(Array.from(items, ([id, own]) => ({ id, recommendations: best(own, users, 100) }))),
    );
  }
});

it("depends on the seed, and not on the partitioning", async () => {
  const factors = async (partitions: number, seed: number) =>
    (await als({ ...SMALL, seed }).fit(ratings(partitions))).userFactors.sortBy(({ id }) => id).collect();
  const expected = await factors(2, 1);
  expect(differences(await factors(5, 1), expected, 1e-9)).toEqual([]);
  expect(differences(await factors(2, 2), expected, 1e-3)).not.toEqual([]);
});

it("fits a single rating exactly without a penalty", async () => {
  const rows = context().parallelize([{ user: "a", item: 1, rating: 4 }]);
  const model = await als({ ...SMALL, regParam: 0 }).fit(rows);
  expect((await model.transform(rows).first()).prediction).toBeCloseTo(4, 9);
});

it("is tuned by cross-validation, which drops unknown users", async () => {
  const model = await crossValidator({
    estimator: ({ regParam }) => als({ ...SMALL, regParam, coldStartStrategy: "drop" }),
    paramGrid: { regParam: [100, 0.1] },
    evaluator: regressionEvaluator({ labelCol: "rating" }),
    numFolds: 2,
  }).fit(context().parallelize([...RATINGS, { user: 1000, item: "item 1", rating: 1 }], 2));
  expect(model.bestParams).toEqual({ regParam: 0.1 });
  await model.save(join(directory, "tuned"));
  const loaded = await loadModel<typeof model>(context(), join(directory, "tuned"));
  expect(await loaded.bestModel.userFactors.count()).toBe(61);
});

it("rejects bad ids, bad ratings and no rows", async () => {
  const train = (...rows: { user: number; item: number; rating: number }[]) => als().fit(context().parallelize(rows));
  await expect(train({ user: 1.5, item: 1, rating: 1 })).rejects.toEqual(errorWith("INVALID_DATA", '"user"', "1.5"));
  await expect(train({ user: 1, item: 1, rating: Number.NaN })).rejects.toEqual(
    errorWith("INVALID_DATA", '"rating"', "NaN"),
  );
  await expect(train()).rejects.toEqual(errorWith("EMPTY_COLLECTION"));
});

it("leaves out the excluded pairs, and still recommends n items where there are so many", async () => {
  const model = await als(SMALL).fit(ratings());
  const items = [...new Set(RATINGS.map(({ item }) => item))];
  // One user has every item, and another has all but two.
  const more = items.flatMap((item, at) => (at < 2 ? [0] : [0, 1]).map((user) => ({ user, item })));
  const pairs = [...RATINGS.map(({ user, item }) => ({ user, item })), ...more, { user: 999, item: "new" }];
  const exclude = context().parallelize(pairs, 3);
  const expected = (await model.recommendForAllUsers(items.length).collect()).map(({ id, recommendations }) => ({
    id,
    recommendations: recommendations
      .filter((one) => !pairs.some(({ user, item }) => user === id && item === one.id))
      .slice(0, 5),
  }));
  const sorted = <Row extends { id: number }>(rows: Row[]) => rows.sort((a, b) => a.id - b.id);
  expect(sorted(await model.recommendForAllUsers(5, { exclude }).collect())).toEqual(sorted(expected));
  expect(expected[0]).toEqual({ id: 0, recommendations: [] });
  for (const users of [
    [7, 3, 7, 999],
    [{ user: 3n }, { user: 7 }],
  ]) {
    const subset = model.recommendForUserSubset(context().parallelize<number | { user: number | bigint }>(users), 5, {
      exclude,
    });
    expect(sorted(await subset.collect())).toEqual([expected[3], expected[7]]);
  }
  const byItem = await model.recommendForAllItems(60, { exclude }).collect();
  expect(byItem.flatMap(({ recommendations }) => recommendations)).toHaveLength(
    60 * 40 - new Set(pairs.map((pair) => JSON.stringify(pair))).size + 1,
  );
});
