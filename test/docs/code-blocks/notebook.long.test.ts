/** Runs the cells of docs/guide/notebooks.md in a real Jupyter kernel. */

import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { buildTypes } from "../../../scripts/build-types.mjs";
import { ROOT } from "../../../scripts/workspace.mjs";
import { INSTALL_TIMEOUT_MS, installNpm, installPython } from "../../kit/install.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";

it("the notebook prints a table and shows a chart", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const [tools, python] = [installNpm("tslab", "tslab@1"), installPython("jupyter", "nbconvert", "jupyter_client")];
  const cwd = temporaryDirectory();
  for (const directory of ["node_modules/volley/dist", "kernels/jslab"])
    mkdirSync(join(cwd, directory), { recursive: true });
  for (const name of ["@observablehq", "linkedom", "vega-datasets"])
    symlinkSync(join(ROOT, "node_modules", name), join(cwd, "node_modules", name));
  symlinkSync(join(tools, "tslab"), join(cwd, "node_modules/tslab"));
  // The kernel checks cells against the published types, which the workspace has only after a full build.
  buildTypes(join(cwd, "node_modules/volley/dist"));
  const manifest = { main: join(ROOT, "packages/volley/dist/index.cjs"), types: "dist/types/volley/index.d.ts" };
  writeFileSync(join(cwd, "node_modules/volley/package.json"), JSON.stringify(manifest));
  const argv = [join(tools, ".bin/tslab"), "kernel", "--config-path", "{connection_file}", "--js"];
  writeFileSync(
    join(cwd, "kernels/jslab/kernel.json"),
    JSON.stringify({ argv, display_name: "JavaScript", language: "javascript" }),
  );
  const cells = readFileSync(join(import.meta.dirname, "notebook-cells.txt"), "utf8")
    .split("// %%\n")
    .map((source) => ({ cell_type: "code", source, metadata: {}, outputs: [], execution_count: null }));
  writeFileSync(join(cwd, "main.ipynb"), JSON.stringify({ cells, metadata: {}, nbformat: 4, nbformat_minor: 4 }));

  const args = ["--execute", "--ExecutePreprocessor.kernel_name=jslab", "--to", "markdown", "--stdout", "main.ipynb"];
  const env = { ...process.env, HOME: cwd, JUPYTER_PATH: cwd };
  const { stdout } = await promisify(execFile)(join(python, "jupyter-nbconvert"), args, { cwd, env });
  expect(stdout).toMatch(/\| 2012-01-01 .*only showing the first 3 rows.*<svg .*drizzle/s);
});
