/** Spark adds each whole 24 hours of an interval as a day of the calendar. New York's clocks went forward on 2024-03-10. */

import { describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc } = await startFixture();

describe.each(["auto", "always"] as const)("with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute, timeZone: "America/New_York" });
  const table = `(select timestamp('2024-03-09 12:00:00') t, date('2024-03-10') d, interval 3 hours i from range(1))`;
  const values = async (text: string) => (await session.sparkSql(text).collect()).map(({ v }) => v);

  it.each([
    ["t + interval 24 hours", "2024-03-10 12:00:00"],
    ["interval 1440 minutes + t", "2024-03-10 12:00:00"],
    ["t + interval 23 hours", "2024-03-10 12:00:00"],
    ["t + interval '25 hours'", "2024-03-10 13:00:00"],
    ["t + i * 8", "2024-03-10 12:00:00"],
    ["t + (interval 1 day - interval 1 hour)", "2024-03-10 12:00:00"],
    ["t + interval 1 hour + interval 24 hours", "2024-03-10 13:00:00"],
    ["t + interval 1 day - interval 86400 seconds", "2024-03-09 12:00:00"],
    ["t - interval 14 months", "2023-01-09 12:00:00"],
    ["d + interval 3 hours", "2024-03-10 04:00:00"],
    ["d + interval '3 hours'", "2024-03-10 04:00:00"],
    ["d - interval 1 day + interval 27 hours", "2024-03-10 04:00:00"],
    ["d + interval 1 day - interval 23 hours", "2024-03-10 00:00:00"],
    ["timestamp_ntz '2024-03-10 00:00:00' + interval 2 hours", "2024-03-10 02:00:00"],
    ["d + interval 1 day * int(string(1 + 0))", "2024-03-11 00:00:00"],
    ["t + if(true, null, i)", null],
    ["d + if(true, null, i)", null],
  ])("%s", async (text, expected) => {
    expect(await values(`select string(${text}) v from ${table}`)).toEqual([expected]);
  });

  it("fails for a date plus a column of hours", async () => {
    await expect(values(`select d + i v from ${table}`)).rejects.toThrow("Cast the date to a timestamp");
  });

  it("counts 24 hours of a RANGE frame as a day, and fails for days with hours", async () => {
    const counts = (offset: string) =>
      values(`select count(*) over (order by t range between interval ${offset} preceding and current row) v
        from (select timestamp(col1) t from values ('2024-03-09 11:30:00'), ('2024-03-09 12:00:00'), ('2024-03-10 12:00:00'))
        order by t`);
    expect(await counts("24 hours")).toEqual([1, 2, 2]);
    expect(await counts("30 minutes")).toEqual([1, 2, 1]);
    await expect(counts("25 hours")).rejects.toThrow("unix_timestamp");
  });
});
