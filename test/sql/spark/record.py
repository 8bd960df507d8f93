"""Reads the questions of record.ts from standard input, and writes Spark's answers to the file that the argument names."""
import datetime, decimal, glob, json, math, os, shutil, sys, tempfile

from pyspark.sql import DataFrame, Row, SparkSession, Window, functions as F
from pyspark.sql.types import ArrayType, DecimalType, IntegerType, LongType, StringType, StructField, StructType

questions = json.load(sys.stdin)
# Python removes the directory when this program exits.
directory = tempfile.TemporaryDirectory()
root = directory.name
for name, text in {**questions["files"], "t.json": "\n".join(map(json.dumps, questions["rows"]))}.items():
    os.makedirs(os.path.dirname(f"{root}/{name}"), exist_ok=True)
    with open(f"{root}/{name}", "w") as file:
        file.write(text)

spark = (SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false")
    .config("spark.sql.shuffle.partitions", "1").config("spark.sql.adaptive.enabled", "false")
    .config("spark.driver.extraJavaOptions", "-XX:TieredStopAtLevel=1")
    .config("spark.sql.codegen.wholeStage", "false").config("spark.sql.warehouse.dir", f"{root}/warehouse").getOrCreate())
spark.sparkContext.setLogLevel("OFF")


def plain(value):
    if isinstance(value, DataFrame):
        return plain(value.collect())
    if isinstance(value, Row):
        return plain(value.asDict())
    if isinstance(value, dict):
        return {key: plain(item) for key, item in value.items()}
    if isinstance(value, list):
        return [plain(item) for item in value]
    if isinstance(value, datetime.datetime):
        return value.isoformat(timespec="milliseconds") + "Z"
    if isinstance(value, datetime.date):
        return value.isoformat() + "T00:00:00.000Z"
    if isinstance(value, (float, decimal.Decimal)):
        return float(f"{value:.12g}") if math.isfinite(value) else json.dumps(value)
    return value


def attempt(compute):
    try:
        return plain(compute())
    except Exception as error:
        print(str(error)[:200], file=sys.stderr)
        return "error"


def columns(texts, rest):
    """Returns the values of each expression. One query computes many of them, unless one fails."""
    rows = attempt(lambda: spark.sql(f"select {', '.join(f'{text} c{index}' for index, text in enumerate(texts))} {rest}"))
    if rows != "error":
        return {text: [row[f"c{index}"] for row in rows] for index, text in enumerate(texts)}
    if len(texts) == 1:
        return {texts[0]: "error"}
    return {**columns(texts[:len(texts) // 2], rest), **columns(texts[len(texts) // 2:], rest)}


answers = {}
spark.read.json(f"{root}/t.json", schema=questions["schema"]).cache().createOrReplaceTempView("t")
for zone in questions["zones"]:
    spark.conf.set("spark.sql.session.timeZone", zone)
    found = {text: attempt(lambda: spark.sql(text)) for text in questions["queries"]}
    for start in range(0, len(questions["scalars"]), 40):
        found.update(columns(questions["scalars"][start:start + 40], "from t order by id"))
    if questions["aggregates"]:
        found.update(columns(questions["aggregates"], "from t group by k order by k"))
    # An answer is stored for a later zone only if it differs.
    answers.update({text if text not in answers else f"{zone}: {text}": value
        for text, value in found.items() if text not in answers or answers[text] != value})

if "instantsFile" in questions:
    nested = "named_struct('wall', cast(t as timestamp_ntz), 'times', array(t), 'byKey', map('k', t))"
    spark.sql(f"select id, t, {nested} nested from t order by id").coalesce(1).write.parquet(f"{root}/instants")
    shutil.copy(glob.glob(f"{root}/instants/*.parquet")[0], questions["instantsFile"])

df, other, names = (spark.read.json(f"{root}/{name}.json") for name in ["df", "other", "names"])
df.createOrReplaceTempView("df")
path = f"{root}/data.csv"
for code in questions["programs"]:
    answers[code] = attempt(lambda: eval(code))

lines = [f"{json.dumps(key, ensure_ascii=False)}: {json.dumps(value, ensure_ascii=False)}" for key, value in answers.items()]
with open(sys.argv[1], "w") as file:
    file.write("{\n" + ",\n".join(lines) + "\n}\n")
