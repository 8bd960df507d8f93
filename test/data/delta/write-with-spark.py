"""Writes Delta tables with Spark into the directory argv[1], and beside each the rows that Spark reads from its versions."""

import glob, os, sys
from spark_session import start_spark
from table_rows import save_rows

root, jars = sys.argv[1], sys.argv[2]
spark = start_spark(jars)


def table(name, *statements, versions=(), digest=None):
    """Runs the statements with {t} as the table. `digest` aggregates a table whose rows are too many to record."""
    path = os.path.join(root, name)
    for statement in statements:
        spark.sql(statement.replace("{t}", f"delta.`{path}`"))
    latest = spark.sql(f"describe history delta.`{path}` limit 1").first().version
    for version in [*versions, latest]:
        rows = spark.read.format("delta").option("versionAsOf", version).load(path)
        save_rows(path, version, (rows.selectExpr(*digest) if digest else rows).toArrow())
    return path


SCALARS = """s string, y byte, h short, i int, l long, f float, d double, b boolean, m decimal(12, 3), day date,
    at timestamp, local timestamp_ntz, bytes binary"""
VALUES = """(1, 'a b/c=%é*,[x]:+#?', -1, 2, 3, 9007199254740993, 1.1, 1e-7, true, -12.5, date'1969-12-31',
        timestamp'2024-02-29 23:59:59.123', timestamp_ntz'2024-03-10 02:30:00', x'4142'),
    (2, null, null, null, null, null, null, null, null, null, null, null, null, null),
    (3, 'null', 0, 0, 0, 0, 0, 1e21, false, 0, date'2024-01-01', timestamp'1900-01-01 00:00:00',
        timestamp_ntz'2024-01-01 00:00:00.5', x'43')"""

table("types", f"create table {{t}} (id int, {SCALARS}) using delta", f"insert into {{t}} values {VALUES}", versions=[0])
table(
    "partitions",
    f"""create table {{t}} (id int, {SCALARS}) using delta partitioned by (s, y, h, i, l, f, d, b, m, day, at, local, bytes)
        tblproperties ('delta.checkpointInterval' = 1, 'delta.randomizeFilePrefixes' = true)""",
    f"insert into {{t}} values {VALUES}",
)

for mode in ["name", "id"]:
    table(
        f"mapping-by-{mode}",
        f"""create table {{t}} (id int, a string, b string, part string, s struct<x: int, y: string>,
                items array<struct<p: int, q: int>>, tags map<string, struct<u: int>>) using delta partitioned by (part)
            tblproperties ('delta.columnMapping.mode' = '{mode}')""",
        """insert into {t} values (1, 'a1', 'b1', 'x', (1, 'one'), array((1, 2), null), map('k', struct(5))),
            (2, 'a2', 'b2', 'y', null, null, null)""",
        "alter table {t} rename column a to `first name`",
        "alter table {t} rename column b to a",
        "alter table {t} rename column part to region",
        "alter table {t} rename column s.x to z",
        "alter table {t} rename column items.element.p to r",
        "alter table {t} add columns (tags.value.w string, s.x long first)",
        "alter table {t} drop columns (`first name`, s.y, tags.value.u)",
        "alter table {t} add columns (`first name` string)",
        "insert into {t} values (3, 'a3', 'x', (30, 3), array((3, 4)), map('k', struct('w')), 'new')",
        versions=[1, 3],
    )

table(
    "deletion-vectors",
    """create table {t} (id long, note string) using delta
        tblproperties ('delta.enableDeletionVectors' = true, 'delta.checkpointInterval' = 4)""",
    "insert into {t} select id, null from range(0, 150000, 1, 1)",
    # These make the three kinds of containers of a Roaring bitmap: an array, a bit set, and runs.
    "delete from {t} where id in (0, 7, 29999, 30000, 65535)",
    "delete from {t} where id between 65536 and 131071 and id % 3 = 0",
    "delete from {t} where id between 140000 and 149999",
    "update {t} set note = 'changed' where id in (8, 100000)",
    "restore table {t} to version as of 3",
    versions=[2, 3, 4, 5],
    digest=["count(*) as count", "sum(id * id) as squares", "count(note) as notes"],
)

spark.conf.set("spark.databricks.delta.checkpoint.partSize", 2)
path = table(
    "history",
    """create table {t} (id int, day int, s struct<x: int>) using delta partitioned by (day) tblproperties
        ('delta.checkpointInterval' = 4, 'delta.enableChangeDataFeed' = true, 'delta.enableRowTracking' = true,
         'delta.enableDeletionVectors' = true)""",
    "insert into {t} select id, id % 3, struct(id) from range(9)",
    "alter table {t} add columns (added double, s.y string)",
    "insert into {t} values (9, 0, (9, 'nine'), 0.5)",
    """merge into {t} t using (select id from range(7, 12)) u on t.id = u.id
        when matched then update set added = 1 when not matched then insert (id, day) values (u.id, 5)""",
    "delete from {t} where id in (1, 2)",
    "optimize {t} where day = 0",
    versions=[4],
)
# Log retention removes the commits before a checkpoint.
for name in glob.glob(f"{path}/_delta_log/{'0' * 19}[0-3].*"):
    os.remove(name)

for name, feature in [("v2-checkpoint", "'delta.checkpointPolicy' = 'v2'"), ("type-widening", "'delta.enableTypeWidening' = true")]:
    path = os.path.join(root, name)
    spark.sql(f"create table delta.`{path}` (id int) using delta tblproperties ({feature}, 'delta.checkpointInterval' = 1)")
    spark.sql(f"insert into delta.`{path}` values (1)")
