/** Machine learning on RDDs of row objects, with the formulas of Spark's spark.ml. See docs/libraries/ml.md. */

export { type NaiveBayesModel, type NaiveBayesParams, naiveBayes } from "./bayes/naive-bayes.js";
export { type GbtFields, type GbtParams, gbtClassifier, gbtRegressor } from "./boosting/gradient-boosting.js";
export { type KMeansModel, type KMeansParams, type KMeansSummary, kMeans } from "./clustering/k-means.js";
export type { Id, Numeric } from "./data/columns.js";
export { type SparseVector, toArray, type Vector, type VectorLike } from "./data/vector.js";
export {
  type BinaryClassificationEvaluatorParams,
  binaryClassificationEvaluator,
  type ScoreColumn,
} from "./evaluation/binary-classification-evaluator.js";
export type { ClassMetrics } from "./evaluation/class-metrics.js";
export { type ClassificationReport, classificationReport } from "./evaluation/classification-report.js";
export { type ClusteringEvaluatorParams, clusteringEvaluator } from "./evaluation/clustering-evaluator.js";
export type { Evaluator } from "./evaluation/evaluator.js";
export {
  type MulticlassClassificationEvaluatorParams,
  type MulticlassMetric,
  multiclassClassificationEvaluator,
} from "./evaluation/multiclass-classification-evaluator.js";
export { type RegressionEvaluatorParams, regressionEvaluator } from "./evaluation/regression-evaluator.js";
export { type BucketizerParams, bucketizer } from "./features/bucketizer.js";
export { type CountVectorizerModel, type CountVectorizerParams, countVectorizer } from "./features/count-vectorizer.js";
export { type HashingTFParams, hashingTF } from "./features/hashing-tf.js";
export { type IdfModel, type IdfParams, idf } from "./features/idf.js";
export { type ImputerInput, type ImputerModel, type ImputerParams, imputer } from "./features/imputer.js";
export { type IndexToStringModel, type IndexToStringParams, indexToString } from "./features/index-to-string.js";
export { type MinMaxScalerModel, type MinMaxScalerParams, minMaxScaler } from "./features/min-max-scaler.js";
export { type NGramParams, nGram } from "./features/n-gram.js";
export { type NormalizerParams, normalizer } from "./features/normalizer.js";
export { type OneHotEncoderModel, type OneHotEncoderParams, oneHotEncoder } from "./features/one-hot-encoder.js";
export { type PcaModel, type PcaParams, pca } from "./features/pca.js";
export {
  type QuantileDiscretizerModel,
  type QuantileDiscretizerParams,
  quantileDiscretizer,
} from "./features/quantile-discretizer.js";
export { type StandardScalerModel, type StandardScalerParams, standardScaler } from "./features/standard-scaler.js";
export { ENGLISH_STOP_WORDS, type StopWordsRemoverParams, stopWordsRemover } from "./features/stop-words-remover.js";
export { type StringIndexerModel, type StringIndexerParams, stringIndexer } from "./features/string-indexer.js";
export { type TokenizerParams, tokenizer } from "./features/tokenizer.js";
export { type VectorAssemblerParams, vectorAssembler } from "./features/vector-assembler.js";
export type { LinearParams } from "./linear/elastic-net.js";
export { type LinearRegressionModel, linearRegression } from "./linear/linear-regression.js";
export {
  type LogisticRegressionModel,
  type LogisticRegressionParams,
  logisticRegression,
} from "./linear/logistic-regression.js";
export { type LoadedModel, type LoadOptions, loadModel, modelFromJSON } from "./model/model.js";
export type {
  AnyStage,
  Classifier,
  Column,
  Columns,
  ColumnsOf,
  CompositeModel,
  DistributedModel,
  DroppedUnder,
  FeatureModel,
  FeatureParams,
  HandleInvalid,
  InputOf,
  Learner,
  LearnerParams,
  MissingUnder,
  Model,
  ModelColumns,
  ModelJSON,
  ModelOf,
  Regressor,
  RowWith,
  Stage,
  ValueOfColumn,
  WithColumns,
} from "./model/types.js";
export {
  type AssociationRule,
  type FpGrowthModel,
  type FpGrowthParams,
  type FpGrowthStage,
  fpGrowth,
} from "./patterns/fp-growth.js";
export type { FrequentItemset, Item } from "./patterns/frequent-itemsets.js";
export { type AlsModel, type AlsParams, type AlsStage, als } from "./recommendation/als.js";
export type { Factor } from "./recommendation/factorize.js";
export type { Recommendation, Recommendations, RecommendOptions } from "./recommendation/recommend.js";
export {
  bucketedRandomProjectionLSH,
  type LshModel,
  type LshParams,
  minHashLSH,
  type RandomProjectionParams,
  type SimilarPair,
} from "./similarity/lsh.js";
export { type NearestNeighborsParams, nearestNeighborsJoin } from "./similarity/nearest-neighbors-join.js";
export { correlation } from "./statistics/correlation.js";
export { summarize } from "./statistics/summarize.js";
export type { Summary } from "./tasks/moments.js";
export type { FitOptions, IterationReport } from "./tasks/run.js";
export {
  type DecisionTreeClassificationModel,
  type DecisionTreeFields,
  type DecisionTreeRegressionModel,
  decisionTreeClassifier,
  decisionTreeRegressor,
} from "./trees/decision-tree.js";
export type {
  TreeEnsembleClassifier,
  TreeEnsembleFields,
  TreeEnsembleRegressor,
  TreeParams,
} from "./trees/ensemble.js";
export { type RandomForestParams, randomForestClassifier, randomForestRegressor } from "./trees/random-forest.js";
export {
  type CrossValidatorModel,
  type CrossValidatorParams,
  crossValidator,
  type ParamGrid,
} from "./workflow/cross-validator.js";
export {
  defineStage,
  type ElementOf,
  type EstimatorDefinition,
  type EstimatorFactory,
  type MultipleInputParams,
  type TransformerDefinition,
  type TransformerFactory,
  type UserModel,
} from "./workflow/define-stage.js";
export { pipeline } from "./workflow/pipeline.js";
export type {
  NamedFeatures,
  Pipeline,
  PipelineInput,
  PipelineModel,
  PipelineOutput,
  RequireColumns,
} from "./workflow/pipeline-types.js";
