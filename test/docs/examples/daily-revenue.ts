/** The port of daily-revenue.py, as the recipe "Port a PySpark job" shows it. */

import * as F from "volley/sql";

interface Order {
  at: Date;
  price: number;
  quantity: number;
  discount: number;
}

export function dailyRevenue(session: F.SqlSession, source: string) {
  const orders = session.read.parquet<Order>(source);
  return orders
    .withColumn("day", (c) => F.toDate(c.at))
    .groupBy("day")
    .agg((c) => ({
      opened: F.min(c.at),
      last_hour: F.max(F.hour(c.at)),
      revenue: F.sum(c.price.times(c.quantity)),
      average_price: F.round(F.avg(c.price), 2),
      unit_price: F.round(F.sum(c.price.times(c.quantity)).div(F.sum(c.quantity)), 2),
      discounts: F.sum(F.round(c.price.times(c.discount), 2).cast("decimal(10, 2)")),
    }));
}
