"""The job of type-two-merge.long.test.ts in PySpark. It reads the columns from standard input, and saves its tables as Parquet."""
import json, sys

from pyspark.sql import SparkSession, Window, functions as F

root = sys.argv[1]
types = json.load(sys.stdin)["types"]
spark = (SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false")
    .config("spark.sql.shuffle.partitions", "1").config("spark.sql.session.timeZone", "UTC")
    .config("spark.driver.extraJavaOptions", "-XX:TieredStopAtLevel=1").config("spark.sql.codegen.wholeStage", "false")
    .config("spark.sql.parquet.outputTimestampType", "TIMESTAMP_MICROS")
    .config("spark.sql.warehouse.dir", f"{root}/warehouse").getOrCreate())
spark.sparkContext.setLogLevel("OFF")


def read(name):
    return spark.read.csv(f"{root}/{name}", header=True).select([F.col(column).cast(type) for column, type in types.items()])


# Spark leaves ties to chance. Volley follows the files, whose rows have increasing lines.
latest = Window.partitionBy("region").orderBy(F.col("day").desc(), "line")
ranked = read("arrived").withColumn("n", F.row_number().over(latest))
kept = ranked.where("n = 1").drop("n")
staged = (kept.alias("s").join(read("current").alias("t"), "region", "left")
    .where("t.region is null or s.mag <> t.mag or not (s.status <=> t.status)"))
ranked.where("n > 1").write.parquet(f"{root}/spark/duplicates")
staged.select("s.*").write.parquet(f"{root}/spark/staged")
staged.selectExpr("t.region", "t.mag as old", "s.mag - t.mag as change").write.parquet(f"{root}/spark/changes")
