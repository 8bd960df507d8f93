"""Appends the ids 1000, 1001 and so on to the table argv[1], one commit each, until its standard input closes.

It also compacts the table now and then. Each id is printed when it is committed.
"""

import os, select, sys
import pyarrow
from deltalake import DeltaTable, write_deltalake
from deltalake.exceptions import CommitFailedError

id = 1000
while not select.select([sys.stdin], [], [], 0.05)[0]:
    try:
        write_deltalake(sys.argv[1], pyarrow.table({"id": pyarrow.array([id], pyarrow.int32()), "n": [0.0]}), mode="append")
        print(id, flush=True)
        id += 1
        if id % 7 == 0:
            DeltaTable(sys.argv[1]).optimize.compact()
    except CommitFailedError:
        pass
os._exit(0)
