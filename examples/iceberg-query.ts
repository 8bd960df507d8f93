/**
 * Runs a query on an Iceberg table, which it calls `t`.
 *
 * Usage: `npm start -- iceberg-query [table] [query] [catalog URL]`. With a catalog, the table is a name such as
 * `shop.orders`, and CATALOG_TOKEN may hold a token. Otherwise it is the path of a metadata file. Without arguments, the
 * example builds a table of airports first. In Spark, a table is read with `spark.table("catalog.shop.orders")`.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { writeAirportsTable } from "./data/iceberg.ts";

const vc = await VolleyContext.create({ appName: "Iceberg query" });
const temporary = mkdtempSync(join(tmpdir(), "iceberg-"));
const [
  table = await writeAirportsTable(vc, temporary),
  query = process.argv.length > 2
    ? "from t"
    : "select state, count(*) as airports from t group by 1 order by 2 desc, 1",
  uri,
] = process.argv.slice(2);
const catalog = uri === undefined ? undefined : { uri, token: process.env["CATALOG_TOKEN"] };

const session = await SqlSession.create(vc);
session.read.iceberg(table, { catalog }).createOrReplaceTempView("t");
await session.sql(query).show(5);
await vc.stop();
rmSync(temporary, { recursive: true });
