/**
 * Cleans a list of 3,201 movies, and summarizes each genre by decade.
 *
 * It is a line-by-line port of port-pyspark-job.py, with dates, regular expressions, a list and a window.
 */
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import * as F from "volley/sql";
import { datasetFile } from "./data/vega.ts";

export function summarizeMovies(spark: F.SqlSession, path: string) {
  const raw = spark.read.json(path, { multiLine: true });

  const movies = raw
    .select(
      F.trim(F.regexpReplace("Title", /^(.*), (The|A)$/, "$2 $1")).alias("title"),
      F.tryToDate("Release Date", "MMM dd yyyy").alias("released"),
      F.split(F.lower("Major Genre"), /\s*\/\s*/).alias("genres"),
      F.tryDivide("Worldwide Gross", "Production Budget").alias("ratio"),
      F.col("IMDB Rating").alias("rating"),
    )
    .where(F.col("title").isNotNull().and(F.year("released").between(1970, 2010)))
    .withColumn("decade", F.year("released").div(10).cast("int").times(10))
    .withColumn("sequel", F.col("title").rlike(/ (\d|II|III|IV)(:|$)/))
    .withColumn("genre", F.explodeOuter("genres"));

  const byRating = F.Window.partitionBy("genre", "decade").orderBy(F.col("rating").desc(), "title");
  return movies
    .withColumn("place", F.rowNumber().over(byRating))
    .groupBy("genre", "decade")
    .agg(
      F.count("*").alias("movies"),
      F.sum(F.col("sequel").cast("int")).alias("sequels"),
      F.round(F.median("ratio"), 3).alias("ratio"),
      F.dateFormat(F.min("released"), "EEE d MMM yyyy").alias("first"),
      F.dateDiff(F.max("released"), F.min("released")).alias("days"),
      F.concatWs("; ", F.sortArray(F.collectSet(F.when(F.col("place").le(2), F.col("title"))))).alias("best"),
    )
    .where("movies >= 5")
    .orderBy("genre", "decade");
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "A ported PySpark job" });
  await summarizeMovies(await F.SqlSession.create(vc), datasetFile("movies.json")).show();
  await vc.stop();
}
