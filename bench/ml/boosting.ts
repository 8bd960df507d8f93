/**
 * npm run bench ml boosting -- [--trees=100] [--master=local[2]] [--params='[{"maxDepth":6}]']
 *
 * Predicts which flights of the nycflights13 data leave over an hour late, from 3 categorical and 10 numeric features,
 * some of which have missing values. Compares the held-out AUC of `gbtClassifier` with that of scikit-learn's
 * HistGradientBoostingClassifier and of LightGBM, with their defaults and the same number of trees, and the CPU
 * time of the three. Needs Python.
 */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { binaryClassificationEvaluator, gbtClassifier } from "volley/ml";
import { installMlPeers } from "../../test/kit/install.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const { values } = parseArgs({
  options: {
    master: { type: "string", default: "local[2]" },
    trees: { type: "string", default: "100" },
    params: { type: "string", default: "[{}]" },
  },
});
const directory = mkdtempSync(join(tmpdir(), "volley-boosting-"));
const path = join(directory, "flights.csv");
const python = installMlPeers();
const script = fileURLToPath(new URL("../peers/boosting.py", import.meta.url));
const env = { ...process.env, OMP_NUM_THREADS: "1" };
type Result = { auc: number; seconds: number };
const output = execFileSync(python, [script, path, values.trees], { encoding: "utf8", env });
const peers = JSON.parse(output) as Record<"scikit-learn" | "LightGBM", Result>;
for (const [name, { auc, seconds }] of Object.entries(peers))
  console.log(`${name}: AUC ${auc.toFixed(4)}, ${seconds.toFixed(1)} CPU seconds`);
const reference = peers["scikit-learn"];

const vc = await VolleyContext.create({ master: values.master, progress: false });
const flights = vc.textFile(path, 2).map((line) => {
  const [isHeldOut, label, ...features] = line.split(",").map(Number);
  return { isHeldOut: isHeldOut === 1, label: label!, features };
});
for (const params of JSON.parse(values.params) as object[]) {
  const before = usageOfTree(process.pid).cpuSeconds;
  const stage = gbtClassifier({ maxIter: Number(values.trees), categoricalFeatures: [0, 1, 2], ...params });
  const model = await stage.fit(flights.filter(({ isHeldOut }) => !isHeldOut));
  const seconds = usageOfTree(process.pid).cpuSeconds - before;
  const auc = await binaryClassificationEvaluator().evaluate(
    model.transform(flights.filter(({ isHeldOut }) => isHeldOut)),
  );
  const gap = `${(auc - reference.auc).toFixed(4)} from scikit-learn (target: -0.005)`;
  const time = `${seconds.toFixed(1)} CPU seconds, ${(seconds / reference.seconds).toFixed(1)} times scikit-learn (target: 5)`;
  console.log(`Volley ${JSON.stringify(params)}: AUC ${auc.toFixed(4)}, ${gap}; ${time}`);
}
await vc.stop();
rmSync(directory, { recursive: true });
