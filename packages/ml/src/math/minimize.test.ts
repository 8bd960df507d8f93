import { expect, it } from "vitest";
import { minimize } from "./minimize.js";

const CURVATURES = [1, 10, 100, 0.1];
const CENTER = [3, -2, 0.001, 4];

// The minimum of a separable quadratic with an L1 penalty is the soft threshold of its center.
it.each([0, 0.2, 5])("finds the minimum of a quadratic with an L1 penalty of %d, with exact zeros", async (penalty) => {
  const losses: number[] = [];
  const point = await minimize({
    evaluate: (x) => ({
      loss: x.reduce((sum, value, i) => sum + (CURVATURES[i]! * (value - CENTER[i]!) ** 2) / 2, 0),
      gradient: x.map((value, i) => CURVATURES[i]! * (value - CENTER[i]!)),
    }),
    start: new Float64Array(CENTER.length),
    l1: new Float64Array(CENTER.length).fill(penalty),
    maxIter: 200,
    tol: 1e-14,
    historySize: 10,
    onIteration: (_, loss) => losses.push(loss),
  });
  const expected = CENTER.map((at, i) => Math.sign(at) * Math.max(Math.abs(at) - penalty / CURVATURES[i]!, 0));
  expect([...point]).toEqual(expected.map((value) => (value === 0 ? 0 : expect.closeTo(value, 5))));
  expect(losses).toEqual(losses.toSorted((a, b) => b - a));
});
