/**
 * `npm run bench loop first-request`: the longest stall of the event loop in the first job of a server, which checks rows with
 * a zod schema. It is measured after `import()`, as a bundler loads external packages. The goal is 0.5 seconds.
 */
import { VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[2]" });
const { z } = await import("zod");
const Order = z.object({
  email: z.email(),
  price: z.string().regex(/^\d+(\.\d+)?$/),
  quantity: z.coerce.number().int().min(1),
});
const orders = Array.from({ length: 1000 }, (_, id) => ({ email: `${id}@example.com`, price: "2.35", quantity: id }));

/** Returns the longest time between two turns of the event loop during a job, in milliseconds. */
async function longestStallMs(): Promise<number> {
  let last = performance.now();
  let longest = 0;
  const turn = () => {
    longest = Math.max(longest, performance.now() - last);
    last = performance.now();
  };
  const timer = setInterval(turn, 1);
  const valid = vc.parallelize(orders).filter((order) => Order.safeParse(order).success);
  const count = await valid.count();
  turn();
  clearInterval(timer);
  if (count !== orders.length - 1) throw new Error(`${count} orders are valid`);
  return longest;
}

for (const request of ["first", "second"])
  console.log(`the ${request} request stalls the event loop for ${(await longestStallMs()).toFixed()} ms`);
await vc.stop();
