"""Writes orders to the path in its argument, and prints their report. Then prints the table at each path that it reads."""
import json, sys

from pyspark.sql import SparkSession, functions as F

spark = SparkSession.builder.config("spark.sql.session.timeZone", "America/New_York").getOrCreate()
source = sys.argv[1]
# An order every three hours, through both changes of the clocks in 2024.
spark.sql("""select timestamp_seconds(1709251200 + id * 10799) at, cast((id * id * 37 % 9973 + 1) / 100 as decimal(10, 2)) price,
    cast(id % 3 + 1 as int) quantity, cast(id % 4 * 0.25 as double) discount from range(0, 2100, 1, 2)""").write.parquet(source)

orders = spark.read.parquet(source)
daily = (orders
    .withColumn("day", F.to_date("at"))
    .groupBy("day")
    .agg(
        F.min("at").alias("opened"),
        F.max(F.hour("at")).alias("last_hour"),
        F.sum(F.col("price") * F.col("quantity")).alias("revenue"),
        F.round(F.avg("price"), 2).alias("average_price"),
        F.round(F.sum(F.col("price") * F.col("quantity")) / F.sum("quantity"), 2).alias("unit_price"),
        F.sum(F.round(F.col("price") * F.col("discount"), 2).cast("decimal(10, 2)")).alias("discounts")))

describe = lambda frame: [frame.schema.simpleString(), *sorted(map(repr, frame.collect()))]
print(json.dumps(describe(daily)), flush=True)
for line in sys.stdin:
    print(json.dumps(describe(spark.read.parquet(line.strip()))), flush=True)
