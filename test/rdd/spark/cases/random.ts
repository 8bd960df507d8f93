/**
 * Chains of random steps. Compares the final number of partitions, the partitioner and the rows. Rows are compared per
 * partition unless their placement and order depend on Spark's key hashing.
 */

import { Prng } from "@volley/engine/lib/math/prng.js";
import { area } from "../kit/area.ts";
import { type Pair, randomChain } from "../kit/random-chain.ts";

export const { programs, program } = area("random");

const CHAINS = Number(process.env["CHAINS"] ?? 160);
const STEPS_MAX = 6;

for (let seed = 1; seed <= CHAINS; seed++) {
  const { scala, volley, exact } = randomChain(new Prng(seed * 7919), STEPS_MAX);
  const seen = exact ? "r.glom().collect()" : "r.collect().sorted";
  program(
    `seed ${seed}`,
    `val r = ${scala}; Seq[Any](${seen}, r.getNumPartitions, t.partitionerOf(r), r.count())`,
    async (vc, t) => {
      const r = volley(vc);
      const found = exact ? await r.glom().collect() : inOrder(await r.collect());
      return [found, await r.getNumPartitions(), t.partitionerOf(r), await r.count()];
    },
  );
}

/** Sorts numbers or number pairs numerically. */
function inOrder(rows: readonly unknown[]): unknown[] {
  const order = (a: unknown, b: unknown): number => {
    if (typeof a === "number") return a - (b as number);
    const [[ak, av], [bk, bv]] = [a as Pair, b as Pair];
    return ak - bk || av - bv;
  };
  return [...rows].sort(order);
}
