"""Reads the questions of record-samples.ts from standard input, and writes Spark's answers to the file that the argument names."""
import datetime, decimal, json, logging, math, sys, tempfile

from pyspark.sql import DataFrame, Row, SparkSession

questions = json.load(sys.stdin)
directory = tempfile.TemporaryDirectory()
with open(f"{directory.name}/rows.json", "w") as file:
    file.write("\n".join(map(json.dumps, questions["rows"])))
spark = (SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false")
    .config("spark.sql.shuffle.partitions", "1").config("spark.sql.adaptive.enabled", "false")
    .config("spark.driver.extraJavaOptions", "-XX:TieredStopAtLevel=1").config("spark.sql.session.timeZone", questions["zone"])
    .config("spark.sql.codegen.wholeStage", "false").config("spark.sql.codegen.factoryMode", "NO_CODEGEN")
    .config("spark.sql.warehouse.dir", f"{directory.name}/warehouse").getOrCreate())
spark.sparkContext.setLogLevel("OFF")
logging.disable()
# Spark computes expressions over local rows without a job.
read = spark.read.json(f"{directory.name}/rows.json", schema=questions["schema"], mode="FAILFAST")._jdf
DataFrame(spark._jsparkSession.createDataFrame(read.collectAsList(), read.schema()), spark).createOrReplaceTempView("t")


def plain(value):
    if isinstance(value, Row):
        return plain(value.asDict())
    if isinstance(value, dict):
        return {key: plain(item) for key, item in value.items()}
    if isinstance(value, list):
        return [plain(item) for item in value]
    if isinstance(value, (bytes, bytearray)):
        return value.hex()
    if isinstance(value, datetime.datetime):
        return value.isoformat(timespec="milliseconds") + "Z"
    if isinstance(value, datetime.date):
        return value.isoformat() + "T00:00:00.000Z"
    if isinstance(value, (float, decimal.Decimal)):
        return float(value) if math.isfinite(value) else json.dumps(value)
    return str(value) if isinstance(value, int) and abs(value) >= 2**53 else value


def answer(text, shape, keys):
    """Returns the result for each key, or "error". After a failure, it asks for each half of the keys."""
    key = "k" if shape == "aggregate" else "id"
    try:
        frame = spark.sql(f"select {key}, {text} from t where {key} in ({', '.join(map(str, keys))}){' group by k' * (key == 'k')}")
    except Exception:
        return ["error"] * len(keys)
    try:
        rows = [plain(list(row)) for row in frame.collect()]
    except Exception:
        if len(keys) == 1 or shape == "window":
            return ["error"] * len(keys)
        return answer(text, shape, keys[:len(keys) // 2]) + answer(text, shape, keys[len(keys) // 2:])
    found = [[row[1:] for row in rows if row[0] == each] for each in keys]
    return found if shape == "generator" else [values[0][0] for values in found]


ids, groups = (sorted({row[name] for row in questions["rows"]}) for name in ["id", "k"])
answers = {text: questions["known"].get(text) or answer(text, shape, groups if shape == "aggregate" else ids)
    for text, shape in questions["shapes"].items()}
lines = [f"{json.dumps(key, ensure_ascii=False)}: {json.dumps(value, ensure_ascii=False)}" for key, value in answers.items()]
with open(sys.argv[1], "w") as file:
    file.write("{\n" + ",\n".join(lines) + "\n}\n")
