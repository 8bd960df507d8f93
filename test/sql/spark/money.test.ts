/** Compares rounding and division with integer arithmetic on the digits, for many values. */

import { expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc } = await startFixture();

it.each(["auto", "always"] as const)("halves every amount to the cent, with distribute: %s", async (distribute) => {
  const session = await F.SqlSession.create(vc, { distribute });
  const rows = await session
    .range(-10_000, 10_001)
    .withColumn("amount", (c) => c.id.div(100))
    .select((c) => ({
      id: c.id,
      ofDouble: F.round(c.amount.div(2), 2),
      ofCast: c.amount.div(2).cast("decimal(10, 2)"),
      ofDecimal: F.round(c.amount.cast("decimal(10, 2)").div(2), 2),
    }))
    .collect();
  const half = (cents: number) => (Math.sign(cents) * Math.ceil(Math.abs(cents) / 2)) / 100;
  const wrong = rows.filter(({ id, ...halves }) => Object.values(halves).some((value) => value !== half(id)));
  expect([rows.length, wrong]).toEqual([20_001, []]);
});

it("finds the types in a sum of hundreds of columns, and in a chain of divisions", async () => {
  const session = await F.SqlSession.create(vc);
  const prices = session.createDataFrame([{ price: 1.01 }], { price: "decimal(10, 2)" });
  const sum = (price: F.Column<number | null>) => Array.from({ length: 300 }, () => price).reduce((a, b) => a.plus(b));
  expect(await prices.select((c) => ({ total: sum(c.price).cast("string") })).first()).toEqual({ total: "303.00" });
  let chain = prices;
  for (let step = 0; step < 3; step++) chain = chain.withColumn("price", (c) => c.price.div(2));
  expect(await chain.schema()).toEqual([{ name: "price", type: "DECIMAL(18,10)" }]);
});
