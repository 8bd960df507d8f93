import * as z from "zod";
import { readStrings } from "../data/columns.js";
import { defineModel } from "../model/kinds.js";
import { createModel } from "../model/model.js";
import { featureColumns, parseParams } from "../model/schemas.js";
import type { FeatureModel, FeatureParams } from "../model/types.js";

/** The parameters of `stopWordsRemover`. */
export interface StopWordsRemoverParams<In extends string, Out extends string> extends FeatureParams<In, Out> {
  /** The words to remove. Default: `ENGLISH_STOP_WORDS`. */
  readonly stopWords?: readonly string[] | undefined;
  /** Whether a token must also have the case of the stop word. Default: false. */
  readonly caseSensitive?: boolean | undefined;
}

/** English articles, pronouns, auxiliary verbs, prepositions, conjunctions and their contractions, in lower case. */
export const ENGLISH_STOP_WORDS: readonly string[] = Object.freeze(
  [
    "a an the this that these those all any both each few more most no other own same some such",
    "he her hers herself him himself his i it its itself me my myself our ours ourselves she",
    "their theirs them themselves they we you your yours yourself yourselves",
    "how what when where which who whom why",
    "am are be been being is was were did do does doing had has have having can cannot could ought should will would",
    "about above after against at before below between by down during for from in into of off on out over",
    "through to under until up with and as because but if nor or so than while",
    "again further here just not now once only then there too very",
    "aren't can't couldn't didn't doesn't don't hadn't hasn't haven't isn't mustn't shan't shouldn't wasn't weren't",
    "won't wouldn't he'd he'll he's i'd i'll i'm i've it's she'd she'll she's they'd they'll they're they've",
    "we'd we'll we're we've you'd you'll you're you've here's how's let's that's there's what's when's where's who's why's",
    // What remains of contractions that are split at the apostrophe.
    "don s t",
  ].flatMap((line) => line.split(" ")),
);

const PARAMS = {
  ...featureColumns,
  stopWords: z.array(z.string()).default([...ENGLISH_STOP_WORDS]),
  caseSensitive: z.boolean().default(false),
};

/**
 * Removes stop words from a list of tokens. It is a model already, so it needs no `fit`.
 *
 * @example stopWordsRemover({ inputCol: "words", outputCol: "terms", stopWords: [...ENGLISH_STOP_WORDS, ""] })
 * @see Spark's StopWordsRemover
 */
export function stopWordsRemover<In extends string, Out extends string>(
  params: StopWordsRemoverParams<In, Out>,
): NoInfer<FeatureModel<In, readonly string[], Out, string[]>> {
  return createModel(model(parseParams("stopWordsRemover", params, PARAMS)));
}

const model = defineModel("stopWordsRemover", PARAMS, {
  features: ({ inputCol }, input) => input(inputCol),
  step({ inputCol, outputCol, stopWords, caseSensitive }) {
    const fold = (word: string) => (caseSensitive ? word : word.toLowerCase());
    const removed = new Set(stopWords.map(fold));
    return (row) => {
      row[outputCol] = readStrings(row, inputCol).filter((token) => !removed.has(fold(token)));
    };
  },
});
