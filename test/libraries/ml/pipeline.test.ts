/** Pipelines, their column types, and the model format. The compiler checks the lines marked as expected errors. */

import { execFileSync } from "node:child_process";
import { describe, expect, expectTypeOf, it } from "vitest";
import {
  bucketizer,
  countVectorizer,
  crossValidator,
  hashingTF,
  idf,
  imputer,
  logisticRegression,
  modelFromJSON,
  multiclassClassificationEvaluator,
  naiveBayes,
  oneHotEncoder,
  pipeline,
  stringIndexer,
  toArray,
  tokenizer,
  vectorAssembler,
} from "volley/ml";
import { errorWith, useContext } from "./kit.ts";

const context = useContext();

interface Person {
  country: string;
  age: number;
  churned: boolean;
}

const PEOPLE: Person[] = Array.from({ length: 90 }, (_, index) => ({
  country: ["fr", "de", "us"][index % 3]!,
  age: 20 + (index % 45),
  churned: index % 45 > 25 || index % 3 === 2,
}));
const people = () => context().parallelize(PEOPLE, 2);

const churn = pipeline<Person>()
  .add(stringIndexer({ inputCol: "country", outputCol: "index" }))
  .add(oneHotEncoder({ inputCol: "index", outputCol: "countries" }))
  .add(vectorAssembler({ inputCols: ["age", "countries"], outputCol: "features" }))
  .add(logisticRegression({ labelCol: "churned", regParam: 0.01, maxIter: 15 }));

describe("a pipeline", () => {
  it("fits each stage to the output of the earlier ones, and predicts without a label", async () => {
    const model = await churn.fit(people());
    expect(model.stages[0].labels).toEqual(["de", "fr", "us"]);
    expect(model.stages[3].coefficients).toHaveLength(3);
    const predict = model.toFunction();
    expect([30, 60].map((age) => predict({ country: "fr", age }).prediction)).toEqual([0, 1]);
    expect(await model.transform(people()).collect()).toEqual(PEOPLE.map(predict));

    expectTypeOf(predict({ country: "us", age: 1, extra: "kept" })).toExtend<{
      extra: string;
      probability: number[];
    }>();
    // @ts-expect-error age is missing
    expect(() => predict({ country: "fr" })).toThrow(errorWith("INVALID_DATA", '"age"', "missing") as Error);
    // @ts-expect-error age is a string
    expect(() => predict({ country: "fr", age: "30" })).toThrow(errorWith("INVALID_DATA", '"age"', '"30"') as Error);
    expect(() => predict({ country: "xx", age: 1 })).toThrow(errorWith("INVALID_DATA", '"country"', '"xx"') as Error);
    // @ts-expect-error the rows have no country
    model.transform(context().parallelize([{ age: 1 }]));
  });

  it("checks columns at add and fit", async () => {
    // @ts-expect-error there is no such column
    pipeline<Person>().add(stringIndexer({ inputCol: "county", outputCol: "index" }));
    // @ts-expect-error country is not a number
    pipeline<Person>().add(vectorAssembler({ inputCols: ["age", "country"], outputCol: "features" }));
    // @ts-expect-error nothing has added the features
    pipeline<Person>().add(logisticRegression({ labelCol: "churned" }));
    // @ts-expect-error there is no column called label
    churn.add(logisticRegression());
    // @ts-expect-error age may be null
    pipeline<{ age: number | null }>().add(vectorAssembler({ inputCols: ["age"], outputCol: "features" }));
    pipeline<ReturnType<typeof JSON.parse>>().add(logisticRegression()).add(naiveBayes());
    // @ts-expect-error the rows have no label
    const fitting = churn.fit(context().parallelize([{ country: "fr", age: 1 }]));
    await expect(fitting).rejects.toEqual(errorWith("INVALID_DATA", '"churned"'));
  });

  const documents = ["good fine", "bad awful", "fine good good", "awful"].map((text, index) => ({
    text,
    mood: index % 2 === 0 ? "happy" : "sad",
  }));

  it("skips the indexer of the label when a row has none, also in nested pipelines", async () => {
    type Document = (typeof documents)[number];
    const features = pipeline<Pick<Document, "text">>()
      .add(tokenizer({ inputCol: "text", outputCol: "words" }))
      .add(hashingTF({ inputCol: "words", outputCol: "counts" }))
      .add(idf({ inputCol: "counts", outputCol: "features" }));
    const model = await pipeline<Document>()
      .add(stringIndexer({ inputCol: "mood", outputCol: "label" }))
      .add(features)
      .add(naiveBayes())
      .fit(context().parallelize(documents));
    const { prediction } = model.toFunction()({ text: "Awful BAD" });
    expect(model.stages[0].labels[prediction]).toBe("sad");
    expect(model.toFunction()(documents[1]!).label).toBe(1);
  });

  it("is tuned by cross-validation with random folds", async () => {
    const validator = crossValidator({
      estimator: ({ vocabSize }) =>
        pipeline<{ words: string[]; label: number }>()
          .add(countVectorizer({ inputCol: "words", outputCol: "features", vocabSize }))
          .add(naiveBayes()),
      paramGrid: { vocabSize: [1, 3] },
      evaluator: multiclassClassificationEvaluator({ metricName: "accuracy" }),
      numFolds: 2,
    });
    const rows = PEOPLE.map((_, index) => ({ words: ["the", "the", `w${index % 2}`], label: index % 2 }));
    const model = await validator.fit(context().parallelize(rows, 2));
    expect(model.avgMetrics[0]).toBeLessThan(0.6);
    expect(model.avgMetrics[1]).toBe(1);
    const copy = modelFromJSON<typeof model>(JSON.stringify(model));
    expect(copy.bestParams).toEqual({ vocabSize: 3 });
    expect(copy.bestModel.stages[0].vocabulary).toEqual(["the", "w0", "w1"]);
    expect(copy.toFunction()({ words: ["w1"] }).prediction).toBe(1);
  });

  it("drops or keeps invalid rows", async () => {
    const rows = [{ name: "a", age: 1 }, { name: null, age: Number.NaN }, { name: "b" }];
    const model = await pipeline<{ name: string | null; age?: number }>()
      .add(stringIndexer({ inputCol: "name", outputCol: "kept", handleInvalid: "keep" }))
      .add(imputer({ inputCol: "age", outputCol: "age" }))
      .add(stringIndexer({ inputCol: "name", outputCol: "index", handleInvalid: "skip" }))
      .fit(context().parallelize(rows));
    const result = await model.transform(context().parallelize(rows)).collect();
    expect(result.map(({ age, index }) => [age, index])).toEqual([
      [1, 0],
      [1, 1],
    ]);
    // @ts-expect-error the row may be dropped
    expect(() => model.toFunction()({ name: "c" }).index).toThrow(TypeError);
    expect(model.stages[0].toFunction()({ name: "c" }).kept).toBe(2);
  });
});

