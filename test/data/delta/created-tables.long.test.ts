// Needs Java.
/** Spark opens and then changes a table for each combination of what Volley can put into a new one. */

import { basename, join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../formats/kit.ts";
import { actionsOf, plainRows, writeCommit } from "./kit.ts";
import { askOracle } from "./oracles.ts";

const { vc, newPath } = await startFixture();
const warehouse = newPath();
const session = await SqlSession.create(vc, { warehouse });

/** These decide the protocol. */
const TRAITS = ["notNull", "localTime", "specialName", "constraint"] as const;
/** The traits take turns with these, which need no feature or only one that every protocol has. */
const CLAUSES = [
  "",
  "partitioned by (NAME)",
  "tblproperties ('delta.appendOnly' = 'true')",
  "tblproperties ('delta.dataSkippingStatsColumns' = 'id, NAME, s.n')",
  "tblproperties ('delta.checkpointInterval' = '1')",
];

async function createTable(index: number) {
  const traits = TRAITS.filter((_, bit) => index & (1 << bit));
  const table = ["t", ...traits].join("_").toLowerCase();
  const name = traits.includes("specialName") ? "`net price (a=b)`" : "price";
  await session.execute(`create table ${table} (id int ${traits.includes("notNull") ? "not null" : ""}, ${name} string,
    seen ${traits.includes("localTime") ? "timestamp_ntz" : "timestamp"}, s struct<n: int>)
    ${CLAUSES[index % CLAUSES.length]!.replace("NAME", name)}`);
  if (traits.includes("constraint"))
    await session.execute(`alter table ${table} add constraint valid check (id > 0 and ${name} not like 'x%')`);
  await session.execute(`insert into ${table} values (1, 'a', null, named_struct('n', 1))`);
  return { table: join(warehouse, table), name };
}

async function createOtherKinds() {
  const fromRdd = join(warehouse, "from_rdd");
  await vc.parallelize([{ id: 1, "a b": "a", list: [{ "c,d": 1 }] }], 1).saveAsDeltaTable(fromRdd);
  // Another engine's table, which lists only the features that it uses.
  await session.execute("create table replaced (id int, seen timestamp_ntz)");
  const replaced = join(warehouse, "replaced");
  const features = { readerFeatures: ["timestampNtz"], writerFeatures: ["timestampNtz"] };
  const protocol = { minReaderVersion: 3, minWriterVersion: 7, ...features };
  writeCommit(replaced, 0, [{ protocol }, ...actionsOf(replaced, 0).filter((action) => !action.protocol)]);
  await session.execute("create or replace table replaced (id int not null, price string)");
  await session.execute("insert into replaced values (1, 'a')");
  return [
    { table: fromRdd, name: "`a b`" },
    { table: replaced, name: "price" },
  ];
}

it("Spark reads, alters and appends to each kind of table", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const tables = await createOtherKinds();
  for (let index = 0; index < 2 ** TRAITS.length; index++) tables.push(await createTable(index));
  const queries = tables.map(({ table, name }) => ({
    table,
    statements: ["alter table {t} add columns (added int)", `insert into {t} (id, ${name}, added) values (2, 'a', 7)`],
    where: `${name} = 'a'`,
  }));
  const both = plainRows([{ id: 1 }, { id: 2 }]);
  expect(await askOracle("spark", queries, newPath())).toEqual(tables.map(() => both));

  for (const { table, name } of tables) {
    await session.execute(`insert into ${basename(table)} (id, ${name}, added) values (3, 'b', 8)`);
    const rows = await vc.deltaTable(table).collect();
    expect(rows.map(({ id, added }) => `${id} ${added}`).sort(), table).toEqual(["1 null", "2 7", "3 8"]);
  }
  const last = tables.map(({ table }) => ({ table, where: "id < 3" }));
  expect(await askOracle("deltalake", last, newPath())).toEqual(tables.map(() => both));
});
