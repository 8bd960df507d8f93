/**
 * `npm run bench passes row-copies`: what it costs that a function may modify its row. One job labels the flat rows of a join in
 * place, so they are copied. The other makes the same rows from their fields, which needs no copy.
 */

import { VolleyContext } from "volley";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";
import { median } from "../kit/median.ts";

const ORDERS = 2_000_000;
const PRODUCTS = 1_000;
const RUNS = 4;

const vc = await VolleyContext.create({ master: "local[2]", progress: false });
const products = vc.range(0, PRODUCTS).map((id) => ({ id, price: id % 50 }));
const orders = vc.range(0, ORDERS).map((id) => ({ id, product: id % PRODUCTS, quantity: id % 7 }));
const joined = () => orders.keyBy((order) => order.product).join(products.keyBy((product) => product.id));

const inPlace = () => joined().map(([, [order, { price }]]) => Object.assign(order, { total: price * order.quantity }));
const fromFields = () =>
  joined().map(([, [{ id, product, quantity }, { price }]]) => ({ id, product, quantity, total: price * quantity }));

async function timeOf(label: typeof fromFields): Promise<number> {
  const start = performance.now();
  await label()
    .map(({ total }) => total)
    .sum();
  return performance.now() - start;
}

const inPlaceMs: number[] = [];
const fromFieldsMs: number[] = [];
for (let run = 0; run < RUNS; run++) {
  inPlaceMs.push(await timeOf(inPlace));
  fromFieldsMs.push(await timeOf(fromFields));
}
await vc.stop();

const withCopies = median(inPlaceMs.slice(1));
const value = withCopies / median(fromFieldsMs.slice(1));
const name = "a join whose rows are modified, relative to one that makes new rows";
const note = `${withCopies.toFixed(0)} ms`;
console.log([...FIGURE_HEADINGS, figureRow({ name, value, unit: "times", goal: 1.3, note })].join("\n"));
