/** `npm run record boosting`: records the answers of scikit-learn and LightGBM in `boosting.json`. Needs Python 3. */

import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { installMlPeers } from "../../../kit/install.ts";
import { BOOSTING_CASES, BOOSTING_ROWS } from "../boosting-cases.ts";

const paths = ["boosting.py", "boosting.json"].map((name) => fileURLToPath(new URL(name, import.meta.url)));
execFileSync(installMlPeers(), paths, {
  input: JSON.stringify({ rows: BOOSTING_ROWS, cases: BOOSTING_CASES, recordedRows: 40 }),
  stdio: ["pipe", "inherit", "inherit"],
  env: { ...process.env, OMP_NUM_THREADS: "1" },
});
