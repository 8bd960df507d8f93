import { SUBSET_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface SampleParams {
  readonly seed: number;
  /** A row is kept if its random number, uniform in [0, 1), falls in [from, until). */
  readonly from: number;
  readonly until: number;
}

const sampleOperator = defineOperator<SampleParams>({
  kind: "sample",
  label: "PartitionwiseSampledRDD",
  shape: "row",
  facts: SUBSET_FACTS,
  bindings: ({ seed, from, until }) => [seed, from, until],
  emit(e) {
    const random = e.let("random");
    const x = e.fresh("x");
    e.w.line(`${random} = t.sampling.randomOf(${e.binding(0)}, ${e.partition()});`);
    return {
      row(row, next) {
        e.w.line(`const ${x} = ${random}.nextDouble();`);
        e.w.block(`if (${x} >= ${e.binding(1)} && ${x} < ${e.binding(2)})`, () => next(row));
      },
    };
  },
});

interface PoissonParams {
  readonly seed: number;
  readonly mean: number;
}

const poissonSampleOperator = defineOperator<PoissonParams>({
  kind: "poissonSample",
  label: "PartitionwiseSampledRDD",
  shape: "row",
  facts: SUBSET_FACTS,
  repeats: "row",
  bindings: ({ seed, mean }) => [seed, mean],
  emit(e) {
    const random = e.let("random");
    const times = e.fresh("times");
    e.w.line(`${random} = t.sampling.randomOf(${e.binding(0)}, ${e.partition()});`);
    return {
      row(row, next) {
        e.loop(`for (let ${times} = ${random}.nextPoisson(${e.binding(1)}); ${times} > 0; ${times}--)`, () =>
          next(row),
        );
      },
    };
  },
});

interface SampleByKeyParams {
  readonly seed: number;
  /** `get(key)` compares keys by value. */
  readonly fractions: { get(key: never): number | undefined };
  readonly withReplacement: boolean;
}

const sampleByKeyOperator = defineOperator<SampleByKeyParams>({
  kind: "sampleByKey",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: SUBSET_FACTS,
  repeats: "row",
  bindings: ({ seed, fractions }) => [seed, fractions],
  emit(e) {
    const random = e.let("random");
    const fraction = e.let("fraction");
    const times = e.fresh("times");
    e.w.line(`${random} = t.sampling.randomOf(${e.binding(0)}, ${e.partition()});`);
    const draws = e.params.withReplacement
      ? `${random}.nextPoisson(${fraction})`
      : `${random}.nextDouble() < ${fraction} ? 1 : 0`;
    return {
      row(row, next) {
        const [key] = e.pair(row);
        e.mark(row);
        e.w.line(`${fraction} = t.checks.fractionOf(${e.binding(1)}, ${e.code(key)});`);
        e.loop(`for (let ${times} = ${draws}; ${times} > 0; ${times}--)`, () => next(row));
      },
    };
  },
});

/**
 * Keeps each row with probability `until - from`. Each seed yields a different sample, and disjoint intervals with the
 * same seed yield disjoint samples.
 */
export function sampleInterval(make: NodeFactory, parent: RddNode, seed: number, from: number, until: number): RddNode {
  return make(sampleOperator.kind, [parent], { seed, from, until }, { partitioner: parent.partitioner });
}

/** Repeats each row a Poisson-distributed number of times. */
export function poissonSample(make: NodeFactory, parent: RddNode, seed: number, mean: number): RddNode {
  return make(poissonSampleOperator.kind, [parent], { seed, mean }, { partitioner: parent.partitioner });
}

/** Samples pairs using the key's fraction as the probability or, with replacement, as the mean number of copies. */
export function sampleByKey(make: NodeFactory, parent: RddNode, params: SampleByKeyParams): RddNode {
  return make(sampleByKeyOperator.kind, [parent], params, { partitioner: parent.partitioner });
}
