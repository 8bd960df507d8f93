/**
 * Samples exactly ceil(fraction * n) pairs per key, like Spark's sampleByKeyExact. The rows of each key are first
 * counted per partition. The driver then draws a quota for each partition, and each task draws the rows to fill it.
 */

import type { PartitionOperator } from "../../compiler/operator.js";
import { SUBSET_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import { assert } from "../../lib/assert.js";
import { VolleyError } from "../../lib/errors.js";
import { KeyMap } from "../../lib/keys/key-map.js";
import { mixSeed, Prng } from "../../lib/math/prng.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { CountedInput } from "../../runtime/partitions/counted-rows.js";
import { countByKey } from "../actions/count-by-key.js";
import { countingFor, emitCountedInput } from "./counted-input.js";

export interface SampleByKeyExactParams {
  readonly withReplacement: boolean;
  readonly fractions: { get(key: never): number | undefined };
  readonly seed: number;
}

/** A key, its row count in one partition, and the number of those rows to draw. */
type Quota = readonly [key: unknown, rows: number, drawn: number];

type KeyCounts = readonly (readonly [key: unknown, rows: number])[];

const sampleByKeyExactOperator = defineOperator<SampleByKeyExactParams, PartitionOperator<SampleByKeyExactParams>>({
  kind: "sampleByKeyExact",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: SUBSET_FACTS,
  repeats: "row",
  countsInput: true,
  bindings: ({ seed }) => [seed],
  async prepare(node, tools): Promise<readonly [CountedInput, readonly (readonly Quota[])[]]> {
    const byKey = (await tools.run(node.inputs[0]!, {
      ...countingFor(node, countByKey()),
      keepsRows: true,
    })) as readonly KeyCounts[];
    const counts = byKey.map((part) => part.reduce((sum, [, rows]) => sum + rows, 0));
    return [{ rddId: node.id, counts }, drawQuotas(byKey, node.params)];
  },
  lateBindings: (node, metadata) => metadata.prepared(node),
  emit(e, next) {
    const draws = e.let("draws");
    const times = e.let("times");
    e.w.line(
      `${draws} = t.sampling.exactDraws(${e.late(1)}[${e.partition()}], ${e.binding(0)}, ${e.partition()}, ${e.params.withReplacement});`,
    );
    e.iterate(emitCountedInput(e), (row) => {
      const [key] = e.pair(row);
      e.mark(row);
      e.w.line(`${times} = ${draws}.next(${e.code(key)});`);
      e.loop(`for (; ${times} > 0; ${times}--)`, () => next(row));
    });
  },
});

/** Draws the number of rows that each partition contributes for each key. */
function drawQuotas(
  counts: readonly KeyCounts[],
  { fractions, seed, withReplacement }: SampleByKeyExactParams,
): readonly (readonly Quota[])[] {
  const totals = new KeyMap<unknown, { left: number; wanted: number; readonly random: Prng }>();
  for (const part of counts) {
    for (const [key, rows] of part) {
      const total = totals.get(key);
      if (total === undefined) totals.set(key, { left: rows, wanted: 0, random: new Prng(mixSeed(seed, totals.size)) });
      else total.left += rows;
    }
  }
  for (const [key, total] of totals) {
    const fraction = fractions.get(key as never);
    if (typeof fraction !== "number" || !(fraction >= 0))
      throw new VolleyError("INVALID_ARGUMENT", `sampleByKeyExact has no fraction for one of the keys`);
    total.wanted = Math.ceil(total.left * fraction);
  }
  return counts.map((part) =>
    part.map(([key, rows]): Quota => {
      const total = totals.get(key);
      assert(total !== undefined, "every key was counted");
      const drawn = withReplacement
        ? binomial(total.wanted, rows / total.left, total.random)
        : hypergeometric(total.wanted, rows, total.left, total.random);
      total.wanted -= drawn;
      total.left -= rows;
      return [key, rows, drawn];
    }),
  );
}

/** Returns the number of successes in `draws` trials with the given probability. */
function binomial(draws: number, probability: number, random: Prng): number {
  if (probability >= 1) return draws;
  let hits = 0;
  for (let draw = 0; draw < draws; draw++) {
    if (random.nextDouble() < probability) hits++;
  }
  return hits;
}

/** How many of `draws` rows out of `total`, drawn without replacement, are among `marked` ones. */
function hypergeometric(draws: number, marked: number, total: number, random: Prng): number {
  let hits = 0;
  let left = total;
  for (let draw = 0; draw < draws; draw++) {
    if (random.nextDouble() * left < marked - hits) hits++;
    left--;
  }
  return hits;
}

/** Exactly ceil(fraction * n) pairs of each key. */
export function sampleByKeyExact(make: NodeFactory, parent: RddNode, params: SampleByKeyExactParams): RddNode {
  return make(sampleByKeyExactOperator.kind, [parent], params, { partitioner: parent.partitioner });
}
