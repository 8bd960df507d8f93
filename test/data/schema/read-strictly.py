"""Reads the part files of a directory with Python's strict CSV or JSON parser, and prints the id of each row."""

import csv
import gzip
import json
import pathlib
import sys

directory, kind, options = sys.argv[1], sys.argv[2], json.loads(sys.argv[3])


def reject(word):
    raise ValueError(f"{word} is not JSON")


ids = []
for path in pathlib.Path(directory).rglob("part-*"):
    with (gzip.open if path.suffix == ".gz" else open)(path, "rt", encoding="utf-8", newline="") as file:
        if kind == "json":
            ids += [json.loads(line, parse_constant=reject)["id"] for line in file]
            continue
        rows = list(csv.reader(file, delimiter=options.get("sep", ","), strict=True))
        assert all(len(row) == options["width"] for row in rows), rows
        ids += [row[0] for row in rows[1 if options.get("header", True) else 0 :]]
print(json.dumps(sorted(map(float, ids))))
