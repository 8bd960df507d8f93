"""The job of feature-job.ts in PySpark. It saves its tables as Parquet."""
import sys

from pyspark.sql import SparkSession, Window, functions as F

root = sys.argv[1]
spark = (SparkSession.builder.master("local[2]").config("spark.ui.enabled", "false")
    .config("spark.ui.showConsoleProgress", "false")
    .config("spark.sql.shuffle.partitions", "2").config("spark.driver.memory", "8g")
    .config("spark.driver.extraJavaOptions", "-Xss64m")
    .config("spark.sql.warehouse.dir", f"{root}/warehouse").getOrCreate())
spark.sparkContext.setLogLevel("OFF")

# Spark gets the files as one read, and not as a union of 600.
rows = spark.read.csv(f"{root}/days", header=True).withColumn("day", F.col("day").cast("int"))
for n in range(300):
    rows = rows.withColumnRenamed(f"Sensor {n}", f"s{n}").withColumn(f"s{n}", F.col(f"s{n}").cast("int"))
by_day = Window.partitionBy("machine").orderBy("day")
for n in range(90):
    rows = rows.withColumn(f"lag{n}", F.lag("s20", n + 1).over(by_day))
for n in range(10):
    # The checkpoint keeps each round from doubling Spark's plan.
    rows = rows.localCheckpoint()
    rows = rows.join(rows.groupBy(f"s{n}").agg(F.count("*").alias(f"count{n}")), f"s{n}", "left")
rows.write.parquet(f"{root}/spark/features")
rows.groupBy("machine").pivot("code").agg(F.sum("lag3")).write.parquet(f"{root}/spark/codes")
