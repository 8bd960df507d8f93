/** A global setup for Vitest that keeps the bundles up to date, because tests start executors from the built files. */
import { ensureBundled } from "./setup.mjs";

export default async function setup(project) {
  project?.onTestsRerun(rebuild);
  await rebuild();
}

async function rebuild() {
  try {
    await ensureBundled();
  } catch (error) {
    // Unit tests can still run, and watch mode survives a syntax error. The run fails, since the bundles are stale.
    console.error(`Bundling failed, so tests that start processes use an earlier build or none.\n${error.message}`);
    process.exitCode = 1;
  }
}
