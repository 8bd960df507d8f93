"""Runs the steps in the JSON file argv[1] with Spark, whose warehouse is `spark-warehouse` in the working directory.

See `SparkStep` in oracles.ts. The error of each step, or null, goes to argv[1].out.
"""

import json, os, shutil, sys
from spark_session import start_spark

spark = start_spark(sys.argv[2])
# Compiling each query takes longer than interpreting it on a few rows.
spark.conf.set("spark.sql.codegen.wholeStage", False)
errors = []
for step in json.load(open(sys.argv[1])):
    if "jvmTimeZone" in step:
        zones = spark._jvm.java.util.TimeZone
        zones.setDefault(zones.getTimeZone(step["jvmTimeZone"]))
    try:
        rows = spark.sql(step["text"])
        if "saveAs" in step:
            rows.write.saveAsTable(step["saveAs"], format="delta", mode="overwrite", partitionBy=step["partitionBy"])
        if "answerTo" in step:
            with open(step["answerTo"], "w") as file:
                json.dump({"columns": rows.columns, "rows": [row.asDict() for row in rows.collect()]}, file, default=str)
        if "isDeltaTable" in step:
            is_table = spark._jvm.io.delta.tables.DeltaTable.isDeltaTable
            with open("is-delta-table.json", "w") as file:
                json.dump([is_table(spark._jsparkSession, os.path.abspath(path)) for path in step["isDeltaTable"]], file)
        errors.append(None)
    except Exception as error:
        errors.append(str(error)[:300])
    if "copyTo" in step:
        shutil.copytree("spark-warehouse", step["copyTo"], copy_function=os.link)
with open(sys.argv[1] + ".out", "w") as file:
    json.dump(errors, file)
spark.stop()
