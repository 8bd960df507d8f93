"""Spark's side of bench/streaming/frames.ts. Prints "mark" after the first and the last batch of each query."""

import json
import os
import shutil
import sys
import time

from pyspark.sql import SparkSession
from pyspark.sql import functions as F


def mark():
    """Waits until the CPU time has been read."""
    print("mark", flush=True)
    sys.stdin.readline()


settings = json.loads(sys.argv[1])
directory, partitions = settings["directory"], settings["partitions"]
builder = SparkSession.builder.master(f"local[{partitions}]").config("spark.sql.shuffle.partitions", partitions)
builder = builder.config("spark.sql.session.timeZone", "UTC")
builder = builder.config("spark.sql.parquet.outputTimestampType", "TIMESTAMP_MICROS")
spark = builder.config("spark.ui.enabled", "false").config("spark.ui.showConsoleProgress", "false").getOrCreate()
spark.sparkContext.setLogLevel("OFF")

# Volley also reads the airports only once.
airports = spark.read.csv(settings["airports"], header=True, escape='"').selectExpr("iata AS origin", "city").cache()
messages = spark.readStream.option("maxFilesPerTrigger", 1).text(f"{directory}/input")
parsed = messages.select(F.from_json("value", "id int, at timestamp, origin string, delay int").alias("flight"))
valid = parsed.select("flight.*").where("id IS NOT NULL AND at IS NOT NULL")
flights = valid.withWatermark("at", "1 hour").dropDuplicatesWithinWatermark(["id"]).join(airports, "origin")
totals = flights.groupBy(F.window("at", "1 hour"), "origin", "city").agg(
    F.count("*").alias("flights"), F.round(F.avg("delay"), 2).alias("mean"), F.max("delay").alias("worst")
)
delays = totals.withColumn("hour", F.col("window.start")).drop("window")

for name, frame in (("flights", flights), ("delays", delays)):
    path = f"{directory}/spark/{name}"
    writer = frame.writeStream.format("parquet").option("checkpointLocation", f"{path}-checkpoint")
    query = writer.trigger(availableNow=True).start(path)
    while query.isActive and not os.path.exists(f"{path}-checkpoint/commits/0"):
        time.sleep(0.05)
    mark()
    query.awaitTermination()
    mark()
    # Volley refuses a directory with this log. No batch has failed, so all files are current.
    shutil.rmtree(f"{path}/_spark_metadata")
