/** A frame that is used twice has to be computed once if it can vary, so that both uses see the same rows. */

import { hasTrait } from "../expression/footprint.js";
import type { Table } from "../sources/table.js";
import { containsType, type Field, isFloat } from "../types/sql-type.js";
import { type Frame, framesIn, inputsOf, ownFootprint, type ScanFrame } from "./node.js";

/** What the query knows of its frames. */
interface Sources {
  describe(frame: Frame): Promise<Field[]>;
  tableOf(frame: ScanFrame): Table;
}

/** Whether the rows of a frame may depend on chance, on a user's function, or on the order of its input. */
export async function mayVary(root: Frame, sources: Sources): Promise<boolean> {
  for (const frame of framesIn(root)) {
    const footprint = ownFootprint(frame);
    if (hasTrait(footprint, "random", "draw", "udf", "unstable")) return true;
    if (frame.kind === "scan" && sources.tableOf(frame).mayVary === true) return true;
    if (hasTrait(footprint, "sum") && (await hasFloats(frame, sources))) return true;
  }
  return false;
}

/** Whether a node reads or returns floating-point numbers. */
async function hasFloats(frame: Frame, sources: Sources): Promise<boolean> {
  const { columns } = ownFootprint(frame);
  const fields = [...(await sources.describe(frame))];
  for (const input of inputsOf(frame))
    fields.push(...(await sources.describe(input)).filter(({ name }) => columns.has(name.toLowerCase())));
  return fields.some(({ type }) => containsType(type, isFloat));
}
