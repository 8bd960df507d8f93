import * as z from "zod";
import { compareIds, readStrings } from "../data/columns.js";
import { countIndices, type SparseVector } from "../data/vector.js";
import { valueFeatures } from "../model/features.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, FeatureParams, Stage } from "../model/types.js";
import { increment, withArgs } from "../tasks/kernel.js";
import { noRows } from "../tasks/run.js";

/** The parameters of `countVectorizer`. */
export interface CountVectorizerParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The largest number of terms to keep. Default: 262,144. */
  readonly vocabSize?: number | undefined;
  /** The number of rows that a term must occur in, or their share if it is below 1. Default: 1. */
  readonly minDF?: number | undefined;
  /** Uses 1 instead of the count for each term that occurs. Default: false. */
  readonly binary?: boolean | undefined;
}

/** The model of `countVectorizer`. */
export interface CountVectorizerModel<In extends string, Out extends string>
  extends FeatureModel<In, readonly string[], Out, SparseVector> {
  /** The term of each index: the most frequent first, and ties in alphabetical order. */
  readonly vocabulary: string[];
}

const PARAMS = {
  ...featureColumns,
  vocabSize: z.int32().min(1).default(262_144),
  minDF: z.number().min(0).default(1),
  binary: z.boolean().default(false),
};

type Frequencies = [occurrences: number, documents: number];
type Term = [term: string, frequencies: Frequencies];

/**
 * Learns a vocabulary, and counts its terms in a sparse vector. Other terms are ignored.
 *
 * @example countVectorizer({ inputCol: "words", outputCol: "counts", minDF: 2 })
 * @see Spark's CountVectorizer
 */
export function countVectorizer<In extends string, Out extends string>(
  params: CountVectorizerParams<In, Out>,
): NoInfer<Stage<Column<In, readonly string[]>, CountVectorizerModel<In, Out>>> {
  const settings = parseParams("countVectorizer", params, PARAMS);
  const { inputCol, minDF, vocabSize } = settings;
  return createStage("countVectorizer", async (run, rows) => {
    const minDocuments = minDF >= 1 ? minDF : minDF * (await rows.count(run.action));
    const terms = await rows
      .flatMap(withArgs(termsOfRow, inputCol))
      .reduceByKey(addFrequencies)
      .filter(withArgs(occursIn, minDocuments))
      .takeOrdered(vocabSize, byOccurrences, run.action);
    if (terms.length === 0 && (await rows.isEmpty(run.action))) throw noRows(run);
    return model({ ...settings, vocabulary: terms.map(([term]) => term) });
  });
}

function termsOfRow(column: string, row: unknown): Term[] {
  const counts = new Map<string, number>();
  for (const term of readStrings(row, column)) increment(counts, term);
  return Array.from(counts, ([term, count]) => [term, [count, 1]]);
}

function addFrequencies(a: Frequencies, b: Frequencies): Frequencies {
  return [a[0] + b[0], a[1] + b[1]];
}

function occursIn(minDocuments: number, [, [, documents]]: Term): boolean {
  return documents >= minDocuments;
}

function byOccurrences(a: Term, b: Term): number {
  return b[1][0] - a[1][0] || compareIds(a[0], b[0]);
}

const model = defineModel(
  "countVectorizer",
  { ...PARAMS, vocabulary: z.array(z.string()) },
  {
    features: ({ inputCol, vocabulary }, input) =>
      valueFeatures(input(inputCol), vocabulary.length, (index) => vocabulary[index] ?? ""),
    step({ inputCol, outputCol, vocabulary, binary }) {
      const indices = new Map(vocabulary.map((term, index) => [term, index]));
      return (row) => {
        const found = readStrings(row, inputCol).flatMap((term) => indices.get(term) ?? []);
        row[outputCol] = countIndices(vocabulary.length, found, binary);
      };
    },
  },
);
