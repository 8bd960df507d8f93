"""Reads the questions of record.ts from standard input, and writes the answers to the file named by the argument."""

import json
import sys

import numpy as np
import pyspark
import sklearn
from pyspark.ml import Estimator, classification, clustering, evaluation, feature, fpm, recommendation, regression
from pyspark.ml.linalg import Matrix, SparseVector, Vector, Vectors
from pyspark.ml.stat import Correlation, Summarizer
from pyspark.ml.tuning import CrossValidator, ParamGridBuilder
from pyspark.sql import SparkSession, functions
from sklearn.cluster import KMeans
from sklearn.ensemble import HistGradientBoostingClassifier, HistGradientBoostingRegressor
from sklearn.linear_model import Lasso, LogisticRegression
from sklearn.metrics import confusion_matrix, log_loss, mean_squared_error, precision_recall_fscore_support, roc_auc_score
from sklearn.tree import DecisionTreeClassifier, DecisionTreeRegressor

MODULES = [classification, clustering, evaluation, feature, fpm, recommendation, regression]
CLASSES = {name.lower(): getattr(module, name) for module in MODULES for name in module.__all__}
FIELDS = {
    "stringIndexer": ["labels"],
    "standardScaler": ["mean", "std"],
    "minMaxScaler": ["originalMin", "originalMax"],
    "countVectorizer": ["vocabulary"],
    "idf": ["idf"],
    "pca": ["explainedVariance"],
    "linearRegression": ["coefficients", "intercept"],
    "logisticRegression": ["coefficientMatrix", "interceptVector"],
    "naiveBayes": ["pi", "theta", "sigma"],
    "decisionTreeClassifier": ["depth", "numNodes", "featureImportances"],
    "decisionTreeRegressor": ["depth", "numNodes", "featureImportances"],
}
VECTOR_COLUMNS = {"features", "counts", "flags", "rawPrediction", "probability"}

