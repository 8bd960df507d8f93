import type { ActionOptions, RDD } from "volley";
import type { RddLike } from "volley/extend";
import { requireRdd } from "volley/internal";
import * as z from "zod";
import { asRow, type Row } from "../data/columns.js";
import type { SparseVector, VectorLike } from "../data/vector.js";
import { numberedFeatures } from "../model/features.js";
import { defineModel, type ModelKind } from "../model/kinds.js";
import { createModel } from "../model/model.js";
import { column, featureColumns, invalidOption, parseParams, seed } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, RowWith, WithColumns } from "../model/types.js";
import { applyKernel, type Consumer, withArgs } from "../tasks/kernel.js";
import { startRun } from "../tasks/run.js";
import { bucketFinder, familyOf, type LshSettings } from "./hash-families.js";
import { similarityJoin } from "./similarity-join.js";

/** The parameters of `minHashLSH`. */
export interface LshParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The number of tables, or bands. Rows are compared if they share a bucket in any of them. Default: 20. */
  readonly numHashTables?: number | undefined;
  /**
   * The number of hash values that must agree for a shared bucket. By default a join uses the largest number that finds
   * 99% of the pairs at its threshold, and `transform` uses 1.
   */
  readonly bandSize?: number | undefined;
  /** The seed of the hash functions. Default: 0. */
  readonly seed?: number | undefined;
}

/** The parameters of `bucketedRandomProjectionLSH`. */
export interface RandomProjectionParams<In extends string, Out extends string> extends LshParams<In, Out> {
  /** The length of a bucket along a direction. Use at least the threshold of a join, in the units of the vectors. */
  readonly bucketLength: number;
}

/** A result of `approxSimilarityJoin`. */
export interface SimilarPair<A, B> {
  /** The row of the first RDD. */
  readonly datasetA: A;
  /** The row of the second RDD. */
  readonly datasetB: B;
}

/** A model of locality-sensitive hashing. It adds a column with the row's bucket in each table. */
export interface LshModel<In extends string, Out extends string> extends FeatureModel<In, VectorLike, Out, number[]> {
  /**
   * Lazily finds pairs whose distance is below `threshold`, each once and in any order. It may miss some, but every
   * distance is exact. Joining an RDD with itself returns each pair in both orders, and each row with itself. The inputs
   * are read three times, so cache them if they are expensive to compute. They need not be transformed first.
   *
   * @throws INVALID_ARGUMENT for a wrong argument; INVALID_DATA from the action if a row is invalid
   * @example model.approxSimilarityJoin(texts, texts, 0.2).filter(({ datasetA, datasetB }) => datasetA.id < datasetB.id)
   * @see Spark's LSHModel.approxSimilarityJoin
   */
  approxSimilarityJoin<
    A extends RowWith<Column<In, VectorLike>>,
    B extends RowWith<Column<In, VectorLike>>,
    Dist extends string = "distCol",
  >(
    datasetA: RDD<A>,
    datasetB: RDD<B>,
    threshold: number,
    distCol?: Dist,
  ): RDD<SimilarPair<A, B> & Column<NoInfer<Dist>, number>>;
  /**
   * Resolves with the rows that are nearest to `key`, the nearest first and each with its distance. Measuring a row costs
   * less than hashing it, so every row is measured and the result is exact.
   *
   * @throws INVALID_ARGUMENT for a wrong argument; INVALID_DATA if a row is invalid
   * @example await model.approxNearestNeighbors(texts, query.features, 10)
   * @see Spark's LSHModel.approxNearestNeighbors
   */
  approxNearestNeighbors<R extends RowWith<Column<In, VectorLike>>, Dist extends string = "distCol">(
    rows: RddLike<R>,
    key: VectorLike,
    numNearestNeighbors: number,
    distCol?: Dist,
    options?: ActionOptions,
  ): Promise<WithColumns<R, Column<NoInfer<Dist>, number>>[]>;
}

const PARAMS = {
  ...featureColumns,
  numHashTables: z.int().min(1).max(1024).default(20),
  bandSize: z.int().min(1).max(256).optional(),
  seed,
};
const PROJECTION_PARAMS = { ...PARAMS, bucketLength: z.number().gt(0) };
const DISTANCE_COLUMN = column.default("distCol");

