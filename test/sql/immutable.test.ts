/** A DataFrame keeps the values that its methods were given, whatever the script does with them later. */

import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";

it("copies rows, operands, parameters and weights at the call", async () => {
  await using vc = await VolleyContext.create({ master: "local[1]" });
  const session = await SqlSession.create(vc);
  const rows = [1, 2, 2].map((date) => ({ day: new Date(Date.UTC(2026, 0, date)), tags: ["a"] }));
  const [day, tags, weights] = [new Date("2026-01-02"), ["a"], [1, 0]];
  const sales = session.createDataFrame(rows);
  const frames = [
    sales.where((c) => c.day.eq(day)),
    session.sql`select * from ${sales} where day = ${day}`,
    session.sql`select * from ${sales} where tags = ${tags}`,
    ...sales.randomSplit(weights, 1),
  ];
  for (const date of [day, ...rows.map((row) => row.day)]) date.setTime(date === day ? 0 : 1);
  tags.push("b");
  weights.reverse();
  const counts: number[] = [];
  for (const frame of frames) counts.push(await frame.count());
  expect(counts).toEqual([2, 2, 3, 3, 0]);
});
