import type { OptimizationName } from "../../lib/optimizations.js";
import type { Pipeline } from "../ir/pipeline.js";

/**
 * A rewrite of a pipeline that no program can observe. A pass returns the same object if its precondition does not
 * hold. No pass moves, repeats or drops a call of a user function unless the function is proved to be pure and total.
 */
export interface Pass {
  readonly name: OptimizationName;
  run(pipeline: Pipeline): Pipeline;
}
