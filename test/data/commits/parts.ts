/**
 * Divides the commit tests into 20 parts, which `SEEDS` selects: seed s selects part s mod 20. A point is a request at
 * which a test interrupts a writer. Each part has every twentieth point of every test, and so every store and operation.
 */

import { chooseSeeds } from "../../kit/seeds.ts";

const PART_COUNT = 20;
/** It is coprime to the count, and puts the points of two consecutive parts as far apart as possible. */
const STRIDE = 11;

export interface Selection {
  /** The requests that are points. By default, all are. */
  readonly points?: RegExp;
  /** The parts to run. By default, all run. */
  readonly parts?: readonly number[];
}

export function chooseParts(): number[] {
  return chooseSeeds(`1-${PART_COUNT}`).map((seed) => seed % PART_COUNT);
}

/**
 * Calls `tryPoint` with the points of `parts` in ascending order, until it resolves with false because the writer has
 * ended before that point. Resolves with whether any point was reached. Tests with different values of `testIndex` give
 * their first points to different parts, which keeps the parts equally large.
 */
export async function tryPoints(
  parts: readonly number[] | undefined,
  testIndex: number,
  tryPoint: (point: number) => Promise<boolean>,
): Promise<boolean> {
  let hasReached = false;
  let point = 0;
  for (; ; point++) {
    if (parts !== undefined && !parts.includes((point * STRIDE + testIndex) % PART_COUNT)) continue;
    if (!(await tryPoint(point))) break;
    hasReached = true;
  }
  // A short operation may have no point in these parts. It borrows an earlier one, so that it is still interrupted.
  while (!hasReached && point > 0) {
    point = Math.floor(point / 2);
    hasReached = await tryPoint(point);
  }
  return hasReached;
}
