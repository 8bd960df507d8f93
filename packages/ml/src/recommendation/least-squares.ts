/** Half an iteration of ALS within a partition: a regularized least-squares problem for each id. */

import { Matrix, pseudoInverse } from "ml-matrix";
import { TaskContext } from "volley";
import { innerProduct } from "../math/functions.js";
import type { RatingBlock } from "./rating-blocks.js";

export interface SolverSettings {
  readonly rank: number;
  readonly regParam: number;
  readonly implicitPrefs: boolean;
  readonly alpha: number;
}

/** The factors of a block's ids, one after another, and their terms of the objective. */
export interface FactorBlock {
  readonly factors: Float64Array;
  /** The sum of the weighted squared errors of the block's ids. */
  readonly error: number;
  /** The sum of the penalties on the block's factors. */
  readonly penalty: number;
}

/** Adds `weight * x * x^T` to the lower triangle of `matrix`, where `x` starts at `vectors[from]`. */
export function addOuterProduct(
  matrix: Float64Array,
  vectors: Float64Array,
  from: number,
  rank: number,
  weight: number,
) {
  for (let i = 0; i < rank; i++) {
    const scaled = weight * vectors[from + i]!;
    for (let j = 0; j <= i; j++) matrix[i * rank + j]! += scaled * vectors[from + j]!;
  }
}

/** Vectors per group. Their transpose stays in the processor's fastest cache for any usual rank. */
const GROUP_SIZE = 64;

/**
 * Adds many outer products to a lower triangle. A group of vectors is transposed first, so that each element of the
 * matrix is a dot product that stays in a register, and is stored once per group instead of once per vector.
 */
class OuterProducts {
  readonly #lower: Float64Array;
  readonly #rank: number;
  /** Element `i` of vector `k` is at `i * GROUP_SIZE + k`. An odd rank is padded with zeros. */
  readonly #transposed: Float64Array;
  #count = 0;

  constructor(lower: Float64Array, rank: number) {
    this.#lower = lower;
    this.#rank = rank;
    this.#transposed = new Float64Array((rank + 1) * GROUP_SIZE);
  }

