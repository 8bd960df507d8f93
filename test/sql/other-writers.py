"""Writes the rows on the standard input as Parquet. The arguments are pyarrow, polars or spark, and a directory."""

import json
import sys
from pathlib import Path

writer, directory = sys.argv[1], Path(sys.argv[2])
number = lambda text: None if text is None else float(text)
rows = [
    {"id": id, "k": k, "v": number(v), "s": s, "f": number(f), "r": {"x": number(x)}} for id, k, v, s, f, x in json.load(sys.stdin)
]
FILES, ROWS_PER_GROUP = 3, 8

if writer == "spark":
    from pyspark.sql import SparkSession

    spark = SparkSession.builder.master("local[1]").config("spark.ui.enabled", False).getOrCreate()
    frame = spark.createDataFrame(rows, "id int, k int, v double, s string, f float, r struct<x: double>")
    frame.coalesce(1).write.option("maxRecordsPerFile", 2 * ROWS_PER_GROUP).parquet(str(directory))
    spark.stop()
else:
    import polars as pl
    import pyarrow as pa
    import pyarrow.parquet as pq

    types = {"id": pa.int32(), "k": pa.int32(), "v": pa.float64(), "s": pa.string(), "f": pa.float32(), "r": pa.struct({"x": pa.float64()})}
    table = pa.Table.from_pylist(rows, pa.schema(types))
    directory.mkdir()
    for index in range(FILES):
        part, path = table.slice(index * len(rows) // FILES, len(rows) // FILES), directory / f"{index}.parquet"
        if writer == "pyarrow":
            pq.write_table(part, path, row_group_size=ROWS_PER_GROUP)
        else:
            pl.from_arrow(part).write_parquet(path, row_group_size=ROWS_PER_GROUP)
