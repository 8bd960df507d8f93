"""Saves the rows that a writer reads from its own Delta table, in the form that `plainValue` of kit.ts gives to values."""

import datetime, decimal, json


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
    if isinstance(value, bytes):
        return value.hex()
    if isinstance(value, decimal.Decimal) or (isinstance(value, int) and abs(value) >= 2**53):
        return str(value)
    return value


def save_rows(path, version, table):
    with open(f"{path}.{version}.json", "w") as file:
        json.dump(plain(table.to_pylist()), file)
