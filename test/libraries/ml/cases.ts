/** The cases that Spark and scikit-learn have answered. A stage's name is that of its class in Spark. */

import type { DATA } from "./data.ts";

export interface Case {
  readonly stage: string;
  readonly data: keyof typeof DATA;
  readonly params: Record<string, unknown>;
  /** The allowed difference from Spark, relative to the larger of the value and 1. */
  readonly tolerance?: number;
}

/** The number of rows, from the start of the data, whose transformed columns are recorded. */
export const RECORDED_ROWS = 12;

export const nameOf = ({ stage, data, params }: Case) => `${stage} on ${data} with ${JSON.stringify(params)}`;

export function cases(
  stage: string,
  data: Case["data"],
  common: object,
  variants: object[] = [{}],
  tolerance = 1e-9,
): Case[] {
  return variants.map((variant) => ({ stage, data, params: { ...common, ...variant }, tolerance }));
}

const from = (inputCol: string) => ({ inputCol, outputCol: "output" });
const PRECISE = { tol: 1e-10, maxIter: 500 };
const WEIGHTED = { weightCol: "weight" };
const PENALTIES = [
  { regParam: 0.05, elasticNetParam: 0.5 },
  {},
  { regParam: 0.1 },
  { regParam: 0.08, elasticNetParam: 1 },
  { regParam: 0.05, elasticNetParam: 0.3, standardization: false },
  { regParam: 0.1, fitIntercept: false },
];

/** Stages without randomness, whose models must equal Spark's. */
export const EXACT_CASES: Case[] = [
  ...cases("stringIndexer", "records", from("country")),
  ...cases("oneHotEncoder", "records", from("category"), [{}, { dropLast: false }]),
  ...cases("vectorAssembler", "records", { inputCols: ["height", "counts", "category"], outputCol: "output" }),
  ...cases("standardScaler", "table", from("features"), [{}, { withMean: true }, { withMean: true, withStd: false }]),
  ...cases("minMaxScaler", "table", from("features"), [{}, { min: -2, max: 3 }]),
  ...cases("imputer", "records", from("age"), [{ strategy: "median" }, {}, { strategy: "mode" }]),
  ...cases("bucketizer", "records", from("category"), [{ splits: [0, 1, 3, 4] }]),
  ...cases("tokenizer", "records", from("text")),
  ...cases("hashingTF", "records", from("words"), [{ numFeatures: 11, binary: true }, {}]),
  ...cases("countVectorizer", "records", from("words"), [{ vocabSize: 4 }, { minDF: 0.3, binary: true }]),
  ...cases("idf", "records", from("counts"), [{}, { minDocFreq: 70 }]),
  ...cases("pca", "table", from("features"), [{ k: 3 }], 1e-8),
  ...cases("linearRegression", "table", { labelCol: "amount", ...PRECISE }, PENALTIES, 1e-4),
  ...cases("linearRegression", "table", { labelCol: "amount" }, [{}], 1e-6),
  ...cases("linearRegression", "wide", { labelCol: "amount", ...PRECISE }, PENALTIES.slice(0, 1), 1e-4),
  ...cases("logisticRegression", "table", PRECISE, [...PENALTIES, { regParam: 0.1, threshold: 0.3 }], 1e-4),
  ...cases("logisticRegression", "table", { labelCol: "kind", ...PRECISE }, PENALTIES.slice(0, 3), 1e-4),
  ...cases("logisticRegression", "table", PRECISE, [{ family: "multinomial", regParam: 0.1 }], 1e-4),
  ...cases("naiveBayes", "records", { featuresCol: "counts" }, [{}, { smoothing: 0.25 }]),
  ...cases("naiveBayes", "records", { featuresCol: "flags", modelType: "bernoulli" }),
  ...cases("naiveBayes", "blobs", { labelCol: "cluster", modelType: "gaussian" }, [{}], 1e-5),
  ...cases("decisionTreeClassifier", "table", { minInstancesPerNode: 8 }, [
    {},
    { labelCol: "kind", impurity: "entropy", maxBins: 300 },
    { minInfoGain: 0.03, maxDepth: 8 },
    { maxDepth: 0 },
  ]),
  ...cases("decisionTreeRegressor", "table", { labelCol: "amount", minInstancesPerNode: 8 }, [{}, { maxBins: 1000 }]),
  ...cases("nGram", "records", from("words"), [{}, { n: 3 }]),
  ...cases("stopWordsRemover", "records", from("words"), [{}, { stopWords: ["volley", "spark"], caseSensitive: true }]),
  ...cases("normalizer", "table", from("features"), [{}, { p: 1 }, { p: 3.5 }]),
  ...cases("indexToString", "records", from("category"), [{ labels: ["a", "b", "c", "d", "e"] }]),
  ...cases("quantileDiscretizer", "records", { ...from("height"), relativeError: 1e-5 }, [{ numBuckets: 7 }, {}]),
  ...cases("oneHotEncoder", "records", { ...from("category"), handleInvalid: "keep" }, [{}, { dropLast: false }]),
  ...cases("linearRegression", "table", { labelCol: "amount", ...WEIGHTED, ...PRECISE }, PENALTIES.slice(0, 2), 1e-4),
  ...cases("linearRegression", "wide", { labelCol: "amount", ...WEIGHTED, ...PRECISE }, PENALTIES.slice(0, 1), 1e-4),
  ...cases("logisticRegression", "table", { regParam: 0.1, ...WEIGHTED, ...PRECISE }, [{}, { labelCol: "kind" }], 1e-4),
  ...cases("naiveBayes", "records", WEIGHTED, [
    { featuresCol: "counts" },
    { featuresCol: "flags", modelType: "bernoulli" },
  ]),
  ...cases("naiveBayes", "table", { ...WEIGHTED, modelType: "gaussian" }, [{}], 1e-5),
  ...cases("fpGrowth", "records", { minSupport: 0.05, minConfidence: 0.6 }),
];

