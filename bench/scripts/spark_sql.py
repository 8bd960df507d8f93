"""Spark's side of the queries of run.ts, with the arguments of volley-sql.mjs."""

import json
import sys

from pyspark.sql import SparkSession, Window
from pyspark.sql import functions as F

job, path, airports, output = sys.argv[1:5]
spark = SparkSession.builder.config("spark.ui.enabled", "false").getOrCreate()
if path.endswith(".parquet"):
    flights = spark.read.parquet(path)
elif path.endswith(".json"):
    flights = spark.read.json(path)
else:
    flights = spark.read.csv(path, header=True, inferSchema=True)


def show(frame):
    print(json.dumps([row.asDict() for row in frame.collect()]))


if job == "first":
    show(flights.select("carrier", "flight", "tailnum").limit(5))
elif job == "totals":
    totals = flights.groupBy("carrier").agg(F.count("*").alias("flights"), F.sum("distance").alias("miles"))
    show(totals.orderBy("carrier"))
elif job == "latest":
    newest = Window.partitionBy("tailnum").orderBy(F.desc("time_hour"), "carrier", "flight", "dest")
    flights.withColumn("n", F.row_number().over(newest)).where("n = 1").drop("n").write.parquet(output)
elif job == "join":
    states = spark.read.csv(airports, header=True).select("iata", "state")
    flights.join(states, flights.dest == states.iata).write.parquet(output)
else:
    flights.write.format(job.removeprefix("to-")).option("header", True).save(output)
