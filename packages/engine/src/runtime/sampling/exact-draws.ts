/** Selects which rows of each key in a partition are sampled, given the number to draw per key. */

import { VolleyError } from "../../lib/errors.js";
import { KeyMap } from "../../lib/keys/key-map.js";
import { mixSeed, Prng } from "../../lib/math/prng.js";

interface RemainingDraws {
  rows: number;
  drawn: number;
  readonly random: Prng;
  /** When sampling with replacement, the number of times each row is drawn, keyed by how many rows follow it. */
  readonly times: ReadonlyMap<number, number> | undefined;
}

export class ExactDraws {
  readonly #remaining = new KeyMap<unknown, RemainingDraws>();

  constructor(
    quotas: readonly (readonly [key: unknown, rows: number, drawn: number])[],
    seed: number,
    partition: number,
    withReplacement: boolean,
  ) {
    for (const [index, [key, rows, drawn]] of quotas.entries()) {
      const random = new Prng(mixSeed(seed, partition, index));
      this.#remaining.set(key, {
        rows,
        drawn,
        random,
        times: withReplacement ? drawRows(rows, drawn, random) : undefined,
      });
    }
  }

  /** Returns the number of times the key's next row is drawn. */
  next(key: unknown): number {
    const remaining = this.#remaining.get(key);
    if (remaining === undefined || remaining.rows === 0) {
      throw new VolleyError(
        "NONDETERMINISTIC_OUTPUT",
        "the rows of sampleByKeyExact differ from those that it counted. Its functions return different rows each time, so call cache() before this method",
      );
    }
    remaining.rows--;
    if (remaining.times !== undefined) return remaining.times.get(remaining.rows) ?? 0;
    // Knuth's algorithm S: every remaining row is equally likely to be selected.
    if (remaining.random.nextDouble() * (remaining.rows + 1) >= remaining.drawn) return 0;
    remaining.drawn--;
    return 1;
  }
}

function drawRows(rows: number, drawn: number, random: Prng): ReadonlyMap<number, number> {
  const times = new Map<number, number>();
  for (let draw = 0; draw < drawn; draw++) {
    const row = random.nextInt(rows);
    times.set(row, (times.get(row) ?? 0) + 1);
  }
  return times;
}
