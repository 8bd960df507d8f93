"""Writes and evolves tables in a REST catalog, and saves the rows that pyiceberg reads from each snapshot."""

import datetime as dt, decimal, json, os, sys, uuid
import pyarrow as pa
from pyiceberg.catalog.rest import RestCatalog
from pyiceberg.table.locations import LocationProvider
from pyiceberg.transforms import BucketTransform, DayTransform, HourTransform, IdentityTransform, MonthTransform, TruncateTransform, YearTransform
from pyiceberg.types import DecimalType, DoubleType, LongType, StringType
from iceberg_rows import rows_of

uri, which = sys.argv[1:]
catalog = RestCatalog("test", uri=uri, prefix="warehouse", **{"s3.endpoint": os.environ["AWS_ENDPOINT_URL"], "s3.region": "us-east-1"})
catalog.create_namespace("shop")
orders = pa.table({"id": [1, 2, 3], "total": [10.0, 20.0, 30.0]})
catalog.create_table("shop.orders", orders.schema).append(orders)
if which == "guide":
    sys.exit()

SCHEMA = pa.schema([
    ("id", pa.int32()), ("name", pa.string()), ("at", pa.timestamp("us", "UTC")), ("day", pa.date32()),
    ("ratio", pa.float32()), ("price", pa.decimal128(9, 2)), ("big", pa.int64()), ("ok", pa.bool_()),
    ("bytes", pa.binary()), ("time", pa.time64("us")), ("local", pa.timestamp("us")), ("key", pa.uuid()),
    ("address", pa.struct([("city", pa.string()), ("zip", pa.int32())])),
    ("items", pa.list_(pa.struct([("sku", pa.int32())]))), ("tags", pa.map_(pa.int32(), pa.string())),
])


def append(table, ids, change=lambda row: row):
    rows = [change({
        "id": n, "name": ["a/b c", "", None, "é=%41"][n % 4],
        "at": dt.datetime(1969, 12, 31, 12, tzinfo=dt.timezone.utc) + dt.timedelta(hours=6 * n),
        "day": dt.date(2026, 1, 1) + dt.timedelta(days=10 * n), "ratio": [0.1, float("nan"), None][n % 3],
        "price": decimal.Decimal(n * 100 - 501) / 100, "big": 2**53 + n, "ok": n % 2 == 0, "bytes": bytes([255, n % 2]),
        "time": dt.time(1, 2, 3, n), "local": dt.datetime(2026, 1, 1, n % 24), "key": uuid.UUID(int=n << 120).bytes,
        "address": None if n % 5 == 0 else {"city": f"c{n}", "zip": n}, "items": [{"sku": n}] * (n % 3), "tags": [(n, "t")],
    }) for n in ids]
    table.append(pa.Table.from_pylist(rows, table.schema().as_arrow()))


class FlatLocations(LocationProvider):
    """A table bucket of SeaweedFS refuses the directories of some partition values."""

    def new_data_location(self, data_file_name, partition_key=None):
        return f"{self.data_path}/{data_file_name}"


def create(name, version, *partitions, codec="gzip"):
    table = catalog.create_table(f"shop.{name}", SCHEMA, properties={
        "format-version": version,
        "write.metadata.metrics.default": "none" if name in ["hidden", "periods"] else "truncate(2)",
        "write.avro.compression-codec": codec,
        "write.py-location-provider.impl": "__main__.FlatLocations",
    })
    with table.update_spec() as spec:
        for column, transform in partitions:
            spec.add_field(column, transform)
    return table


evolved = create("evolved", "2", ("name", IdentityTransform()))
append(evolved, range(8))
with evolved.update_schema() as schema:
    schema.rename_column("big", "large").rename_column("address.city", "town").delete_column("ok")
    schema.update_column("id", LongType()).update_column("ratio", DoubleType()).update_column("price", DecimalType(20, 2))
    schema.add_column(("address", "street"), StringType()).move_first("day")
with evolved.update_schema() as schema:
    schema.add_column("ok", StringType())
with evolved.update_spec() as spec:
    spec.remove_field("name").add_field("day", MonthTransform())
append(evolved, range(8, 14), lambda row: {**row, "large": row["big"], "ok": "yes", "address": {"town": "t", "street": "s"}})
evolved.delete(f"large = {2**53 + 3} or large = {2**53 + 9}")

append(create("identity", "1", *((name, IdentityTransform()) for name in ["at", "day", "price", "big", "ok", "bytes", "time", "local"])), range(3))
append(create("hidden", "2", ("id", BucketTransform(4)), ("at", DayTransform()), ("name", TruncateTransform(1))), range(12))
periods = [("at", YearTransform()), ("day", MonthTransform()), ("local", HourTransform()), ("big", TruncateTransform(4))]
append(create("periods", "2", *periods, codec="zstd"), range(6))
for codec in ["snappy", "null"]:
    append(create(f"codec_{codec}", "2", codec=codec), range(2))
create("empty", "2")

expected = []
for name in ["evolved", "identity", "hidden", "periods", "codec_snappy", "codec_null", "empty"]:
    table = catalog.load_table(f"shop.{name}")
    for id in [None, *(snapshot.snapshot_id for snapshot in table.snapshots())]:
        expected.append({"name": f"shop.{name}", "path": table.metadata_location, "rows": rows_of(table.scan(snapshot_id=id)), **({"snapshotId": str(id)} if id else {})})
with open("expected.json", "w") as file:
    json.dump(expected, file)