describe("the model format", () => {
  it("is loaded and called in a process without a context", async () => {
    const model = await churn.fit(people());
    const script = `
      import { modelFromJSON } from "volley/ml";
      const predict = modelFromJSON(JSON.parse(process.argv[1])).toFunction();
      console.log(JSON.stringify(predict({ country: "de", age: 44 }).probability));`;
    const output = execFileSync(process.execPath, ["--input-type=module", "-e", script, JSON.stringify(model)]);
    expect(JSON.parse(String(output))).toEqual(model.toFunction()({ country: "de", age: 44 }).probability);
  });

  it("keeps infinities and regular expressions", () => {
    const reload = <M>(model: M) => modelFromJSON<M>(JSON.parse(JSON.stringify(model)));
    const splits = [-Infinity, 0, Infinity];
    const bucketOf = reload(bucketizer({ inputCol: "x", outputCol: "y", splits, handleInvalid: "keep" })).toFunction();
    expect([-Infinity, -1, 0, Infinity, Number.NaN].map((x) => bucketOf({ x }).y)).toEqual([0, 0, 1, 1, 2]);
    const split = reload(tokenizer({ inputCol: "x", outputCol: "y", pattern: /(,|;)\p{Zs}*/gu })).toFunction();
    expect(split({ x: "A, b;c;" }).y).toEqual(["a", "b", "c"]);
    expect(toArray({ size: 2, indices: Int32Array.of(1), values: Float64Array.of(5) })).toEqual([0, 5]);
  });

  it("rejects another version and damaged data", () => {
    const json = tokenizer({ inputCol: "x", outputCol: "y" }).toJSON();
    const loop = { feature: [0], threshold: [0], left: [0], value: [[1]] };
    const rejected: [unknown, string][] = [
      [{ ...json, version: 2 }, "version 2"],
      [null, "null"],
      ["{", "not JSON"],
      [{ ...json, model: { kind: "oracle" } }, "oracle"],
      [{ ...json, model: { kind: "pipeline", stages: [{ kind: "tokenizer" }] } }, "inputCol"],
      [{ ...json, model: { kind: "decisionTreeRegressor", trees: [loop], featureImportances: [1] } }, "contradict"],
    ];
    for (const [value, text] of rejected)
      expect(() => modelFromJSON(value)).toThrow(errorWith("INVALID_DATA", text) as Error);
  });
});
