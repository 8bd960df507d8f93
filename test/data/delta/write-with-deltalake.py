"""Writes Delta tables with the deltalake package into the directory argv[1], and beside each the rows of its versions."""

import datetime as dt, decimal, os, sys
import pyarrow as pa
from deltalake import DeltaTable, QueryBuilder, write_deltalake
from table_rows import save_rows


def record(path):
    for version in range(DeltaTable(path).version() + 1):
        rows = QueryBuilder().register("t", DeltaTable(path, version=version)).execute("select * from t")
        save_rows(path, version, pa.table(rows.read_all()))


def rows(ids, **more):
    return pa.table({
        "id": pa.array(ids, pa.int64()),
        "city": [["Lyon", "São Paulo/SP 100%", None][i % 3] for i in ids],
        "day": [dt.date(2024, 1, 1 + i % 2) for i in ids],
        "at": [dt.datetime(2024, 1, 1, i % 2, 0, 0, 5000, dt.timezone.utc) for i in ids],
        "local": [dt.datetime(2024, 3, 10, 2, i) for i in ids],
        "price": pa.array([decimal.Decimal(i) / 4 for i in ids], pa.decimal128(9, 2)),
        "tags": pa.array([[("k", i)] for i in ids], pa.map_(pa.string(), pa.int32())),
        **more,
    })


path = os.path.join(sys.argv[1], "orders")
write_deltalake(path, rows(range(12)), partition_by=["city", "day", "at"])
DeltaTable(path).delete("id in (1, 2)")
DeltaTable(path).create_checkpoint()
write_deltalake(path, rows([20, 21], added=[[1.5], None]), mode="append", schema_mode="merge")
DeltaTable(path).update({"price": "price + 1"}, predicate="id = 3")
DeltaTable(path).optimize.compact()
DeltaTable(path).create_checkpoint()
write_deltalake(path, pa.table({"id": ["x"]}), mode="overwrite", schema_mode="overwrite", partition_by=[])
record(path)

path = os.path.join(sys.argv[1], "with-features")
write_deltalake(path, rows(range(4)), configuration={"delta.enableDeletionVectors": "true"})
DeltaTable(path).delete("id = 0")
record(path)

path = os.path.join(sys.argv[1], "many-files")
write_deltalake(path, pa.table({"part": range(300), "id": range(300)}), partition_by=["part"])
DeltaTable(path).create_checkpoint()
