/** A frame that is used twice has to be computed once if it can vary, so that both uses see the same rows. */

import { hasTrait } from "../expression/footprint.js";
import type { Table } from "../sources/table.js";
import { containsType, type Field, isFloat } from "../types/sql-type.js";
import { type Frame, framesIn, inputsOf, ownFootprint, type ScanFrame } from "./node.js";

const COPIES_MAX = 4;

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

/** Whether the text of a frame has its sources many times over. Each repetition of such a frame would double the query. */
export function isRepetitive(root: Frame): boolean {
  const frameToSources = new Map<Frame, number>();
  let distinct = 0;
  for (const frame of framesIn(root)) {
    const inputs = frame.kind === "shared" ? [] : inputsOf(frame);
    if (inputsOf(frame).length === 0) distinct++;
    frameToSources.set(
      frame,
      Math.max(
        1,
        inputs.reduce((sum, input) => sum + (frameToSources.get(input) as number), 0),
      ),
    );
  }
  return (frameToSources.get(root) as number) >= COPIES_MAX * distinct;
}

/** Whether a node reads or returns floating-point numbers. */
async function hasFloats(frame: Frame, sources: Sources): Promise<boolean> {
  const { columns } = ownFootprint(frame);
  const fields = [...(await sources.describe(frame))];
  for (const input of inputsOf(frame))
    fields.push(...(await sources.describe(input)).filter(({ name }) => columns.has(name.toLowerCase())));
  return fields.some(({ type }) => containsType(type, isFloat));
}
