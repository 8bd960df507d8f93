import type { Pass } from "./pass.js";
import { projectionOf, usedPartsOf, useOfRow } from "./row-use.js";

/**
 * Copies each row's numeric vector into one reused array instead of allocating an array per row.
 *
 * Precondition: the vector is only read, and no reference to it outlives the call. If it is read through array
 * methods, `for...of` or a closure, the pipeline must also be pure, because other code could retain it otherwise.
 *
 * Gain: 11.8x on the norms of a million cached vectors of 16 numbers (`npm run bench passes`).
 */
export const bufferReuse: Pass = {
  name: "bufferReuse",
  run(pipeline) {
    const { scan, steps, output } = pipeline;
    if (scan.kind !== "batches" || scan.decodesLate === true) return pipeline;
    const use = useOfRow(scan.row, steps, output);
    // Below the top level this pass refines the projection of `columnPruning`.
    if (use.kind !== "vector" && scan.projection === undefined) return pipeline;
    let reusesBuffers = false;
    let assumesPurity = false;
    const projection = projectionOf(use, (leaf) => {
      // Numbers have no parts, so a list whose elements are pruned is not a numeric vector.
      const isNumeric = leaf.kind === "vector" && (leaf.item.kind === "escapes" || leaf === use);
      if (!isNumeric || (leaf.assumesPurity && !pipeline.isPure())) return { kind: "value", parts: usedPartsOf(leaf) };
      reusesBuffers = true;
      assumesPurity ||= leaf.assumesPurity;
      return { kind: "vector" };
    });
    return reusesBuffers ? { ...pipeline, scan: { ...scan, projection, assumesPurity } } : pipeline;
  },
};
