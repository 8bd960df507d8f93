"""Converts the rows of pyiceberg to JSON. As a program, it prints the rows of each metadata file that a line of its input names."""

import datetime, decimal, json, sys, uuid


def plain(value):
    if isinstance(value, dict):
        return {name: plain(field) for name, field in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if isinstance(value, datetime.datetime):
        utc = value.astimezone(datetime.timezone.utc).replace(tzinfo=None) if value.tzinfo else value
        return utc.isoformat(timespec="milliseconds") + "Z"
    if isinstance(value, datetime.date):
        return value.isoformat() + "T00:00:00.000Z"
    if isinstance(value, datetime.time):
        return value.isoformat()
    if isinstance(value, bytes):
        return value.hex()
    if isinstance(value, float):
        return {"$float": json.dumps(value)}
    if isinstance(value, decimal.Decimal):
        return format(value, "f")
    return str(value) if type(value) in (int, uuid.UUID) else value


def rows_of(scan):
    return plain(scan.to_arrow().to_pylist())


if __name__ == "__main__":
    from pyiceberg.table import StaticTable

    for line in sys.stdin:
        try:
            answer = {"rows": rows_of(StaticTable.from_metadata(line.strip()).scan())}
        except Exception as error:
            answer = {"error": repr(error)}
        print(json.dumps(answer), flush=True)
