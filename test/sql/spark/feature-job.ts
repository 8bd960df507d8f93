/** A job of feature engineering whose steps are built by loops. feature-job.py is the same job in PySpark. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as F from "volley/sql";

const upTo = (count: number) => Array.from({ length: count }, (_, index) => index);
const SENSORS = upTo(300);
const DAYS = upTo(600);

/** Writes one CSV file for each day, with a row for each of seven machines. The codes take 700 values. */
export function writeDays(directory: string): void {
  mkdirSync(join(directory, "days"), { recursive: true });
  const header = ["machine", "day", "code", ...SENSORS.map((n) => `Sensor ${n}`)];
  for (const day of DAYS) {
    const rows = upTo(7).map((machine) => [
      `m${machine}`,
      day,
      `c${(7 * day + machine) % 700}`,
      ...SENSORS.map((n) => ((day + n) % 97 === 0 ? "" : (day * (n + 3) + machine) % (n + 5))),
    ]);
    writeFileSync(join(directory, "days", `${day}.csv`), `${[header, ...rows].join("\n")}\n`);
  }
}

/** Saves the tables `features` and `codes` in `output`. */
export async function saveFeatures(session: F.SqlSession, directory: string, output: string): Promise<void> {
  const files = DAYS.map((day) => session.read.csv(join(directory, "days", `${day}.csv`), { inferSchema: false }));
  let rows: F.DataFrame = files.reduce((all, next) => all.union(next)).withColumn("day", F.col("day").cast("int"));
  for (const n of SENSORS)
    rows = rows.withColumnRenamed(`Sensor ${n}`, `s${n}`).withColumn(`s${n}`, F.col(`s${n}`).cast("int"));
  const byDay = F.Window.partitionBy("machine").orderBy("day");
  for (const n of upTo(90)) rows = rows.withColumn(`lag${n}`, F.lag("s20", n + 1).over(byDay));
  for (const n of upTo(10)) rows = rows.join(rows.groupBy(`s${n}`).agg(F.count().alias(`count${n}`)), `s${n}`, "left");
  await rows.write.parquet(join(output, "features"));
  await rows.groupBy("machine").pivot("code").agg(F.sum("lag3")).write.parquet(join(output, "codes"));
}
