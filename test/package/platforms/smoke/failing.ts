import { VolleyContext } from "volley";

interface Order {
  readonly total: number;
}

const vc = await VolleyContext.create({ master: "local[1]" });
const orders = vc.parallelize<Order>([{ total: -1 }]);
await orders.foreach((order: Order) => {
  if (order.total < 0) throw new RangeError("a total is negative");
});
