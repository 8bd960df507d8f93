/**
 * Minimizes a smooth convex function plus an L1 penalty with OWL-QN (Andrew and Gao, 2007), which is L-BFGS where there
 * is no penalty.
 */

import { innerProduct } from "./functions.js";

export interface Evaluation {
  readonly loss: number;
  readonly gradient: Float64Array;
}

export interface Problem {
  /** Evaluates the smooth part. Each call may be a job, so the optimizer makes as few as it can. */
  readonly evaluate: (point: Float64Array) => Evaluation | Promise<Evaluation>;
  readonly start: Float64Array;
  /** The weight of each coordinate's absolute value in the objective. */
  readonly l1: Float64Array;
  readonly maxIter: number;
  /** Called if the search ends at `maxIter`. */
  readonly onUnconverged?: () => void;
  /** The search ends when the gradient, or the recent improvement, is this small relative to the loss. */
  readonly tol: number;
  /** The number of past steps from which the curvature is estimated. */
  readonly historySize: number;
  readonly onIteration: (iteration: number, loss: number) => unknown;
}

/** A point with its whole objective, and the gradient of the smooth part. */
interface State extends Evaluation {
  readonly point: Float64Array;
}

interface Correction {
  readonly step: Float64Array;
  readonly gradientChange: Float64Array;
  readonly curvature: number;
}

/** The share of the predicted decrease that a step must achieve (the Armijo condition). */
const SUFFICIENT_DECREASE = 1e-4;
const MAX_BACKTRACKS = 40;
/** A single iteration can make little progress far from the optimum, so progress is measured over several. */
const PROGRESS_WINDOW = 10;
/** Ends the search on separable data, where the loss and the gradient approach zero together. */
const MIN_GRADIENT = 1e-12;

export async function minimize(problem: Problem): Promise<Float64Array> {
  let state = await stateAt(problem, problem.start);
  const history: Correction[] = [];
  const losses = [state.loss];
  for (let iteration = 1; ; iteration++) {
    const slope = pseudoGradient(state, problem.l1);
    const tolerance = problem.tol * Math.abs(state.loss);
    if (Math.sqrt(innerProduct(slope, slope)) <= Math.max(tolerance, MIN_GRADIENT)) break;
    if ((losses.at(-1 - PROGRESS_WINDOW) ?? Infinity) - state.loss <= tolerance) break;
    if (iteration > problem.maxIter) {
      problem.onUnconverged?.();
      break;
    }

    let next = await lineSearch(problem, state, slope, searchDirection(slope, history));
    // A stale curvature estimate can point nowhere, so steepest descent gets a last try.
    if (next === undefined && history.splice(0).length > 0)
      next = await lineSearch(problem, state, slope, searchDirection(slope, history));
    if (next === undefined) break;

    const correction = correctionOf(state, next);
    if (correction.curvature > 0 && history.push(correction) > problem.historySize) history.shift();
    state = next;
    losses.push(state.loss);
    await problem.onIteration(iteration, state.loss);
  }
  return state.point;
}

async function stateAt({ evaluate, l1 }: Problem, point: Float64Array): Promise<State> {
  const { loss, gradient } = await evaluate(point);
  return { point, gradient, loss: loss + innerProduct(l1, point.map(Math.abs)) };
}

/** Returns the subgradient with the smallest norm. */
function pseudoGradient({ point, gradient }: State, l1: Float64Array): Float64Array {
  return gradient.map((slope, i) => {
    if (point[i] !== 0) return slope + Math.sign(point[i]!) * l1[i]!;
    return Math.sign(slope) * Math.max(Math.abs(slope) - l1[i]!, 0);
  });
}

/** Multiplies the negative gradient by the estimated inverse Hessian (the two-loop recursion). */
function searchDirection(slope: Float64Array, history: readonly Correction[]): Float64Array {
  const direction = slope.map((value) => -value);
  const weights = history.toReversed().map(({ step, gradientChange, curvature }) => {
    const weight = innerProduct(step, direction) / curvature;
    addMultiple(direction, -weight, gradientChange);
    return weight;
  });
  const last = history.at(-1);
  const scale =
    last === undefined
      ? 1 / Math.max(Math.sqrt(innerProduct(slope, slope)), 1)
      : last.curvature / innerProduct(last.gradientChange, last.gradientChange);
  for (let i = 0; i < direction.length; i++) direction[i]! *= scale;
  for (const { step, gradientChange, curvature } of history)
    addMultiple(direction, weights.pop()! - innerProduct(gradientChange, direction) / curvature, step);
  return direction;
}

function addMultiple(target: Float64Array, factor: number, other: Float64Array): void {
  for (let i = 0; i < target.length; i++) target[i]! += factor * other[i]!;
}

/** Backtracks until the objective decreases enough. Returns undefined if rounding errors would hide the decrease. */
async function lineSearch(
  problem: Problem,
  from: State,
  slope: Float64Array,
  direction: Float64Array,
): Promise<State | undefined> {
  for (let attempt = 0, length = 1; attempt < MAX_BACKTRACKS; attempt++, length /= attempt > 2 ? 10 : 2) {
    // A penalized coordinate stops at zero instead of changing its sign, which is why L1 yields exact zeros.
    const point = from.point.map((value, i) => {
      const moved = value + length * direction[i]!;
      const orthant = value === 0 ? -slope[i]! : value;
      return problem.l1[i]! > 0 && moved * Math.sign(orthant) <= 0 ? 0 : moved;
    });
    const predicted = innerProduct(slope, difference(point, from.point));
    if (Math.abs(predicted) <= Number.EPSILON * Math.abs(from.loss)) return undefined;
    if (predicted > 0) continue;
    const state = await stateAt(problem, point);
    if (state.loss <= from.loss + SUFFICIENT_DECREASE * predicted) return state;
  }
  return undefined;
}

function correctionOf(before: State, after: State): Correction {
  const step = difference(after.point, before.point);
  // Ignoring the coordinates that stay at zero makes this an estimate for the others alone, which converges faster.
  const gradientChange = after.gradient.map((value, i) => (step[i] === 0 ? 0 : value - before.gradient[i]!));
  return { step, gradientChange, curvature: innerProduct(step, gradientChange) };
}

function difference(a: Float64Array, b: Float64Array): Float64Array {
  return a.map((value, i) => value - b[i]!);
}
