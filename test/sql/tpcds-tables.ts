/** The tables and the 99 queries of TPC-DS, from DuckDB 1.0's Python package, which has them built in. Needs micromamba. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { installOnce } from "../kit/install.ts";

/** Today's DuckDB downloads the generator as an extension. Version 1.0 has no build for a Python after 3.12. */
const INSTALL = `micromamba create -y -q -p "$DIR" --override-channels -c conda-forge python=3.12 pip
  "$DIR/bin/python" -m pip install -q duckdb==1.0.0`;

const GENERATE = `
import duckdb, json, sys
directory, scale, group_rows = sys.argv[1:]
db = duckdb.connect()
db.execute("SET enable_progress_bar = false")
db.execute(f"CALL dsdgen(sf = {float(scale)})")
for (table,) in db.execute("SHOW TABLES").fetchall():
    db.execute(f"COPY {table} TO '{directory}/{table}.parquet' (ROW_GROUP_SIZE {int(group_rows)})")
print(json.dumps([query for (query,) in db.execute("SELECT query FROM tpcds_queries() ORDER BY query_nr").fetchall()]))
`;

/** Writes `<table>.parquet` for each table, and returns the queries. */
export function generateTpcds(directory: string, scale: number, rowsPerGroup: number): string[] {
  const python = join(installOnce("tpcds", INSTALL), "bin/python");
  const options = [directory, String(scale), String(rowsPerGroup)];
  const queries: string[] = JSON.parse(execFileSync(python, ["-c", GENERATE, ...options], { encoding: "utf8" }));
  // Query 90 has an alias that has since become a reserved word.
  return queries.map((sql) => sql.replace(/;\s*$/, "").replace(/\) AT,/, ') "at",'));
}
