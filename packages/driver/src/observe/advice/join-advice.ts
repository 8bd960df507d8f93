/** Advises a broadcast for a join that has shuffled a large side to meet a small one. */

import type { RddNode } from "@volley/engine/lineage/node.js";
import { formatBytes, formatCount } from "../units.js";
import type { ShuffleAdvice } from "./advice.js";

/** Every task builds its own table of the small side. This is Spark's default for the same decision. */
const SMALL_BYTES_MAX = 10 << 20;
/** Below these, avoiding the shuffle saves too little. */
const LARGE_ROWS_MIN = 100_000;
const SIZE_RATIO_MIN = 10;

/** The inputs of each join that can be broadcast, which are those that it does not preserve. */
const OPERATOR_TO_SMALL_SIDES: Readonly<Record<string, readonly number[]>> = {
  join: [0, 1],
  leftOuterJoin: [1],
  rightOuterJoin: [0],
};

/** Returns one entry for each shuffle of a join. The one that is written last gives the advice. */
export function smallJoinSideAdvice({ kind, site, inputs }: RddNode): ShuffleAdvice[] {
  // A side that was already partitioned has no shuffle of the join's own.
  if (kind !== "join" || !inputs.every((input) => input.kind === "partitionBy" && input.site === site)) return [];
  // The advice outlives this call, and must not keep the lineage from being garbage collected.
  const shuffleIds = inputs.map(({ id }) => id);
  return adviceOfShuffles(shuffleIds, site.operator, String(site));
}

function adviceOfShuffles(shuffleIds: readonly number[], operator: string, site: string): ShuffleAdvice[] {
  const sizes: { rows: number; bytes: number }[] = [];
  const describe = (input: number, rows: number, bytes: number) => {
    sizes[input] = { rows, bytes };
    for (const side of OPERATOR_TO_SMALL_SIDES[operator] ?? []) {
      const small = sizes[side];
      const large = sizes[1 - side];
      if (small === undefined || large === undefined || large.rows < LARGE_ROWS_MIN) continue;
      if (small.bytes > Math.min(SMALL_BYTES_MAX, large.bytes / SIZE_RATIO_MIN)) continue;
      const method = operator === "join" ? "broadcastJoin" : "broadcastLeftOuterJoin";
      const message = `The join shuffled ${formatCount(large.rows)} rows (${formatBytes(large.bytes)}), although its ${side === 0 ? "left" : "right"} side has only ${formatBytes(small.bytes)}. Try large.${method}(small), which does not shuffle the large side.`;
      return { rule: "small-join-side", message, site };
    }
    return undefined;
  };
  return shuffleIds.map((shuffleId, input) => ({ shuffleId, describe: describe.bind(undefined, input) }));
}
