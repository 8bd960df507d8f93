"""Writes the files of foreign-values.test.ts. Run it in this directory, with pyarrow."""

from datetime import timedelta
from decimal import Decimal

import pyarrow as pa
import pyarrow.parquet as pq

ids = pa.array([1, 2], pa.int32())
tokens = pa.array([Decimal(10**20 + 1), Decimal(10**20 + 2)], pa.decimal256(50, 0))
pq.write_table(pa.table({"id": ids, "token": tokens}), "wide-decimals.parquet")
for unit in ["us", "ns"]:
    took = pa.array([timedelta(seconds=90)], pa.duration(unit))
    pq.write_table(pa.table({"id": ids[:1], "took": took}), f"durations-{unit}.parquet")
