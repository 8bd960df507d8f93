import type { OptimizationName, Optimizations } from "../../lib/optimizations.js";
import type { Pipeline } from "../ir/pipeline.js";
import { arrayPooling } from "./array-pooling.js";
import { bufferReuse } from "./buffer-reuse.js";
import { byteScan } from "./byte-scan.js";
import { columnPruning } from "./column-pruning.js";
import { copyElision } from "./copy-elision.js";
import { lateMaterialization } from "./late-materialization.js";
import type { Pass } from "./pass.js";
import { scalarReplacement } from "./scalar-replacement.js";

/** The passes, in the order in which they run. */
const PASSES: readonly Pass[] = [
  copyElision,
  byteScan,
  lateMaterialization,
  columnPruning,
  bufferReuse,
  scalarReplacement,
  arrayPooling,
];

/** Runs the enabled passes. Returns the rewritten pipeline and the names of the passes that changed it. */
export function runPasses(
  original: Pipeline,
  enabled: Optimizations,
): { readonly pipeline: Pipeline; readonly fired: readonly OptimizationName[] } {
  const fired: OptimizationName[] = [];
  let pipeline = original;
  for (const pass of PASSES.filter(({ name }) => enabled.has(name))) {
    const rewritten = pass.run(pipeline);
    if (rewritten !== pipeline) fired.push(pass.name);
    pipeline = rewritten;
  }
  return { pipeline, fired };
}
