/**
 * From CSV to partitioned Parquet to SQL to a trained model, with one zod schema: will it rain in Seattle tomorrow?
 *
 * The schema validates the CSV records, gives the Parquet columns their types, and types the DataFrame. The compiler
 * derives every later row type from it, down to the columns that the model reads.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { binaryClassificationEvaluator, logisticRegression, pipeline, vectorAssembler } from "volley/ml";
import { coalesce, lead, SqlSession, Window, year } from "volley/sql";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

const Day = z.object({
  location: z.enum(["Seattle", "New York"]),
  date: z.date(),
  precipitation: z.number().nonnegative(),
  temp_max: z.number(),
  temp_min: z.number(),
  wind: z.number().nonnegative(),
});

/** Trains on the years 2012 to 2014, and scores the model on 2015. */
export async function forecastRain(vc: VolleyContext, directory: string) {
  await vc
    .csvFile(datasetFile("weather.csv"), { schema: Day })
    .saveAsParquetFile(directory, { schema: Day, partitionBy: ["location"] });

  // The filter on the location skips the directory of New York.
  const session = await SqlSession.create(vc);
  const days = session.read
    .parquet(directory, { schema: Day })
    .where((c) => c.location.eq("Seattle"))
    .withColumn("tomorrow", (c) => lead(c.precipitation).over(Window.partitionBy(c.location).orderBy(c.date)))
    .where((c) => c.tomorrow.isNotNull())
    .withColumn("label", (c) => coalesce(c.tomorrow, 0).gt(0));
  const training = days.where((c) => year(c.date).lt(2015));
  const heldOut = days.where((c) => year(c.date).eq(2015));

  const model = await pipeline<z.output<typeof Day> & { label: boolean }>()
    .add(vectorAssembler({ inputCols: ["precipitation", "temp_max", "temp_min", "wind"], outputCol: "features" }))
    .add(logisticRegression({}))
    .fit(training);

  const areaUnderRoc = await binaryClassificationEvaluator({}).evaluate(model.transform(await heldOut.rdd()));
  return { trainingDays: await training.count(), areaUnderRoc, predict: model.toFunction() };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "weather-pipeline" });
  const temporary = mkdtempSync(join(tmpdir(), "weather-"));
  const { trainingDays, areaUnderRoc, predict } = await forecastRain(vc, join(temporary, "days"));
  console.log(`trained on ${trainingDays} days; area under the ROC curve in 2015: ${areaUnderRoc.toFixed(3)}`);
  const [, rain] = predict({ precipitation: 8, temp_max: 9, temp_min: 6, wind: 5 }).probability;
  console.log(`chance of rain after a cool day with 8 mm: ${rain?.toFixed(2)}`);
  await vc.stop();
  rmSync(temporary, { recursive: true });
}
