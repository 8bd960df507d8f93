/** Fits a line to the delays of flights by gradient descent, in a plain loop and as a script with caches and checkpoints. */

import { readFileSync } from "node:fs";
import { type RDD, StorageLevel, type VolleyContext } from "volley";

interface Row {
  readonly error: number;
  readonly distance: number;
}

const FLIGHTS = JSON.parse(readFileSync("node_modules/vega-datasets/data/flights-2k.json", "utf8")) as {
  delay: number;
  distance: number;
}[];
const ROWS: Row[] = FLIGHTS.map(({ delay, distance }) => ({ error: delay * 1000, distance }));
const CHECKPOINT_INTERVAL = 4;
const LAST_DISTANCE = ROWS.at(-1)?.distance;

/** All values are integers, so that sums do not depend on their order. */
const stepOf = (gradient: number, round: number) => Math.round(gradient / 2e9) + (round % 3) - 1;

/** Returns the gradient of each round. */
export function plainRounds(rounds: number): number[] {
  let rows = ROWS;
  let step = 0;
  return Array.from({ length: rounds }, (_, round) => {
    rows = rows.map(({ error, distance }) => ({ error: error - step * distance, distance }));
    const gradient = rows.reduce((sum, { error, distance }) => sum + error * distance, 0);
    step = stepOf(gradient, round);
    return gradient;
  });
}

export interface Variant {
  /** The last round is unpersisted before the next one has been computed. */
  readonly unpersistsEarly?: boolean;
  /** In this round, the helper is wrong for all rows and throws for some. It is then corrected. */
  readonly brokenRound?: number;
  /** The number of weights in each round's broadcast, of which only the first is used. */
  readonly weights?: number;
  readonly afterRound?: (rows: RDD<Row>, round: number) => unknown;
}

export async function volleyRounds(vc: VolleyContext, rounds: number, variant: Variant): Promise<number[]> {
  const correct = (row: Row, step: number) => row.error - step * row.distance;
  const broken = (row: Row) => {
    if (row.distance === LAST_DISTANCE) throw new Error("not yet");
    return 0;
  };
  let update: typeof correct = correct;
  let rows = vc.parallelize(ROWS, 4);
  let step = 0;
  const gradients: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const weights = vc.broadcast(new Float64Array(variant.weights ?? 1).fill(step));
    // Half of the step comes from a variable that later rounds change.
    const next = rows.map((row) => ({ ...row, error: update(row, (weights.value[0]! + step) / 2) }));
    // A local checkpoint survives the loss of an executor only with a second copy.
    if (round % CHECKPOINT_INTERVAL === 0) next.persist(StorageLevel.MEMORY_AND_DISK_2).localCheckpoint();
    else next.cache();
    if (variant.unpersistsEarly) await rows.unpersist();
    const products = next.map(({ error, distance }) => error * distance);
    if (round === variant.brokenRound) {
      update = broken;
      await products.sum().catch(() => undefined);
      update = correct;
    }
    const gradient = await products.sum();
    await rows.unpersist();
    rows = next;
    gradients.push(gradient);
    step = stepOf(gradient, round);
    await variant.afterRound?.(rows, round);
  }
  return gradients;
}
