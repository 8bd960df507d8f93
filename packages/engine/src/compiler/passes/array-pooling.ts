import { functionsIn, pooledSource } from "../../analysis/array-allocations.js";
import { keepsNoReferences } from "../../analysis/effects.js";
import type { Pass } from "./pass.js";

/**
 * Reuses the typed arrays that user functions allocate for each row, with `new`, `from`, `map` or `slice`. The task runs
 * rewritten copies of the functions, which take their arrays from a pool (array-pool.ts). If the arrays turn out to
 * be plain ones, it runs other copies, in which `map` is a loop.
 *
 * Precondition: the sink is a fold, a table of folds or a block, the rows are plain data, and no function can hold on to an object except
 * through its result. Between two rows, an array is then in use only if the sink can reach it.
 *
 * Gain: about 4x in CPU time on the gradient of cached vectors of 16 numbers, and 1.6x on caching them.
 */
export const arrayPooling: Pass = {
  name: "arrayPooling",
  run(pipeline) {
    const { scan, sinkCapabilities } = pipeline;
    const mayRunCode = scan.kind === "records" || (scan.kind === "custom" && !scan.isRange);
    if (mayRunCode || !sinkCapabilities.includes("releasesArrays")) return pipeline;
    const bindings = pipeline.bindings();
    if (bindings === undefined || !bindings.every(keepsNoReferences)) return pipeline;
    const pooledSources = functionsIn(bindings).flatMap((info) => {
      const typed = pooledSource(info, "typed");
      return typed === undefined ? [] : [[info.source, typed, pooledSource(info, "plain") ?? info.source] as const];
    });
    return pooledSources.length === 0 ? pipeline : { ...pipeline, pooledSources };
  },
};
