"""The Spark side of bench/ml/learners.ts. It fits the stage that each line of standard input names, and replies with a line."""

import json
import sys

from pyspark.ml.classification import LogisticRegression, RandomForestClassifier
from pyspark.ml.clustering import KMeans
from pyspark.ml.feature import VectorAssembler
from pyspark.ml.recommendation import ALS
from pyspark.sql import SparkSession

STAGES = {
    "logisticRegression": LogisticRegression,
    "kMeans": KMeans,
    "randomForestClassifier": RandomForestClassifier,
    "als": lambda **params: ALS(numUserBlocks=2, numItemBlocks=2, **params),
}

rows, features, partitions = map(int, sys.argv[1:])
spark = (
    SparkSession.builder.master("local[2]")
    .config("spark.driver.memory", "2g")
    .config("spark.driver.extraJavaOptions", "-Xss16m -XX:+UseParallelGC")
    .config("spark.ui.enabled", "false")
    .config("spark.ui.showConsoleProgress", "false")
    .config("spark.sql.shuffle.partitions", partitions)
    .getOrCreate()
)
spark.sparkContext.setLogLevel("ERROR")


def uniform(column):
    return f"(abs(sin(id * 12.9898D + {column} * 78.233D) * 43758.5453D) % 1)"


indices = spark.range(0, rows, 1, partitions)
names = [f"x{j}" for j in range(features)]
columns = indices.selectExpr("id", *[f"{uniform(j)} + {uniform(j + 1)} - 1 AS {name}" for j, name in enumerate(names)])
assembled = VectorAssembler(inputCols=names, outputCol="features").transform(columns)
points = assembled.selectExpr("features", f"double(x0 - x1 + x5 + {uniform(50)} > 0.5) AS label").cache()
pairs = indices.selectExpr("id", f"int({uniform(0)} * {rows} / 50) AS user", f"int({uniform(1)} * {rows} / 250) AS item")
ratings = pairs.selectExpr("user", "item", f"(user % 5) * (item % 3) / 2 + {uniform(2)} AS rating").cache()

for line in sys.stdin:
    name, params = json.loads(line)
    STAGES[name](**params).fit(ratings if name == "als" else points)
    print("fitted", flush=True)
spark.stop()
