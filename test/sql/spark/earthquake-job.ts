/** A job in the style of PySpark: it cleans nested JSON step by step, saves a dimension and its facts, and derives eight reports. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as F from "volley/sql";

export interface Earthquake {
  id: string;
  properties: {
    mag: number;
    place: string;
    time: number;
    updated: number;
    felt: number | null;
    status: string;
    tsunami: number;
    sig: number;
    net: string;
    sources: string;
    types: string;
    gap: number | null;
    rms: number | null;
    magType: string;
  };
  geometry: { coordinates: [number, number, number] };
}

/** Writes a week of the USGS feed twice, with other ids in the second file, and returns the records. They take 2.4 MB. */
export function writeEarthquakes(directory: string): Earthquake[] {
  const source = join(import.meta.dirname, "../../../node_modules/vega-datasets/data/earthquakes.json");
  const { features } = JSON.parse(readFileSync(source, "utf8")) as { features: Earthquake[] };
  return [0, 1].flatMap((week) => {
    const records = features.map((feature) => ({ ...feature, id: `${week}-${feature.id}` }));
    writeFileSync(join(directory, `week-${week}.json`), records.map((record) => JSON.stringify(record)).join("\n"));
    return records;
  });
}

export function cleanEarthquakes(session: F.SqlSession, directory: string) {
  const located = session.read
    .json<Earthquake>(join(directory, "week-*.json"))
    .withColumn("magnitude", (c) => c.properties.getField("mag").cast("double"))
    .withColumn("place", (c) => F.trim(c.properties.getField("place")))
    .withColumn("region", (c) => F.elementAt(F.split(c.place, ", "), -1))
    .withColumn("network", (c) => F.upper(c.properties.getField("net")))
    .withColumn("scale", (c) => F.lower(c.properties.getField("magType")))
    .withColumn("position", (c) => F.transform(c.geometry.getField("coordinates"), (x) => F.round(x, 3)))
    .withColumn("longitude", (c) => c.position.getItem(0))
    .withColumn("latitude", (c) => c.position.getItem(1))
    .withColumn("depth", (c) => c.position.getItem(2).cast("decimal(9, 3)"))
    .withColumn("miles", (c) => F.round(c.depth.times(1000).div(1609), 2))
    .withColumn("layer", (c) => F.when(c.depth.lt(70), "shallow").when(c.depth.lt(300), "middle").otherwise("deep"))
    .withColumn("hemisphere", (c) => F.when(c.latitude.ge(0), "north").otherwise("south"));
  const timed = located
    .withColumn("seconds", (c) => c.properties.getField("time").div(1000).cast("bigint"))
    .withColumn("time", (c) => c.seconds.cast("timestamp"))
    .withColumn("day", (c) => F.dateFormat(c.time, "yyyy-MM-dd"))
    .withColumn("hour", (c) => F.hour(c.time))
    .withColumn("shift", (c) => F.when(c.hour.between(6, 17), "day").otherwise("night"))
    .withColumn("delay", (c) => c.properties.getField("updated").minus(c.properties.getField("time")))
    .withColumn("delay", (c) => F.round(c.delay.div(60_000), 1))
    .withColumn("felt", (c) => F.coalesce(c.properties.getField("felt"), 0).cast("int"))
    .withColumn("isReviewed", (c) => c.properties.getField("status").eq("reviewed"))
    .withColumn("hasTsunami", (c) => c.properties.getField("tsunami").cast("boolean"))
    .withColumn("types", (c) => F.filter(F.split(c.properties.getField("types"), ","), (type) => type.ne("")))
    .withColumn("products", (c) =>
      F.transform(c.types, (type) => F.struct({ name: F.upper(type), size: F.length(type) })),
    );
  return timed
    .withColumn("names", (c) => F.transform(c.products, (product) => product.getField("name")))
    .withColumn("lastProduct", (c) => F.elementAt(c.names, -1))
    .withColumn("productCount", (c) => F.size(c.products))
    .withColumn("gap", (c) => F.coalesce(c.properties.getField("gap"), 360))
    .withColumn("coverage", (c) => F.round(F.lit(1).minus(c.gap.div(360)), 2))
    .withColumn("residual", (c) => c.properties.getField("rms").cast("decimal(6, 2)"))
    .withColumn("quality", (c) => F.when(c.coverage.gt(0.5).and(c.residual.lt(1)), "good").otherwise("poor"))
    .withColumn("strength", (c) => F.floor(c.magnitude))
    .withColumn("energy", (c) => F.round(F.pow(F.lit(10), c.magnitude.times(1.5)), 1))
    .withColumn("score", (c) => c.properties.getField("sig").plus(c.felt.times(2)))
    .withColumn("label", (c) => F.concatWs("/", c.network, c.strength.cast("string")))
    .drop("properties", "geometry");
}

/** Saves `regions` and `facts` in the directory, and returns the reports. */
export async function runEarthquakeJob(session: F.SqlSession, directory: string) {
  const events = cleanEarthquakes(session, directory);
  const regions = events
    .select("region", "network")
    .distinct()
    .withColumn("key", () => F.monotonicallyIncreasingId());
  await regions.write.parquet(join(directory, "regions"), { mode: "overwrite" });
  await events.join(regions, ["region", "network"]).write.parquet(join(directory, "facts"), { mode: "overwrite" });
  return {
    days: await events.groupBy("day").count().collect(),
    layers: await events
      .groupBy("layer")
      .agg((c) => ({ count: F.count(), miles: F.round(F.avg(c.miles), 1) }))
      .collect(),
    shifts: await events
      .where((c) => c.isReviewed)
      .groupBy("shift")
      .count()
      .collect(),
    labels: await events.groupBy("label").count().collect(),
    products: await events
      .select((c) => ({ name: F.explode(c.names) }))
      .groupBy("name")
      .count()
      .collect(),
    lastProducts: await events.groupBy("lastProduct").count().collect(),
    felt: await events
      .groupBy("hemisphere")
      .agg((c) => ({ count: F.sum(c.felt) }))
      .collect(),
    top: await events
      .orderBy((c) => [c.score.desc(), c.id])
      .select("id", "score")
      .take(5),
  };
}
