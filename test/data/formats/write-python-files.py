"""Writes the same rows with pyarrow and Polars, in several encodings, and as JSON. See python.long.test.ts."""

import datetime
import decimal
import json
import sys

import polars
import pyarrow as pa
import pyarrow.feather as feather
import pyarrow.parquet as parquet

directory = sys.argv[1]
ids = range(3000)
table = pa.table(
    {
        "id": pa.array(ids, pa.int32()),
        "text": [None if i % 7 == 0 else "é" + str(i % 50) * (i % 9) for i in ids],
        "list": [None if i % 5 == 0 else [None if j == 2 else i + j for j in range(i % 30)] for i in ids],
        "struct": [None if i % 3 == 0 else {"a": i, "b": [{"c": str(i)}] * (i % 3)} for i in ids],
        "time": [datetime.datetime(1960, 1, 1) + datetime.timedelta(seconds=i * 1000003) for i in ids],
        "price": pa.array([decimal.Decimal(i - 99) / 100 for i in ids], pa.decimal128(12, 2)),
        "flag": [i % 3 == 0 if i % 11 else None for i in ids],
        "nothing": pa.nulls(len(ids)),
        "label": pa.array([str(i % 5) for i in ids]).dictionary_encode(),
    }
)

small_pages = {"data_page_size": 500, "write_batch_size": 50}
parquet.write_table(table, f"{directory}/checksums.parquet", write_page_checksum=True, **small_pages)
parquet.write_table(table, f"{directory}/v2.parquet", data_page_version="2.0", use_dictionary=False, **small_pages)
parquet.write_table(table, f"{directory}/int96.parquet.gzip", use_deprecated_int96_timestamps=True, compression="gzip")
feather.write_feather(table, f"{directory}/lz4.arrow", compression="lz4")
feather.write_feather(table, f"{directory}/zstd.arrow", compression="zstd", chunksize=700)
with pa.ipc.new_stream(f"{directory}/stream.arrow", table.schema) as writer:
    writer.write_table(table, max_chunksize=300)
polars.from_arrow(table).write_parquet(f"{directory}/polars.parquet")
polars.from_arrow(table).write_ipc(f"{directory}/polars.arrow", compression="lz4")


def to_text(value):
    return value.isoformat(timespec="milliseconds") + "Z" if isinstance(value, datetime.datetime) else str(value)


with open(f"{directory}/expected.json", "w") as file:
    json.dump(table.to_pylist(), file, default=to_text)