  /** Adds `(scale * x) * (scale * x)^T` by the next `flush`, where `x` starts at `vectors[from]`. */
  add(vectors: Float64Array, from: number, scale: number): void {
    const transposed = this.#transposed;
    for (let i = 0, at = this.#count; i < this.#rank; i++, at += GROUP_SIZE)
      transposed[at] = scale * vectors[from + i]!;
    if (++this.#count === GROUP_SIZE) this.flush();
  }

  /** Computes two rows and two columns at a time, which halves the loads. */
  flush(): void {
    const lower = this.#lower;
    const rank = this.#rank;
    const transposed = this.#transposed;
    for (let i = 0; i < rank; i += 2) {
      for (let j = 0; j <= i; j += 2) {
        let sum00 = 0;
        let sum01 = 0;
        let sum10 = 0;
        let sum11 = 0;
        for (let row = i * GROUP_SIZE, column = j * GROUP_SIZE, end = row + this.#count; row < end; row++, column++) {
          const a0 = transposed[row]!;
          const a1 = transposed[row + GROUP_SIZE]!;
          const b0 = transposed[column]!;
          const b1 = transposed[column + GROUP_SIZE]!;
          sum00 += a0 * b0;
          sum01 += a0 * b1;
          sum10 += a1 * b0;
          sum11 += a1 * b1;
        }
        lower[i * rank + j]! += sum00;
        if (j < i) lower[i * rank + j + 1]! += sum01;
        if (i + 1 === rank) continue;
        lower[(i + 1) * rank + j]! += sum10;
        lower[(i + 1) * rank + j + 1]! += sum11;
      }
    }
    this.#count = 0;
  }
}

/**
 * Solves the normal equations of each id, given the factors that its ratings refer to. With implicit feedback (Hu, Koren
 * and Volinsky, 2008), every pair counts as a preference of 0 with a confidence of 1. `gram`, the sum of the outer
 * products of all factors of the other side, accounts for that, and each rating corrects its own pair.
 */
export function solveBlock(
  { offsets, ratings, sources }: RatingBlock,
  received: Float64Array,
  gram: Float64Array,
  { rank, regParam, implicitPrefs, alpha }: SolverSettings,
): FactorBlock {
  const factors = new Float64Array((offsets.length - 1) * rank);
  const lower = new Float64Array(rank * rank);
  const target = new Float64Array(rank);
  const solve = createSolver(rank);
  const products = new OuterProducts(lower, rank);
  const signal = TaskContext.get()?.signal;
  let error = 0;
  let penalty = 0;
  for (let id = 0; id < offsets.length - 1; id++) {
    signal?.throwIfAborted();
    lower.fill(0).set(implicitPrefs ? gram : []);
    target.fill(0);
    let errorAtZero = 0;
    for (let at = offsets[id]!; at < offsets[id + 1]!; at++) {
      const rating = ratings[at]!;
      const from = sources[at]! * rank;
      const confidence = implicitPrefs ? 1 + alpha * Math.abs(rating) : 1;
      const wanted = implicitPrefs ? Number(rating > 0) : rating;
      products.add(received, from, implicitPrefs ? Math.sqrt(confidence - 1) : 1);
      for (let i = 0; i < rank; i++) target[i]! += confidence * wanted * received[from + i]!;
      errorAtZero += confidence * wanted * wanted;
    }
    products.flush();
    const ridge = regParam * (offsets[id + 1]! - offsets[id]!);
    const factor = solve(lower, ridge, target);
    factors.set(factor, id * rank);
    // At the minimum, the error plus the penalty is the error at zero minus the product of the solution and the target.
    const ownPenalty = ridge * innerProduct(factor, factor);
    penalty += ownPenalty;
    error += errorAtZero - innerProduct(factor, target) - ownPenalty;
  }
  return { factors, error, penalty };
}

/**
 * Returns a function that solves `(A + ridge * I) x = b`, given the lower triangle of the symmetric matrix A. The result
 * is valid until the next call.
 */
function createSolver(rank: number): (lower: Float64Array, ridge: number, b: Float64Array) => Float64Array {
  const cholesky = new Float64Array(rank * rank);
  const x = new Float64Array(rank);
  return (lower, ridge, b) => {
    if (ridge > 0 && solveByCholesky(lower, ridge, b, cholesky, x)) return x;
    // Without a penalty, an id with few ratings has many solutions, of which the pseudoinverse finds the shortest.
    const matrix = new Matrix(rank, rank);
    for (let i = 0; i < rank; i++) {
      for (let j = 0; j < i; j++) matrix.set(i, j, lower[i * rank + j]!).set(j, i, lower[i * rank + j]!);
      matrix.set(i, i, lower[i * rank + i]! + ridge);
    }
    const solution = pseudoInverse(matrix, 1e-12 * matrix.trace()).mmul(Matrix.columnVector(b));
    return new Float64Array(solution.getColumn(0));
  };
}

/**
 * Writes the solution to `x`, or returns false if the matrix is not positive definite. The decomposition of ml-matrix
 * allocates an array per row, which takes longer than the arithmetic.
 */
function solveByCholesky(lower: Float64Array, ridge: number, b: Float64Array, factor: Float64Array, x: Float64Array) {
  const rank = x.length;
  for (let i = 0; i < rank; i++) {
    let residual = b[i]!;
    for (let j = 0; j <= i; j++) {
      let sum = lower[i * rank + j]! + (i === j ? ridge : 0);
      for (let k = 0; k < j; k++) sum -= factor[i * rank + k]! * factor[j * rank + k]!;
      if (i === j && !(sum > 0)) return false;
      factor[i * rank + j] = i === j ? Math.sqrt(sum) : sum / factor[j * rank + j]!;
      if (j < i) residual -= factor[i * rank + j]! * x[j]!;
    }
    x[i] = residual / factor[i * rank + i]!;
  }
  for (let i = rank - 1; i >= 0; i--) {
    for (let k = i + 1; k < rank; k++) x[i]! -= factor[k * rank + i]! * x[k]!;
    x[i]! /= factor[i * rank + i]!;
  }
  return true;
}