questions = json.load(sys.stdin)
spark = (
    SparkSession.builder.master("local[1]")
    .config("spark.ui.enabled", "false")
    .config("spark.ui.showConsoleProgress", "false")
    .config("spark.sql.shuffle.partitions", "1")
    .config("spark.driver.extraJavaOptions", "-Xss16m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
    .getOrCreate()
)
spark.sparkContext.setLogLevel("ERROR")


def to_frame(rows):
    def convert(name, value):
        if name in VECTOR_COLUMNS:
            return Vectors.dense(value)
        return float(value) if type(value) is int and name not in ("user", "item", "fold") else value

    converted = [{"position": i, **{k: convert(k, v) for k, v in row.items()}} for i, row in enumerate(rows)]
    return spark.createDataFrame(converted).cache()


def plain(value):
    """Converts a value to JSON. Long sparse vectors stay sparse."""
    if isinstance(value, SparseVector) and value.size > 1000:
        return {"size": value.size, "indices": plain(value.indices), "values": plain(value.values)}
    if isinstance(value, (Vector, Matrix)):
        return plain(value.toArray())
    if isinstance(value, (list, np.ndarray)):
        return [plain(element) for element in value]
    if isinstance(value, dict):
        return {key: plain(element) for key, element in value.items()}
    if isinstance(value, (float, np.floating)):
        return float(f"{value:.12g}") if np.isfinite(value) else str(value)
    return int(value) if isinstance(value, np.integer) else value


def create(case):
    stage = CLASSES[case["stage"].lower()](**case["params"])
    # Spark merges leaves that predict the same class by default, which changes their probabilities.
    return stage.setParams(pruneTree=False) if stage.hasParam("pruneTree") else stage


def fit(stage, frame):
    return stage.fit(frame) if isinstance(stage, Estimator) else stage


def exact_answer(case):
    frame = frames[case["data"]]
    model = fit(create(case), frame)
    fields = {name: getattr(model, name) for name in FIELDS.get(case["stage"], [])}
    head = model.transform(frame.where(frame.position < questions["recordedRows"]))
    added = [name for name in head.columns if name not in frame.columns]
    rows = [row.asDict() for row in head.select(added).collect()]
    if case["stage"] == "imputer":
        fields["surrogate"] = model.surrogateDF.first()[0]
    if case["stage"] == "quantileDiscretizer":
        fields["splits"] = model.getSplits()
    if case["stage"] == "pca":
        # The sign of a component is arbitrary. Volley makes its largest element positive.
        components = model.pc.toArray().T
        signs = np.array([np.sign(row[np.abs(row).argmax()]) for row in components])
        fields["pc"] = components * signs[:, None]
        rows = [{"output": row["output"].toArray() * signs} for row in rows]
    if case["stage"] == "fpGrowth":
        for name in ["freqItemsets", "associationRules"]:
            fields[name] = [row.asDict() for row in getattr(model, name).collect()]
    return {"fields": fields, "rows": rows}


def quality_answer(case, evaluator):
    """Returns the metric on held-out rows for several seeds."""
    frame = frames[case["data"]]
    held_out = (functions.floor(frame.position / 7) % 3) == 0
    models = [create(case).setSeed(seed).fit(frame.where(~held_out)) for seed in range(3)]
    return [create(evaluator).evaluate(model.transform(frame.where(held_out))) for model in models]


def statistics():
    table = frames["table"]
    names = ["count", "mean", "variance", "std", "min", "max", "numNonZeros"]
    summary = table.select(Summarizer.metrics(*names).summary(table.features)).first()[0]
    matrices = {method: Correlation.corr(table, "features", method).first()[0] for method in ["pearson", "spearman"]}
    return {"summary": summary.asDict(), **matrices}


def cross_validation():
    stage = regression.LinearRegression(labelCol="amount", tol=1e-10)
    grid = ParamGridBuilder().addGrid(stage.regParam, [1.0, 0.01]).addGrid(stage.elasticNetParam, [0.0, 1.0]).build()
    evaluator = evaluation.RegressionEvaluator(labelCol="amount")
    validator = CrossValidator(estimator=stage, estimatorParamMaps=grid, evaluator=evaluator, foldCol="fold")
    model = validator.fit(frames["table"])
    return {"avgMetrics": model.avgMetrics, "coefficients": model.bestModel.coefficients}


def column(data, name):
    """JSON has null for NaN, which NumPy converts back."""
    return np.array([row[name] for row in questions["data"][data]], dtype=float)


def scikit_learn_trees():
    """Predictions of single trees for their first training rows, and held-out losses of histogram boosting."""
    table, weights = column("table", "features"), column("table", "weight")
    messy, held_out = column("messy", "features"), column("messy", "isHeldOut") == 1
    limits = {"max_depth": 3, "min_samples_leaf": 8, "random_state": 0}
    kept = weights > 0
    classifier = DecisionTreeClassifier(**limits).fit(table[kept], column("table", "kind")[kept], weights[kept])
    regressor = DecisionTreeRegressor(**limits).fit(table[kept], column("table", "amount")[kept], weights[kept])
    with_missing = DecisionTreeRegressor(**limits).fit(messy, column("messy", "amount"))

    def boost(booster, name):
        model = booster(max_iter=30, max_depth=3, categorical_features=[0], early_stopping=False)
        labels = column("messy", name)
        model.fit(messy[~held_out], labels[~held_out])
        if name == "amount":
            return mean_squared_error(labels[held_out], model.predict(messy[held_out]))
        return log_loss(labels[held_out], model.predict_proba(messy[held_out]))

    return {
        "weightedClassifier": classifier.predict_proba(table[kept][:40]),
        "weightedRegressor": regressor.predict(table[kept][:40]),
        "withMissing": with_missing.predict(messy[:40]),
        "label": boost(HistGradientBoostingClassifier, "label"),
        "kind": boost(HistGradientBoostingClassifier, "kind"),
        "amount": boost(HistGradientBoostingRegressor, "amount"),
    }


def spark_categories():
    """A tree that splits categories into subsets."""
    rows = [{**row, "features": [row["features"][0], row["features"][2]]} for row in questions["data"]["messy"]]
    frame = to_frame(rows)
    frame = feature.VectorIndexer(inputCol="features", outputCol="indexed", maxCategories=12).fit(frame).transform(frame)
    common = {"featuresCol": "indexed", "labelCol": "amount", "maxDepth": 3}
    tree = regression.DecisionTreeRegressor(**common).fit(frame)
    return [row.prediction for row in tree.transform(frame.where(frame.position < 40)).collect()]


def scikit_learn_report():
    pair, weights = (column("scored", "kind"), column("scored", "prediction")), column("scored", "weight")
    metrics = precision_recall_fscore_support(*pair, sample_weight=weights)
    return {
        "confusionMatrix": confusion_matrix(*pair, sample_weight=weights),
        **dict(zip(["precision", "recall", "f1", "support"], metrics)),
    }


def scikit_learn():
    table, points = column("table", "features"), column("blobs", "features")
    lasso = Lasso(alpha=0.05, tol=1e-14, max_iter=100_000).fit(table, column("table", "amount"))
    logistic = LogisticRegression(C=1 / (0.02 * len(table)), solver="newton-cholesky", tol=1e-12)
    logistic.fit(table, column("table", "label"))
    k_means = KMeans(n_clusters=4, init=points[:4], n_init=1, tol=0, max_iter=100).fit(points)
    return {
        "lasso": {"coefficients": lasso.coef_, "intercept": lasso.intercept_},
        "logistic": {"coefficients": logistic.coef_[0], "intercept": logistic.intercept_[0]},
        "kMeans": {
            "clusterCenters": k_means.cluster_centers_,
            "summary": {"trainingCost": k_means.inertia_, "clusterSizes": np.bincount(k_means.labels_)},
        },
        "areaUnderROC": roc_auc_score(column("table", "label"), column("table", "amount")),
    }


frames = {name: to_frame(rows) for name, rows in questions["data"].items() if name != "messy"}
answers = {
    "versions": {"pyspark": pyspark.__version__, "scikit-learn": sklearn.__version__},
    "scikit-learn": scikit_learn(),
    "scikit-learn trees": scikit_learn_trees(),
    "scikit-learn report": scikit_learn_report(),
    "categories": spark_categories(),
    "statistics": statistics(),
    "crossValidator": cross_validation(),
    **{case["name"]: create(case).evaluate(frames[case["data"]]) for case in questions["evaluators"]},
    **{case["name"]: quality_answer(case, evaluator) for case, evaluator in questions["quality"]},
    **{case["name"]: exact_answer(case) for case in questions["exact"]},
}
spark.stop()
with open(sys.argv[1], "w", encoding="utf-8") as file:
    lines = [f"{json.dumps(name)}: {json.dumps(plain(answer), separators=(',', ':'))}" for name, answer in answers.items()]
    file.write("{\n" + ",\n".join(lines) + "\n}\n")
