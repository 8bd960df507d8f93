/**
 * Compiles undici's HTTP parser, which is one very large WebAssembly function. By default V8 optimizes it on a
 * background thread after a few requests, and a process that exits in the meantime waits for that to finish. A larger
 * tiering budget postpones the optimization until the process has handled enough requests to benefit from it.
 */
const { setFlagsFromString } = require("node:v8");

/** The default of `--wasm-tiering-budget` by major version of V8. Node 26 has V8 14. */
const DEFAULT_BUDGETS = { 14: 13_000_000 };
exports.DEFAULT_BUDGETS = DEFAULT_BUDGETS;
const LARGE_BUDGET = 100_000_000;

exports.compile = (bytes) => {
  const defaultBudget = DEFAULT_BUDGETS[process.versions.v8.split(".")[0]];
  // The flag has to be restored, both for the user's modules and because V8's code cache is only valid under the flags
  // that it was created with. Flags cannot be read, so unknown versions of V8 are left alone.
  if (defaultBudget === undefined) return new WebAssembly.Module(bytes);
  setFlagsFromString(`--wasm-tiering-budget=${LARGE_BUDGET}`);
  try {
    return new WebAssembly.Module(bytes);
  } finally {
    setFlagsFromString(`--wasm-tiering-budget=${defaultBudget}`);
  }
};
