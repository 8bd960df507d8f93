/** New York's clocks showed 01:30 twice on 2024-11-03. Next to an instant, Spark takes that time for the earlier one. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();
const timeZone = "America/New_York";
const utc = await F.SqlSession.create(vc);
const path = join(directory, "times.csv");
writeFileSync(path, "id,t\n1,2020-01-01 10:00:00\n2,2024-11-03 01:30:00\n");

describe.each(["auto", "always"] as const)(
  "a local time next to an instant, with distribute: %s",
  async (distribute) => {
    const session = await F.SqlSession.create(vc, { distribute, timeZone });
    const both = session.sparkSql`select id, t, timestamp(t) i, string(t) s from ${session.read.csv(path)}`;
    const count = (text: string, rows = both) => {
      rows.createOrReplaceTempView("v");
      return session.sparkSql(text).count();
    };
    const column = (text: string) => {
      both.createOrReplaceTempView("v");
      return session.sparkSql(`select ${text} k from v`);
    };

    it.each([
      "v where t in (select i from v)",
      "v where (t, 1) in (select i, 1 from v)",
      "v where array_contains(array(i), t)",
      "v where i in (select timestamp(t) from v)",
      "v where array_contains(array(t), i)",
      "v where i in ('2020-01-01 15:00:0Z', '2024-11-03 7:30:0+02:00')",
      "v where array(i) <> array(timestamp_ntz '2024-06-01 08:00:00')",
      "v where i = s",
      "v where element_at(map(i, 1), t) = 1",
      "v where id = 1 or map(i, 1)['2024-11-03 01:30:00'] = 1",
      "values (timestamp '2024-11-03 01:30:00'), (null)",
      "v where '2024-11-03 01:30:00' in (select i from v)",
      "v where ('2024-11-03 01:30:00', 1) in (select i, 1 from v)",
      "v where '2024-11-03 01:30:00' in (select t from v)",
      "v where i in ('2020-01-01 10:00:00', '2024-11-03 01:30:00')",
      "v where i < '2024-11-03 01:15:00-05:00'",
      "v where i - t = i - i and t - i = i - i",
      "(select i, lag(i, 5, t) over (order by id) p from v) where p = i",
    ])("keeps both rows of %s", async (text) => {
      expect(await count(`select 1 from ${text}`)).toBe(2);
    });

    it.each([
      "array(t) = array(i)",
      "(t, 1) <= (i, 1)",
      "element_at(map(t, 1), i) = 1",
      "element_at(map(array(i), 1), array(t)) = 1",
      "((t, 1), 1) = ((i, 1), 1)",
      "(array(i), 1) = (array(t), 1)",
      "named_struct('a', t) = named_struct('a', i)",
      "coalesce(array(t), array(i))[0] = i",
    ])("fails only for the repeated hour in %s", async (condition) => {
      const text = `select 1 from v where ${condition}`;
      await expect(count(text)).rejects.toThrow("occurs twice");
      expect(await count(text, both.orderBy("id").limit(1))).toBe(1);
    });

    it.each([
      "select t from v union select i from v",
      "select * from values (timestamp_ntz '2024-11-03 01:30:00'), (timestamp '2024-11-03 01:30:00')",
      "select i from v intersect select t from v",
      "select * from (select t k from v) join (select i k from v) using (k)",
      "select * from (select s k from v) natural join (select i k from v)",
    ])("is refused, except in UTC, in %s", async (text) => {
      await expect(count(text)).rejects.toThrow("Cast both to timestamp");
      const inUtc = utc.sparkSql`select t, timestamp(t) i, string(t) s from ${utc.read.csv(path)}`;
      inUtc.createOrReplaceTempView("v");
      expect(await utc.sparkSql(text).count()).toBe(2);
    });

    it.each([
      ["sparkSql", "i in (select t from v)"],
      ["sql", "i in (select t from v)"],
      ["sql", "i not in (select t::date from v)"],
      ["sql", "(i, 1) in (select t, 1 from v)"],
      ["sql", "i > all (select t from v other where other.id = v.id)"],
    ] as const)("is refused by %s where DuckDB would ignore the zone: %s", async (method, condition) => {
      both.createOrReplaceTempView("v");
      await expect(session[method](`select 1 from v where ${condition}`).count()).rejects.toThrow(
        "would ignore timeZone",
      );
    });

    it.each([
      "(i, 1) = (s, 1)",
      "('2020-01-01 10:00:00', 1) in ((i, 1))",
      "array(s) = array(i)",
      "struct(s as a) = struct(i as a)",
    ])("is refused as text in %s", async (condition) => {
      await expect(count(`select 1 from v where ${condition}`)).rejects.toThrow("Cast the text to timestamp");
    });

    it.each([
      "v where (i, 1) = (s, 1)",
      "v where ('2020-01-01 10:00:00', 1) in ((i, 1), (i, 2))",
      "v where {a: [s]} is distinct from {a: [i]}",
      "(select [s] k from v) join (select [i] k from v) using (k)",
    ])("is refused as text in DuckDB's SQL: %s", async (text) => {
      both.createOrReplaceTempView("v");
      await expect(session.sql(`from ${text}`).count()).rejects.toThrow("Cast the text to TIMESTAMPTZ");
    });

    it("is refused as text next to a stored instant in UTC, until it has a cast", async () => {
      const rows = utc.createDataFrame([{ i: new Date(0), s: "1970-01-01" }]);
      await expect(utc.sql`from ${rows} where [i] = [s]`.count()).rejects.toThrow("Cast the text to TIMESTAMPTZ");
      expect(await utc.sql`from ${rows} where (i, s, 1) = (s::timestamptz, s, 1.0)`.count()).toBe(1);
    });

    it("is converted by the methods of a DataFrame", async () => {
      const local = column("t");
      const instants = column("i");
      expect(await local.intersect(instants).count()).toBe(2);
      expect(await local.union(instants).union(local).distinct().count()).toBe(2);
      expect(await instants.join(column("s"), "k").count()).toBe(2);
      await expect(column("array(t)").union(column("array(i)")).collect()).rejects.toThrow("Cast both to timestamp");
    });

    it("compares a Date in a list or a struct as an instant", async () => {
      const date = new Date("2024-11-03T05:30:00Z");
      const rows = session.sparkSql`select array(i) = ${[date]} a, struct(i as k) = struct(${date} as k) b,
        array_contains(${[date]}, i) c, array_contains(array(i), ${date}) d from ${both} where id = 2`;
      expect(await rows.collect()).toEqual([{ a: true, b: true, c: true, d: true }]);
    });

    it("does not move a Date in a union", async () => {
      const date = new Date("2024-11-03T06:30:00Z");
      const given = session.range(1).select(() => ({ k: F.lit(date) }));
      for (const other of [column("i"), column("t")]) {
        expect(await other.union(given).collect()).toContainEqual({ k: date });
        expect(await session.sparkSql`select ${date} k union select k from ${other}`.collect()).toContainEqual({
          k: date,
        });
      }
    });
  },
);
