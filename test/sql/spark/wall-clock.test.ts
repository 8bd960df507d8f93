/** A TIMESTAMP has no zone. In Spark, such a column is an instant if it was inferred, and otherwise a `timestamp_ntz`. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc, directory } = await startFixture();
const timeZone = "America/New_York";
const utc = await F.SqlSession.create(vc);
const seconds = (text: string) => Date.parse(text) / 1000;

function file(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

describe.each(["auto", "always"] as const)("an inferred TIMESTAMP, with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute, timeZone });
  // New York's clocks showed the second time twice, and Spark takes the earlier instant.
  const path = file("times.csv", "id,t\n1,2020-01-01 10:00:00\n2,2024-11-03 01:30:00\n3,\n");
  const inZone = [seconds("2020-01-01T15:00:00Z"), seconds("2024-11-03T05:30:00Z"), null];
  const values = async (text: string, own = session) => {
    own.read.csv(path).createOrReplaceTempView("times");
    return (await own.sparkSql(`select ${text} v from times order by id`).collect()).map(({ v }) => v);
  };

  it.each([
    "cast(t as long)",
    "try_cast(t as int)",
    "cast(t as double)",
    "double(cast(t as decimal(18, 3)))",
    "unix_timestamp(cast(t as timestamp))",
    "unix_timestamp(to_timestamp(t))",
    "unix_timestamp(date_trunc('minute', t))",
    "unix_timestamp(coalesce(t, timestamp(null)))",
    "unix_timestamp(if(id > 0, t, current_timestamp))",
  ])("is in the session's zone in %s", async (text) => {
    expect(await values(text)).toEqual(inZone);
  });

  it.each(["t = timestamp(t)", "t <= timestamp '2024-11-03 01:30:00'"])("satisfies %s", async (text) => {
    expect(await values(text)).toEqual([true, true, null]);
  });

  it("is refused by unix_timestamp, except in UTC", async () => {
    const typed = session.read.csv<{ t: Date }>(path).select((c) => ({ v: F.unixTimestamp(c.t) }));
    await expect(typed.collect()).rejects.toThrow("Cast it to timestamp");
    await expect(values("unix_timestamp(t, 'yyyy')")).rejects.toThrow("Cast it to timestamp");
    const inUtc = [seconds("2020-01-01T10:00:00Z"), seconds("2024-11-03T01:30:00Z"), null];
    expect([await values("unix_timestamp(t)", utc), await values("bigint(t)", utc)]).toEqual([inUtc, inUtc]);
  });

  it("is not confused with a Date, which is an instant", async () => {
    const date = new Date("2024-11-03T06:30:00Z");
    const dates = session
      .range(1)
      .select(() => ({ given: F.lit(date), t: F.lit(date.toISOString()).cast("timestamp") }));
    const typed = dates.select((c) => ({
      a: F.unixTimestamp(F.lit(date)),
      b: F.lit(date).cast("long"),
      c: c.t.eq(date),
      d: c.t.eq(c.given),
    }));
    const text = session.sparkSql`select unix_timestamp(${date}) a, bigint(${date}) b, t = ${date} c, t = given d from ${dates}`;
    const expected = { a: date.getTime() / 1000, b: date.getTime() / 1000, c: true, d: true };
    expect([await typed.first(), await text.first()]).toEqual([expected, expected]);
  });
});

describe("a time in UTC after the sample", async () => {
  const session = await F.SqlSession.create(vc, { timeZone });

  it.each([
    ...["Z", ".123Z", "+00:00"].map((ending) => ["2020-01-01 09:00:00", `2020-01-02T10:00:00${ending}`] as const),
    ["2020-01-01", "2020-01-02T00:00:00Z"] as const,
  ])("of CSV fails unless the session is in UTC: %s, then %s", async (usual, late) => {
    const path = file(`late-${late.length}.csv`, `t\n${`${usual}\n`.repeat(30_000)}${late}\n`);
    const latest = (own: F.SqlSession) => own.sql`select max(t) v from ${own.read.csv(path)}`.first();
    await expect(latest(session)).rejects.toMatchObject({
      code: "FILE_DAMAGED",
      message: expect.stringContaining(late),
    });
    expect(await latest(utc)).toEqual({ v: new Date(late) });
  });

  it("of JSON stays text, like the dates before it", async () => {
    const late = "2020-01-02T00:00:00Z";
    const line = (time: string) => `${JSON.stringify({ t: time, list: [time] })}\n`;
    const path = file("late.json", line("2020-01-01").repeat(30_000) + line(late));
    for (const own of [session, utc]) {
      const latest = own.sql`select max(t) v, max(list[1]) nested from ${own.read.json(path)}`;
      expect(await latest.first()).toEqual({ v: late, nested: late });
    }
  });
});
