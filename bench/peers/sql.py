"""The Spark side of bench/sql/tpch.ts. It runs the query on each line of standard input, and replies with a line."""

import json
import sys
from pathlib import Path

from pyspark.sql import SparkSession

spark = (
    SparkSession.builder.master("local[2]")
    .config("spark.driver.memory", "4g")
    .config("spark.ui.enabled", "false")
    .config("spark.ui.showConsoleProgress", "false")
    .config("spark.sql.shuffle.partitions", 4)
    .getOrCreate()
)
spark.sparkContext.setLogLevel("ERROR")
for path in sys.argv[1:]:
    spark.read.parquet(path).createOrReplaceTempView(Path(path).stem)

for line in sys.stdin:
    spark.sql(json.loads(line)).collect()
    print("done", flush=True)
