/** What both Volley and Delta for Spark run. */

import { datasetFile } from "../../../examples/data/vega.ts";
import {
  CREATE_BOOKINGS,
  DAYS,
  FLIGHTS_OF_DAY,
  MERGE_AIRPORTS,
  MERGE_BOOKINGS,
  RELOAD_TOTALS,
  REPLACE_TOTALS,
  SETUP,
} from "../../../examples/nightly-warehouse.ts";
import { chooseSeeds } from "../../kit/seeds.ts";
import type { SparkStep } from "../delta/oracles.ts";
import { COLUMNS, Generator } from "./generate.ts";

const STATEMENTS_PER_SEED = 20;

/** These have each kind of statement. They all work on the table `shop.t`. */
const WRITTEN = `create database shop
create schema shop
use shop
create table t (id int not null comment 'key', m decimal(5, 2), at timestamp, s struct<a:int, b:bigint>, l map<string, array<int>>) using delta
create table t (id int) using delta
insert into t values (1.9, 1.005, '2026-01-05 10:00:00', named_struct('b', 1, 'a', 2.5), map('k', array(1.5, 2.5)))
insert into t (s, id) select named_struct('a', 1, 'b', 2), '2'
insert into t by name select named_struct('a', 1, 'b', 2) as s, 3 as id, null as l
insert into t values (4, 1)
insert into t (m) values (1)
insert into t (id, m) values (5, 1000)
update t set s = named_struct('b', 7.9, 'a', id), at = date '2026-02-01', l = null where shop.t.id = 1
create temp view rates as select * from values (1, 2.5), (2, 4.0), (2, 1.0) as v(id, rate)
update t set m = (select max(id) from t) + 0.125, id = id + 0 where id < 3
update t x set m = (select sum(rate) from rates r where r.id = 2) / (3 - x.id), at = (select timestamp '2026-03-01 12:00:00') where id <> 3
update t set m = (select rate from rates)
create or replace table t using delta as select id, if(id % 10 in (3, 4), null, named_struct('a', 1, 'b', 2, 'n', if(id % 10 = 7, null, named_struct('x', 3, 'y', 4)), 'o', named_struct('z', 5))) s, named_struct('n', named_struct('x', 3, 'y', 4)) d, array(named_struct('a', 1, 'b', 2)) l from range(20) where id % 10 not in (5, 6)
create temp view lacking as select id, if(id % 10 in (2, 4, 6), null, named_struct('a', 7.5, 'n', if(id % 10 in (1, 7), null, named_struct('x', 8)), 'o', if(id % 10 = 8, null, named_struct('z', 6)))) s, if(id % 2 = 0, null, named_struct('n', named_struct('x', 9))) d, array(named_struct('b', 9)) l from range(20)
merge into t using lacking v on t.id = v.id when matched then update set *
merge with schema evolution into t using (select * from lacking where id < 10) v on t.id = v.id when matched then update set * when not matched then insert *
merge with schema evolution into t using (select * from lacking where id >= 10) v on t.id = v.id when matched then update set s = v.s, l = v.l when not matched then insert (id, s) values (v.id, v.s)
merge with schema evolution into t using (select 1 id, named_struct('c', 'new', 'b', 0) s) v on t.id = v.id when matched then update set *
create or replace table t using delta partitioned by (part) as select 1 as part, 1 as id, sum(1) as n, 1.5 as m, 1 / 2 as d
alter table t add columns (label string, f float)
alter table t add columns (label string)
alter table t add constraint named check (label <> '')
alter table t add constraint positive check (n > 0)
insert into t (id) values (2)
update t set n = -1
alter table t drop constraint positive
with x as (select 2 as id union all select 3) insert into t (id, n) select id, 9007199254740993 from x
update t x set x.n = 2.5D, label = 1e10, f = 0.1 where id = 2
create temp view a as select 9 as id, 'old' as extra, 5 as unused
create temp view b as select * from a
create or replace temp view a as select * from values (1, 'x', 5), (4, 'y', 6) as v(id, extra, unused)
merge into t using b on t.id = b.id when matched then update set *
merge into t using b on t.id = b.id when matched then update set n = id
merge with schema evolution into t using b on t.id = b.id when not matched then insert (id, extra) values (id, extra) when not matched by source and id = 2 then delete
merge with schema evolution into t using b on t.id = b.id when matched then update set *
merge into t using (select 1 as id union all select 1) s on t.id = s.id when not matched by source then delete
create temp view t as select 1
drop table t
alter table t set tblproperties ('team' = 'a')
optimize t
truncate table t
drop table t
drop table t
drop table if exists t
create table spark_catalog.shop.t using delta partitioned by (a, b) as select * from values (1, 1, 1), (2, 1, 2), (3, 2, 1), (4, 2, 2), (5, 3, 1) v(n, a, b)
set spark.sql.sources.partitionOverwriteMode = sometimes
set spark.sql.sources.partitionOverwriteMode = DYNAMIC
insert overwrite t partition (a = 1, b) values (6, 1), (7, 3)
insert overwrite t partition (a = 1, b = 2) select 1 where false
insert overwrite t partition (a = 1, b = 2) values (8)
insert overwrite spark_catalog.shop.t values (9, 2, 2), (10, null, 1)
insert overwrite t select * from t where false
update spark_catalog.shop.t set n = spark_catalog.shop.t.n + 1 where shop.t.a = 2
delete from t where spark_catalog.shop.t.n = 7
set spark.sql.sources.partitionOverwriteMode=static
insert overwrite t partition (a = 2, b = 2) select 1 where false
insert overwrite t partition (a = 1, b) values (11, 1)
insert overwrite t select * from t version as of 0 where n < 5
set spark.sql.sources.partitionOverwriteMode = dynamic
create or replace table t using delta partitioned by (a, b) as select 1 as n, 1 as a, 1 as b
create or replace table t using delta as select 1 as n
insert overwrite t values (2)
set spark.sql.sources.partitionOverwriteMode = static`.split("\n");

