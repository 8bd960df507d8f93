"""Spark's side of the scripts of run.ts, with the arguments of volley-sql.mjs."""

import json
import sys

from pyspark.sql import SparkSession, Window
from pyspark.sql import functions as F

job, path, airports, output = sys.argv[1:5]
spark = SparkSession.builder.config("spark.ui.enabled", "false").getOrCreate()
if job == "logs":
    flights = spark.read.csv(path, sep=" ", schema="time timestamp, carrier string, dest string, miles int")
elif path.endswith(".parquet"):
    flights = spark.read.parquet(path)
elif path.endswith(".json"):
    flights = spark.read.json(path)
else:
    flights = spark.read.csv(path, header=True, inferSchema=True)


def show(frame):
    print(json.dumps([row.asDict() for row in frame.collect()]))


def cached():
    return flights.select("month", "dep_delay", "distance", "hour").cache()


if job == "logs":
    recent = flights.where("time >= timestamp '2013-03-01T00:00:00Z'")
    print(json.dumps(sorted(recent.groupBy("carrier").sum("miles").collect())))
elif job == "questions":
    kept = cached()
    print(json.dumps([kept.where((kept.month == 1 + at % 12) & (kept.dep_delay > at)).count() for at in range(50)]))
elif job == "rounds":
    kept = cached()
    centers = [200.0, 500.0, 1000.0, 2000.0]
    for step in range(300):
        gaps = [F.abs(center - kept.distance) for center in centers]
        nearest = F.coalesce(*[F.when(gap == F.least(*gaps), at) for at, gap in enumerate(gaps)])
        means = kept.groupBy(nearest).avg("distance").collect()
        centers = [mean + step % 7 for _, mean in sorted(means)]
    print(json.dumps(centers))
elif job == "first":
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

# Java exits when its input is closed. Its CPU time counts as this process's only if this process waits for it.
java = spark.sparkContext._gateway.proc
java.stdin.close()
java.wait()
