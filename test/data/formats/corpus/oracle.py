"""Reads the files whose paths are on standard input with pyarrow, and prints one line of JSON for each.

A scalar is a string whose first letter tells its JavaScript type. A map is {"entries": [...]}, and a struct {"fields": [...]}.
"""

import json
import sys

import pyarrow as pa
import pyarrow.parquet as pq

ROWS_MAX = int(sys.argv[1])
BYTES_MAX = 256 << 20
TICKS_PER_SECOND = {"s": 1, "ms": 10**3, "us": 10**6, "ns": 10**9}
types = pa.types


def read(path):
    if path.endswith(".parquet") or "/parquet/" in path:
        file = pq.ParquetFile(path, page_checksum_verification=True, coerce_int96_timestamp_unit="ms")
        groups = [file.metadata.row_group(index) for index in range(file.metadata.num_row_groups)]
        if sum(group.total_byte_size for group in groups) > BYTES_MAX:
            raise ValueError("too large")
        # pyarrow returns the encoded parts of a VARIANT, and so has no opinion on its value.
        return file.read(use_threads=False), "(Variant" in str(file.schema)
    with open(path, "rb") as source:
        is_file = source.read(6) == b"ARROW1"
    return (pa.ipc.open_file if is_file else pa.ipc.open_stream)(path).read_all(), False


def encode(scalar, is_parquet):
    type = scalar.type
    if not scalar.is_valid:
        return None
    if is_parquet and getattr(type, "extension_name", "") == "arrow.uuid":
        return f"s{scalar.as_py()}"
    if isinstance(type, pa.BaseExtensionType) or types.is_dictionary(type):
        return encode(scalar.value, is_parquet)
    if types.is_map(type):
        keys, values = scalar.values.flatten()
        return {"entries": [[encode(key, is_parquet), encode(value, is_parquet)] for key, value in zip(keys, values)]}
    if types.is_struct(type):
        return {"fields": [[field.name, encode(scalar[at], is_parquet)] for at, field in enumerate(type)]}
    if isinstance(scalar, pa.ListScalar):
        return [encode(item, is_parquet) for item in scalar.values]
    if types.is_timestamp(type):
        return f"t{scalar.value * 1000 // TICKS_PER_SECOND[type.unit]}"
    if types.is_date(type):
        return f"t{scalar.value * (86_400_000 if types.is_date32(type) else 1)}"
    value = scalar.value if types.is_time(type) or types.is_duration(type) else scalar.as_py()
    if types.is_decimal(type):
        return f"s{value:f}"
    if isinstance(value, bool):
        return value
    if isinstance(value, bytes):
        return f"b{value.hex()}"
    if isinstance(value, str):
        return f"s{value}"
    if isinstance(value, int) and type.bit_width == 64:
        return f"i{value}"
    return f"n{json.dumps(float(value))}"


for line in sys.stdin:
    path = line.rstrip("\n")
    try:
        table, has_variant = read(path)
        for column in table.columns:
            # Arrow's own test data has decimals with too many digits, and dates with a time of day.
            column.validate(full=not types.is_decimal(column.type) and not types.is_date(column.type))
        is_parquet = path.endswith(".parquet") or "/parquet/" in path
        columns = [[encode(scalar, is_parquet) for scalar in column.slice(0, ROWS_MAX)] for column in table.columns]
        rows = [{"fields": list(zip(table.column_names, row))} for row in zip(*columns)]
        answer = {"count": table.num_rows if columns else 0, "rows": None if has_variant else rows}
    except Exception as error:
        answer = {"error": str(error)[:200]}
    print(json.dumps(answer), flush=True)
