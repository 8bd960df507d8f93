"""Spark's side of bench/streaming/batch.ts. Prints "mark" before and after the measured batches of each workload."""

import json
import os
import sys
import time

from pyspark.sql import SparkSession

settings = json.loads(sys.argv[1])
partitions = settings["partitions"]
builder = SparkSession.builder.master(f"local[{partitions}]").config("spark.sql.shuffle.partitions", partitions)
spark = builder.config("spark.ui.enabled", "false").config("spark.ui.showConsoleProgress", "false").getOrCreate()
spark.sparkContext.setLogLevel("OFF")

for index, workload in enumerate(settings["workloads"]):
    checkpoint = f"{settings['directory']}/spark-{index}"
    source = spark.readStream.format("rate-micro-batch").options(rowsPerBatch=workload["rows"], numPartitions=partitions)
    counts = source.load().selectExpr(f"value % {workload['keys']} AS key").groupBy("key").count()
    query = counts.writeStream.format("noop").outputMode("update").option("checkpointLocation", checkpoint).start()
    for batch in (settings["warmup"], settings["warmup"] + settings["batches"]):
        while not os.path.exists(f"{checkpoint}/commits/{batch}"):
            time.sleep(0.02)
        print("mark", flush=True)
    query.stop()