function generated(seed: number): string[] {
  const generator = new Generator(seed);
  return [
    `create or replace table t ${COLUMNS} using delta partitioned by (part)`,
    `insert into t ${generator.rows(8)}`,
    ...Array.from({ length: STATEMENTS_PER_SEED }, () => generator.statement("shop.t")),
  ];
}

export const SCRIPT = [...WRITTEN, ...chooseSeeds("1").flatMap(generated)];

/** These prepare the `QUESTIONS`. Delta for Spark cannot parse DESCRIBE HISTORY for a table that is named `history`. */
export const INSPECTED = [
  "create database seen",
  `create table seen.t (id int not null comment 'key', m decimal(5, 2), s struct<a:smallint, b:array<bigint>>,
    l map<string, tinyint>, z timestamp_ntz, a int comment 'part', b string) using delta partitioned by (b, a)`,
  "create table seen.revised using delta as select 1 as n",
  "insert into seen.revised values (2)",
  "insert overwrite seen.revised values (3)",
  "use seen",
  "create temp view seen_view as select 1 as x, 'a' as y, 1.5 as d, current_timestamp() as t, sum(1) as n",
];

/** Both engines must return the same rows from Spark's tables, or both must fail. */
export const QUESTIONS = `show tables like 'T|rev*|seen*'
show tables in spark_catalog.air like 'air*|daily|seen*'
show tables from missing
show databases
show schemas in spark_catalog like 's*'
describe t
desc table spark_catalog.seen.revised
describe seen_view
describe missing
describe history revised
describe history seen.revised limit 1
describe history seen_view
select * from revised version as of 1 order by n
select seen.revised.n from seen.revised for system_version as of '0'
select x.n, y.n as m from revised version as of 0 x join revised version as of 2 as y on x.n < y.n
select n from revised version as of 1 except select spark_catalog.seen.revised.n + 1 from spark_catalog.seen.revised version as of 2 order by n
select * from revised version as of 9
select * from seen_view version as of 0
select * from revised timestamp as of '2001-01-01'
select * from default.dated timestamp as of '2020-01-02 05:29:59'
select * from default.dated timestamp as of '2020-01-02 05:30:00' order by n
select * from default.dated for timestamp as of date_add(date '2020-01-01', 2) d where d.n > 0 order by n`.split("\n");

/** The paths for `isDeltaTable`. */
export const PATHS = ["spark-warehouse/seen.db/t", "spark-warehouse/seen.db", "spark-warehouse/missing", "steps.json"];

export const BOOKINGS_DIGEST = `select revision, count(*) as n, sum(id) as ids, min(md5(concat(cast(id as string), itinerary))) as least,
  count_if(itinerary = repeat(md5(cast(id + revision as string)), 9)) as intact from air.bookings group by revision order by revision`;

const PREPARATION = [
  "create table default.clustered (id int, n int) using delta cluster by (id) tblproperties ('delta.checkpointInterval' = 2)",
  // Delta for Spark refuses to add a constraint with BETWEEN.
  "alter table default.clustered add constraint small check (n >= -1 and n <= 100)",
  `create temp view delivered_flights using json options (path '${datasetFile("flights-20k.json")}', multiLine true)`,
  `create temp view delivered_airports using csv options (path '${datasetFile("airports.csv")}', header true, escape '"')`,
  ...SETUP.map((text) => text.replace("use catalog main", "set catalog spark_catalog")),
];

/** Delta for Spark takes no parameter in PARTITION. */
const onDay = (text: string, day: string) => text.replaceAll(":day", `'${day}'`);

/** The script comes first, and then the job of the recipe. */
export const SPARK_STEPS: readonly SparkStep[] = [
  ...SCRIPT.map((text, index) => ({ text, copyTo: `after-${index}` })),
  ...PREPARATION.map((text) => ({ text })),
  ...DAYS.flatMap((day) => [
    { text: onDay(FLIGHTS_OF_DAY, day), saveAs: "air.flights", partitionBy: "day" },
    { text: onDay(MERGE_AIRPORTS, day) },
    { text: onDay(REPLACE_TOTALS, day), copyTo: `after-${day}` },
  ]),
  // Outside Databricks, only the default catalog has Delta tables.
  { text: onDay(RELOAD_TOTALS, String(DAYS[1])).replace("main.", "spark_catalog."), copyTo: "after-reload" },
  { text: CREATE_BOOKINGS },
  { text: MERGE_BOOKINGS },
  { text: BOOKINGS_DIGEST, answerTo: "bookings.json" },
  { text: "create table default.dated using delta location 'dated'" },
  // Delta for Spark reads no version that is older than this.
  {
    text: "alter table default.dated set tblproperties ('delta.deletedFileRetentionDuration' = 'interval 36500 days', 'delta.logRetentionDuration' = 'interval 36500 days')",
  },
  ...INSPECTED.map((text) => ({ text })),
  { text: "select 1", isDeltaTable: PATHS },
  // Delta for Spark prints the time of TIMESTAMP AS OF in the JVM's zone, and then reads that text in the session's.
  { text: "select 1", jvmTimeZone: "Asia/Kolkata" },
  ...QUESTIONS.map((text, index) => ({ text, answerTo: `answer-${index}.json` })),
];