/** Randomized stages. Each is fitted to two thirds of the rows and scored on the others, by the evaluator after it. */
export const QUALITY_CASES: [stage: Case, evaluator: Case][] = [
  [
    cases("randomForestClassifier", "table", { numTrees: 40 })[0]!,
    cases("binaryClassificationEvaluator", "table", {})[0]!,
  ],
  [
    cases("randomForestRegressor", "table", { labelCol: "amount", numTrees: 40, subsamplingRate: 0.8 })[0]!,
    cases("regressionEvaluator", "table", { labelCol: "amount" })[0]!,
  ],
  [cases("kMeans", "blobs", { k: 6 })[0]!, cases("clusteringEvaluator", "blobs", {})[0]!],
  [
    cases("als", "ratings", { rank: 3, regParam: 0.05, maxIter: 12 })[0]!,
    cases("regressionEvaluator", "ratings", { labelCol: "rating" })[0]!,
  ],
];

const metrics = (...names: string[]) => names.map((metricName) => ({ metricName }));

export const EVALUATOR_CASES: Case[] = [
  ...cases("regressionEvaluator", "scored", { predictionCol: "score" }, metrics("rmse", "mse", "mae", "r2")),
  ...cases("binaryClassificationEvaluator", "scored", {}, metrics("areaUnderROC", "areaUnderPR")),
  ...cases(
    "multiclassClassificationEvaluator",
    "scored",
    { labelCol: "kind" },
    metrics("f1", "accuracy", "weightedPrecision", "weightedRecall", "logLoss"),
  ),
  ...cases("clusteringEvaluator", "blobs", { predictionCol: "cluster" }, [{}, WEIGHTED]),
  ...cases("regressionEvaluator", "scored", { predictionCol: "score", ...WEIGHTED }, metrics("rmse", "mae", "r2")),
  ...cases("binaryClassificationEvaluator", "scored", WEIGHTED, metrics("areaUnderROC")),
  ...cases(
    "multiclassClassificationEvaluator",
    "scored",
    { labelCol: "kind", metricLabel: 1, ...WEIGHTED },
    metrics("f1", "accuracy", "logLoss", "precisionByLabel", "recallByLabel", "fMeasureByLabel"),
  ),
];
