import { expect, it } from "vitest";
import { createRandom } from "../math/random.js";
import { addOuterProduct, solveBlock } from "./least-squares.js";
import type { RatingBlock } from "./rating-blocks.js";

const rank = 3;
const itemCount = 6;
const regParam = 0.1;
const alpha = 2;
const ITEM_TO_RATING = new Map([
  [0, 4],
  [2, 1],
  [5, 3],
]);

it.each([false, true])("solves for the factor with the least objective, with implicitPrefs %s", (implicitPrefs) => {
  const random = createRandom(1);
  const items = Float64Array.from({ length: itemCount * rank }, () => random() - 0.5);
  const gram = new Float64Array(rank * rank);
  for (let item = 0; item < itemCount; item++) addOuterProduct(gram, items, item * rank, rank, 1);

  function objective(factor: Float64Array): number {
    let total = regParam * ITEM_TO_RATING.size * factor.reduce((sum, value) => sum + value ** 2, 0);
    for (let item = 0; item < itemCount; item++) {
      const predicted = factor.reduce((sum, value, i) => sum + value * items[item * rank + i]!, 0);
      const rating = ITEM_TO_RATING.get(item);
      if (rating === undefined) total += implicitPrefs ? predicted ** 2 : 0;
      else total += implicitPrefs ? (1 + alpha * rating) * (1 - predicted) ** 2 : (rating - predicted) ** 2;
    }
    return total;
  }

  const block: RatingBlock = {
    ids: [1],
    routes: [],
    offsets: Int32Array.of(0, ITEM_TO_RATING.size),
    sources: Int32Array.from(ITEM_TO_RATING.keys()),
    ratings: Float64Array.from(ITEM_TO_RATING.values()),
  };
  const { factors, error, penalty } = solveBlock(block, items, gram, { rank, regParam, implicitPrefs, alpha });
  expect(error + penalty).toBeCloseTo(objective(factors), 10);
  for (let i = 0; i < rank; i++) {
    for (const step of [-1e-4, 1e-4])
      expect(objective(factors.with(i, factors[i]! + step))).toBeGreaterThan(objective(factors));
  }
});
