"""Answers the queries in the JSON file argv[1] with deltalake or, given Delta's jars as argv[2], with Spark.

A query has a table, and optionally a version, a filter and statements that Spark runs first. The answers go to argv[1].out.
"""

import decimal, json, os, sys
from table_rows import plain

if len(sys.argv) > 2:
    from spark_session import start_spark

    spark = start_spark(sys.argv[2])

    def answer(query, select):
        name = f"delta.`{query['table']}`"
        for statement in query.get("statements", []):
            spark.sql(statement.replace("{t}", name))
        return spark.sql(select.replace("{t}", name)).toArrow()

else:
    import pyarrow
    from deltalake import DeltaTable, QueryBuilder

    def answer(query, select):
        table = DeltaTable(query["table"], version=query.get("version"))
        if "filters" in query:
            exact = lambda value: decimal.Decimal(value["decimal"]) if isinstance(value, dict) else value
            filters = [(column, operator, exact(value)) for column, operator, value in query["filters"]]
            return pyarrow.Table.from_pandas(table.to_pandas(columns=["id"], filters=filters), preserve_index=False)
        return pyarrow.table(QueryBuilder().register("t", table).execute(select.replace("{t}", "t")).read_all())


answers = []
for query in json.load(open(sys.argv[1])):
    select = f"select id from {{t}} where {query['where']}" if "where" in query else "select * from {t}"
    answers.append(plain(answer(query, select).to_pylist()))
with open(sys.argv[1] + ".out", "w") as file:
    json.dump(answers, file)
if len(sys.argv) > 2:
    spark.stop()
# The threads of deltalake sometimes abort the interpreter while it shuts down.
os._exit(0)
