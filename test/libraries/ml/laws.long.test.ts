/** The laws that every stage obeys, on executors that share no memory with the driver. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { loadModel, modelFromJSON } from "volley/ml";
import { type Case, cases, EXACT_CASES, QUALITY_CASES } from "./cases.ts";
import { DATA } from "./data.ts";
import { create, differences, errorWith, type Row, toSparse, useContext } from "./kit.ts";

const context = useContext("local-cluster[2,1,256]");
const directory = mkdtempSync(join(tmpdir(), "volley-ml-"));
afterAll(() => rmSync(directory, { recursive: true }));

const firstOfEachStage = (cases: Case[]) => [...new Map(cases.toReversed().map((it) => [it.stage, it])).values()];
const DETERMINISTIC = firstOfEachStage([
  ...EXACT_CASES,
  ...cases("gbtClassifier", "table", { maxIter: 7, maxDepth: 2, minInstancesPerNode: 8 }),
  ...cases("gbtRegressor", "table", { labelCol: "amount", maxIter: 12, maxDepth: 2, stepSize: 0.3 }),
]);
/** ALS has no function, and has its own tests. */
const RANDOMIZED = [
  ...QUALITY_CASES.map(([stage]) => stage).filter(({ stage }) => stage !== "als"),
  ...cases("gbtRegressor", "table", { labelCol: "amount", maxIter: 10, maxDepth: 3, subsamplingRate: 0.7 }),
];

function withVectors(row: Row, convert: (vector: number[]) => unknown): Row {
  const isVector = (value: unknown): value is number[] => Array.isArray(value) && typeof value[0] === "number";
  return Object.fromEntries(
    Object.entries(row).map(([name, value]) => [name, isVector(value) ? convert(value) : value]),
  );
}

describe.each([...DETERMINISTIC, ...RANDOMIZED])("$stage", (question) => {
  const rows: Row[] = DATA[question.data];
  const tolerance = question.stage.endsWith("Regression") ? 1e-5 : 1e-9;
  const train = (data: Row[], partitions = 2, params = {}) =>
    create({ ...question, params: { ...question.params, ...params } }).fit(context().parallelize(data, partitions));
  let fitted: ReturnType<typeof train> | undefined;
  const reference = async () => {
    const model = await (fitted ??= train(rows));
    return { model, expected: rows.map(model.toFunction()) };
  };

  it("has the same results as a transformation, a function, a captured function and a reloaded model", async () => {
    const before = structuredClone(rows);
    const { model, expected } = await reference();
    expect(rows).toEqual(before);
    expect(expected).toMatchObject(rows);
    const rdd = context().parallelize(rows, 2);
    expect(await model.transform(rdd).collect()).toEqual(expected);
    const predict = model.toFunction();
    const both = await rdd.map((row) => [predict(row), model.toFunction()(row)]).take(3);
    expect(both).toEqual(expected.slice(0, 3).map((row) => [row, row]));

    const path = join(directory, `${question.stage}-${RANDOMIZED.includes(question)}`);
    await model.save(path);
    for (const copy of [modelFromJSON(JSON.parse(JSON.stringify(model))), await loadModel(context(), path)]) {
      expect(copy).toEqual(model);
      expect(rows.map(copy.toFunction())).toEqual(expected);
    }
    await expect(model.save(path)).rejects.toEqual(errorWith("OUTPUT_EXISTS", path));
  });

  it("treats arrays, typed arrays and sparse vectors alike", async () => {
    const { expected } = await reference();
    // The first partition is sparse, and the second mixes all three forms.
    const forms = [toSparse, (vector: number[]) => Float64Array.from(vector), (vector: number[]) => vector];
    const mixed = rows.map((row, index) => withVectors(row, forms[index < rows.length / 2 ? 0 : index % 3]!));
    expect(differences(mixed.map((await train(mixed)).toFunction()), expected, tolerance)).toEqual([]);
  });

  if (RANDOMIZED.includes(question)) {
    it("has the same model for the same seed, and another for another seed", async () => {
      const { model } = await reference();
      expect((await train(rows, 2, { seed: 0 })).toJSON()).toEqual(model.toJSON());
      expect((await train(rows, 2, { seed: 1 })).toJSON()).not.toEqual(model.toJSON());
    });
  } else {
    it("does not depend on the order or the partitioning of the rows", async () => {
      const { expected } = await reference();
      const model = await train(rows.toReversed(), 3);
      expect(differences(rows.map(model.toFunction()), expected, tolerance)).toEqual([]);
    });
  }

  it("names a missing column", async () => {
    const { model } = await reference();
    const column = model.inputCol ?? model.inputCols?.[0] ?? model.featuresCol ?? model.itemsCol;
    const unrelated = context().parallelize([{ other: 1 }], 1);
    const result = create(question)
      .fit(unrelated)
      .then((fittedAgain) => fittedAgain.transform(unrelated).collect());
    await expect(result).rejects.toEqual(errorWith("INVALID_DATA", `"${column}"`, "missing"));
  });

  it("rejects an unknown parameter and, unless it is a model already, an empty RDD", async () => {
    expect(() => create({ ...question, params: { ...question.params, colour: 1 } })).toThrow(
      errorWith("INVALID_ARGUMENT", question.stage, "colour") as Error,
    );
    if ("transform" in create(question)) return;
    for (const empty of [context().emptyRDD<Row>(), context().parallelize<Row>([], 2)])
      await expect(create(question).fit(empty)).rejects.toEqual(errorWith("EMPTY_COLLECTION", question.stage));
  });
});
