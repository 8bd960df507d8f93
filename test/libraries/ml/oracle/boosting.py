"""Records the predictions of scikit-learn's histogram boosting and of LightGBM. record-boosting.ts passes the questions."""

import json
import sys

import lightgbm
import numpy as np
from sklearn.ensemble import HistGradientBoostingClassifier, HistGradientBoostingRegressor

questions = json.load(sys.stdin)
rows = questions["rows"]
# JSON has null for NaN.
features = np.array([row["features"] for row in rows], dtype=float)


def answer(params):
    labels = np.array([row[params["labelCol"]] for row in rows], dtype=float)
    weights = np.array([row[params["weightCol"]] for row in rows]) if "weightCol" in params else None
    is_regression = params["labelCol"] == "amount"
    leaves, depth, step = params.get("maxLeaves"), params.get("maxDepth"), params["stepSize"]
    if params["peer"] == "scikit-learn":
        booster = HistGradientBoostingRegressor if is_regression else HistGradientBoostingClassifier
        model = booster(max_iter=params["maxIter"], learning_rate=step, max_leaf_nodes=leaves, max_depth=depth, early_stopping=False)
    else:
        booster = lightgbm.LGBMRegressor if is_regression else lightgbm.LGBMClassifier
        model = booster(n_estimators=params["maxIter"], learning_rate=step, num_leaves=leaves, min_data_in_bin=1, min_child_samples=params["minInstancesPerNode"], n_jobs=1, verbose=-1)
    model.fit(features, labels, sample_weight=weights)
    head = features[: questions["recordedRows"]]
    return np.round(model.predict(head) if is_regression else model.predict_proba(head), 7).tolist()


lines = [f"{json.dumps(name)}: {json.dumps(answer(params), separators=(',', ':'))}" for name, params in questions["cases"]]
with open(sys.argv[1], "w", encoding="utf-8") as file:
    file.write("{\n" + ",\n".join(lines) + "\n}\n")
