/** DataFrames as the input of the other libraries. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { Graph } from "volley/graph";
import { mapReduce } from "volley/mapreduce";
import { correlation, kMeans, linearRegression, regressionEvaluator, summarize } from "volley/ml";
import { SqlSession } from "volley/sql";
import { iterableSource, memorySink, readStream } from "volley/streaming";
import { z } from "zod";
import { datasetFile } from "../../examples/data/vega.ts";
import { forecastRain } from "../../examples/weather-pipeline.ts";
import { useStrictWarnings } from "../kit/warnings.ts";
import { errorOf, startFixture } from "./fixture.ts";

useStrictWarnings();

const { vc, duckDb, directory } = await startFixture();
const session = await SqlSession.create(vc);
const points = session.createDataFrame(
  Array.from({ length: 10 }, (_, x) => ({ features: [x], label: 2 * x })),
  z.object({ features: z.array(z.number()), label: z.number() }),
);

it("fits, evaluates and summarizes a DataFrame", async () => {
  const model = await linearRegression({}).fit(points);
  expect(model.coefficients[0]).toBeCloseTo(2, 3);
  const offByOne = points.withColumn("prediction", (c) => c.label.plus(1));
  expect(await regressionEvaluator({ metricName: "mae" }).evaluate(offByOne)).toBeCloseTo(1);
  expect((await summarize(points, "features")).mean).toEqual([4.5]);
  expect(await correlation(points, "features")).toEqual([[1]]);
});

it("names rdd() if a DataFrame is passed to parallelize", () => {
  // @ts-expect-error: a DataFrame is not iterable
  expect(() => vc.parallelize(points)).toThrow("await df.rdd()");
});

it("checks the columns of a DataFrame at compile time and at run time", async () => {
  // @ts-expect-error: the DataFrame has no label
  const fitting = linearRegression({}).fit(points.drop("label"));
  expect((await errorOf(fitting)).code).toBe("INVALID_DATA");
});

it("passes the signal to the query", async () => {
  const controller = new AbortController();
  const fitting = kMeans({ k: 2 }).fit(points.repartition(2), { signal: controller.signal });
  controller.abort();
  expect((await errorOf(fitting)).code).toBe("CANCELLED");
});

it("runs a MapReduce job on anything that has rdd()", async () => {
  const job = mapReduce({ mapper: (key: number, value: string) => [[value, key]] });
  const { rows } = await job.collect({ rdd: async () => vc.parallelize<[number, string]>([[1, "a"]]) });
  expect(rows).toEqual([["a", 1]]);
});

it("lets the transform of a stream return a DataFrame", async () => {
  const sink = memorySink<{ n: number }>();
  const query = await readStream(vc, iterableSource([{ n: 1 }, { n: 2 }]))
    .transform((rdd) => session.createDataFrame(rdd, z.object({ n: z.number() })).where((c) => c.n.gt(1)))
    .writeStream({ sink, trigger: { availableNow: true } });
  await query.awaitTermination();
  expect(sink.batches.flatMap(({ rows }) => rows)).toEqual([{ n: 2 }]);
});

it("names rdd() in the errors of synchronous functions, and shows nothing of the session", async () => {
  const model = await linearRegression({}).fit(points);
  const frame = points as never;
  const calls = [
    () => model.transform(frame),
    () => Graph.fromEdges(frame, 0),
    () => mapReduce({ mapper: () => [] }).transform(frame),
    () => vc.range(0, 1).union(frame),
  ];
  for (const call of calls)
    expect(call).toThrow(/^\S+ takes an RDD, not a DataFrame; convert it with await df\.rdd\(\)$/);
  expect(() => kMeans({ k: frame })).toThrow(/k cannot be an instance of DataFrame \(/);
});

it("weather-pipeline trains on the days that DuckDB selects, and beats chance", async () => {
  const { trainingDays, areaUnderRoc, predict } = await forecastRain(vc, join(directory, "weather"));
  const expected = await duckDb.runAndReadAll(
    `select count(*)::integer from '${datasetFile("weather.csv")}' where location = 'Seattle' and date < '2015-01-01'`,
  );
  expect([[trainingDays]]).toEqual(expected.getRows());
  expect(areaUnderRoc).toBeGreaterThan(0.7);
  expect(predict({ precipitation: 20, temp_max: 8, temp_min: 6, wind: 6 }).prediction).toBe(1);
  expect(predict({ precipitation: 0, temp_max: 30, temp_min: 14, wind: 2 }).prediction).toBe(0);
});
