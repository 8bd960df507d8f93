"""The PySpark job that port-pyspark-job.ts ports. Its argument is the path of movies.json in the package vega-datasets."""
import json, sys

from pyspark.sql import SparkSession, Window, functions as F

spark = SparkSession.builder.getOrCreate()
raw = spark.read.json(sys.argv[1], multiLine=True)

movies = (raw
    .select(
        F.trim(F.regexp_replace("Title", r"^(.*), (The|A)$", "$2 $1")).alias("title"),
        F.try_to_date("Release Date", "MMM dd yyyy").alias("released"),
        F.split(F.lower("Major Genre"), r"\s*/\s*").alias("genres"),
        F.try_divide("Worldwide Gross", "Production Budget").alias("ratio"),
        F.col("IMDB Rating").alias("rating"))
    .where(F.col("title").isNotNull() & F.year("released").between(1970, 2010))
    .withColumn("decade", (F.year("released") / 10).cast("int") * 10)
    .withColumn("sequel", F.col("title").rlike(r" (\d|II|III|IV)(:|$)"))
    .withColumn("genre", F.explode_outer("genres")))

by_rating = Window.partitionBy("genre", "decade").orderBy(F.col("rating").desc(), "title")
summary = (movies
    .withColumn("place", F.row_number().over(by_rating))
    .groupBy("genre", "decade")
    .agg(
        F.count("*").alias("movies"),
        F.sum(F.col("sequel").cast("int")).alias("sequels"),
        F.round(F.median("ratio"), 3).alias("ratio"),
        F.date_format(F.min("released"), "EEE d MMM yyyy").alias("first"),
        F.datediff(F.max("released"), F.min("released")).alias("days"),
        F.concat_ws("; ", F.sort_array(F.collect_set(F.when(F.col("place") <= 2, F.col("title"))))).alias("best"))
    .where("movies >= 5")
    .orderBy("genre", "decade"))

print(json.dumps([row.asDict() for row in summary.collect()]))