type Data = z.output<z.ZodObject<typeof PARAMS>>;

/**
 * Hashing for the Jaccard distance, `1 - |A and B| / |A or B|`, where a vector stands for the set of its non-zero
 * positions. It is a model already, so it needs no `fit`.
 *
 * @example minHashLSH({ inputCol: "features", outputCol: "hashes" }).approxSimilarityJoin(texts, texts, 0.2)
 * @see Spark's MinHashLSH
 */
export function minHashLSH<In extends string, Out extends string>(
  params: LshParams<In, Out>,
): NoInfer<LshModel<In, Out>> {
  return createModel(minHashModel(parseParams("minHashLSH", params, PARAMS)));
}

/**
 * Hashing for the Euclidean distance. It is a model already, so it needs no `fit`.
 *
 * @example bucketedRandomProjectionLSH({ inputCol: "features", outputCol: "hashes", bucketLength: 2 })
 * @see Spark's BucketedRandomProjectionLSH
 */
export function bucketedRandomProjectionLSH<In extends string, Out extends string>(
  params: RandomProjectionParams<In, Out>,
): NoInfer<LshModel<In, Out>> {
  return createModel(projectionModel(parseParams("bucketedRandomProjectionLSH", params, PROJECTION_PARAMS)));
}

function join(data: Data, a: RDD<unknown>, b: RDD<unknown>, threshold: number, distCol?: string): RDD<unknown> {
  const name = "approxSimilarityJoin";
  for (const rows of [a, b]) requireRdd(rows, name);
  const shape = {
    threshold: z.union([z.number().gt(0), z.literal(Infinity)]),
    distCol: DISTANCE_COLUMN.refine((given) => !/^dataset[AB]$/.test(given), "this name is reserved"),
  };
  return similarityJoin(a, b, { ...data, ...parseParams(name, { threshold, distCol }, shape) });
}

function nearest(
  data: Data,
  rows: RddLike<unknown>,
  key: unknown,
  numNearestNeighbors: number,
  distCol?: string,
  options: ActionOptions = {},
): Promise<Row[]> {
  return startRun("approxNearestNeighbors", rows, options, (run, rdd) => {
    const shape = { numNearestNeighbors: z.int().min(1), distCol: DISTANCE_COLUMN };
    const given = parseParams(run.name, { numNearestNeighbors, distCol }, shape);
    let point: SparseVector;
    try {
      point = familyOf({ ...data, inputCol: "key" }).read({ key });
    } catch (error) {
      throw invalidOption(run.name, (error as Error).message);
    }
    const measured = applyKernel(run.name, rdd, measureRows, { ...data, point, distCol: given.distCol });
    return measured.takeOrdered(numNearestNeighbors, withArgs(byColumn, given.distCol), run.action);
  });
}

function measureRows(
  args: LshSettings & { point: SparseVector; distCol: string },
  emit: (row: Row) => void,
): Consumer<unknown> {
  const { point, distCol } = args;
  const family = familyOf(args);
  return { add: (row) => emit({ ...asRow(row), [distCol]: family.distance(point, family.read(row, point.size)) }) };
}

function byColumn(name: string, a: Row, b: Row): number {
  return (a[name] as number) - (b[name] as number);
}

const KIND = {
  features: ({ outputCol, numHashTables }) => numberedFeatures(outputCol, numHashTables),
  fields: (data) => ({ approxSimilarityJoin: withArgs(join, data), approxNearestNeighbors: withArgs(nearest, data) }),
  step(data) {
    const family = familyOf(data);
    const bucketsOf = bucketFinder(family, data.numHashTables, data.bandSize ?? 1);
    return (row) => {
      row[data.outputCol] = bucketsOf(family.read(row));
    };
  },
} satisfies ModelKind<Data>;

const minHashModel = defineModel("minHashLSH", PARAMS, KIND);
const projectionModel = defineModel("bucketedRandomProjectionLSH", PROJECTION_PARAMS, KIND);
