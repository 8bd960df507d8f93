/** The port of daily-revenue.py, as the recipe "Port a PySpark job" shows it. */

import * as F from "volley/sql";

export function dailyRevenue(spark: F.SqlSession, source: string) {
  const orders = spark.read.parquet(source);
  return orders
    .withColumn("day", F.toDate("at"))
    .groupBy("day")
    .agg(
      F.min("at").alias("opened"),
      F.max(F.hour("at")).alias("last_hour"),
      F.sum(F.col("price").times(F.col("quantity"))).alias("revenue"),
      F.round(F.avg("price"), 2).alias("average_price"),
      F.round(F.sum(F.col("price").times(F.col("quantity"))).div(F.sum("quantity")), 2).alias("unit_price"),
      F.sum(F.round(F.col("price").times(F.col("discount")), 2).cast("decimal(10, 2)")).alias("discounts"),
    );
}
