/**
 * The queries of the refresh model. They read the tables `a` and `b`, and their column `key` is passed as `by`. Each
 * condition in trace-key.ts has a query that it stops, so removing the condition changes the reported mode or obstacle.
 */

/** The SQL, the tables whose changes must be applied incrementally, and what the warning says has stopped the key. */
export const QUERIES: readonly (readonly [sql: string, traced: "" | "a" | "b" | "ab", obstacle?: string])[] = [
  [
    "select id as key, * from (from a qualify row_number() over (partition by id order by seq desc) = 1) where v <> 3",
    "a",
  ],
  ["select ts::date as key, s, median(v) as m, sum(v) as total from a group by all", "a"],
  ["select a.day as key, a.seq, b.v from a left join b on a.day = b.day and a.v < b.v", "ab"],
  ["select a.day as key, count(*) as n from a join b on a.s = b.s group by all", "ab"],
  ["select a.seq as key, b.s from a join b on a.id::bigint = b.v", "ab"],
  ["select a.day as key, a.seq, b.text from a left join b on a.id = b.id and a.s = b.s and a.v <= b.v", "ab"],
  ["select b.day as key, a.seq from a right join b on a.s is not distinct from b.s", "ab"],
  ["select day as key, seq from a where v in (select id from b)", "ab"],
  ["select day as key, seq from a anti join b on a.v = b.id", "ab"],
  ["select a.seq as key, n from a left join (select v, count(*) as n from b group by v) t using (v)", "ab"],
  [
    `select x.id as key, x.seq, y.s from (from a qualify row_number() over (partition by id order by seq desc) = 1) x
      left join (from b qualify row_number() over (partition by v order by seq desc) = 1) y on x.v = y.v`,
    "ab",
  ],
  ["select x.seq as key, y.s from a x left join a y on x.v = y.id", "a"],
  [
    "select t.seq as key, b.s from (select seq, v from a union all select -seq, id from a) t left join b using (v)",
    "ab",
  ],
  ["select a.seq as key, b.s from a left join b on a.v < b.v", "a", "a join on other columns"],
  [
    "select a.seq as key, b.seq from a asof left join b on a.id = b.id and a.seq >= b.seq",
    "a",
    "a join on other columns",
  ],
  [
    "select t.seq as key, b.s from (select seq, v from a union all select -1, 2) t left join b using (v)",
    "a",
    "a join on other columns",
  ],
  [
    "select t.day as key, b.s from (select day, count(*)::int as n from a group by day) t left join b on t.n = b.v",
    "a",
    "a join on other columns",
  ],
  [
    "select x.seq as key, b.s from a x left join a y on x.seq = y.seq and y.v > 2 left join b on coalesce(y.v, 0) = b.v",
    "a",
    "a join on other columns",
  ],
  [
    "select y.seq as key, b.s from a x left join a y on x.seq = y.seq and y.v > 2 left join b on coalesce(y.v, 0) = b.v",
    "",
  ],
  ["select y.seq as key, b.s from a y right join a x on x.v = y.seq left join b on coalesce(y.v, 0) = b.v", ""],
  ["select y.seq as key, b.s from a y full join a x on x.v = y.seq left join b on coalesce(y.v, 0) = b.v", ""],
  ["select k as key, n, b.s from (select 1 as k, 2 as w, count(*) as n from a) t left join b on t.w = b.v", "a"],
  [
    `select x.seq as key, y.s from a x
      left join (select b.id, z.s from b left join a z on b.v = z.id) y on x.v = y.id`,
    "b",
    "a join on other columns",
  ],
  [
    `with d as materialized (from b) select a.seq as key, x.s, y.s as other from a
      left join d x on a.v = x.id left join d y on a.id = y.id`,
    "ab",
  ],
  [
    `select t.id as key, b.s from (select id, rank() over (partition by id order by seq) as r from a) t
      left join b on t.r = b.v`,
    "a",
    "a join on other columns",
  ],
  ["select seq as key, (select s from b where b.seq = a.v) as found from a", "a"],
  ["select s as key, v from a union all select s || '_1', v from b union all select 'x', 0", "ab"],
  ["select day as key, v from a union all select ts::date, v from a", "a"],
  ["select text::int as key, seq from a where regexp_full_match(text, '[0-9]+')", "a"],
  ["select f as key, f::varchar as text, seq from a order by seq", "a"],
  ["select date_trunc('month', ts) as key, count(distinct id) as n from a group by all", "a"],
  ["select year(day) as key, day, max(v) as top from a group by day having count(*) > 1", "a"],
  ["select ts::date as key, seq, rank() over (partition by ts::date order by v) as r from a", "a"],
  ["select distinct on (id) id as key, v from a order by id, seq", "a"],
  ["select id as key, v from a except select id, v from b", "ab"],
  ["select s as key from a intersect all select s from b", "ab"],
  ["select id as key, seq from a anti join b using (id)", "ab"],
  ["select id as key, seq from a where id in (select id from b)", "ab"],
  ["select b.id as key, a.seq from a right join b on a.id = b.id", "ab"],
  ["select a.id as key, a.seq, b.seq as earlier from a asof left join b on a.id = b.id and a.seq >= b.seq", "ab"],
  ["with t as materialized (from a) select x.id as key, y.seq from t x join t y on x.id = y.id and x.seq < y.seq", "a"],
  ["select id as key, unnest([v, seq]) as item from a", "a"],
  ["select {'s': s, 'n': list_transform([1], lambda x: x + id)} as key, seq from a", "a"],
  ["select 'all' as key, count(*) as n from a", "a"],
  ["select day as key, case when v > 100 then error('too large') else v end as v from a", "a"],
  ["select id as key, v from a union all (select id, v from b order by seq limit 3)", "a", "a limit"],
  ["select id as key, v in (select v from b) as known, id in (select id from b) as same from a", "a"],
  ["select id as key, id in (select id from b) as known from a", "a", "a join on other columns"],
  ["select b.id as key, a.seq from a left join b on a.id = b.id", ""],
  ["select a.id as key, b.seq from a right join b on a.id = b.id", ""],
  ["select a.id as key, b.seq from a full join b on a.id = b.id", ""],
  ["select b.id as key, a.seq from a full join b on a.id = b.id", ""],
  ["select b.v as key, a.seq from a asof join b on a.id = b.id and a.seq >= b.seq", "", "an as-of join"],
  ["select a.v + b.v as key from a join b on a.id = b.id", "", "a join of the type inner"],
  ["select a.f::varchar as key, b.seq from a join b on a.f = b.f", "a", "floating-point"],
  ["select count(*) as key, s from a group by s", "", "an aggregation by other columns"],
  ["select s as key, count(*) as n from a group by rollup (s)", "", "grouping sets"],
  ["select day as key, seq, rank() over (partition by s order by v) as r from a", "", "a window"],
  ["select distinct on (s) id as key, s from a order by s, seq", "", "a DISTINCT ON"],
  ["select f + 0 = 0 as key, count(*) as n from a group by f", "", "floating-point"],
  ["select f = 0 as key from (select f from a intersect all select f from b)", "", "floating-point"],
  [
    "select i is null as key from (select to_days(v) as i from a intersect all select to_days(id) from a)",
    "",
    "intervals",
  ],
  [
    "select length(s) as key from (select s collate nocase as s from a intersect all select s from a)",
    "",
    "a collation",
  ],
  ["select unnest([id, v]) as key from a", "", "unnest"],
  ["select case when v > 100 then error('too large') else id end as key from a", "", "a volatile"],
  ["select id as key, seq from a order by seq desc limit 5", "", "a limit"],
  ["select id as key, seq from a where v > (select avg(v) from a)", ""],
  [
    "with recursive r(key) as (select id from a union select key + 1 from r where key < 3) from r",
    "",
    "a recursive query",
  ],
  ["select s as key, seq from a where s collate nocase = 'x'", "", "a collation \\[RESULTS_NOT_REUSED]"],
];

/** Operators that keep a key, around a query. */
export const WRAPPERS: readonly ((sql: string) => string)[] = [
  (sql) => sql,
  (sql) => `from (${sql}) where key is null or length(key::varchar) <> 2`,
  (sql) => `with q as materialized (${sql}) from q union all from q`,
];
