/** A frame that is used twice has to be computed once if it can vary, so that both uses see the same rows. */

import { hasTrait } from "../expression/footprint.js";
import type { Table } from "../sources/table.js";
import { containsType, type Field, isFloat } from "../types/sql-type.js";
import { type Frame, framesIn, inputsOf, ownFootprint, type ScanFrame } from "./node.js";

const COPIES_MAX = 4;
const REPEATED_COLUMNS_MAX = 20_000;

/** The sources in the text of a frame, and their columns, each counted as often as it is written. */
interface Copies {
  sources: number;
  columns: number;
}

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

/**
 * Whether repeating the text of a frame would cost too much planning. That is so if it has its sources many times over,
 * because each round of a loop would then double the query, or if its sources together have very many columns.
 */
export function isCostlyToRepeat(root: Frame): boolean {
  const frameToCopies = new Map<Frame, Copies>();
  let distinct = 0;
  for (const frame of framesIn(root)) {
    const inputs = frame.kind === "shared" ? [] : inputsOf(frame);
    if (inputsOf(frame).length === 0) distinct++;
    const copies = inputs.length === 0 ? { sources: 1, columns: frame.columns.length } : { sources: 0, columns: 0 };
    for (const below of inputs.flatMap((input) => frameToCopies.get(input) ?? [])) {
      copies.sources += below.sources;
      copies.columns += below.columns;
    }
    frameToCopies.set(frame, copies);
  }
  const { sources, columns } = frameToCopies.get(root) as Copies;
  return sources >= COPIES_MAX * distinct || columns > REPEATED_COLUMNS_MAX;
}

/** Whether a node reads or returns floating-point numbers. */
async function hasFloats(frame: Frame, sources: Sources): Promise<boolean> {
  const { columns } = ownFootprint(frame);
  const fields = [...(await sources.describe(frame))];
  for (const input of inputsOf(frame))
    fields.push(...(await sources.describe(input)).filter(({ name }) => columns.has(name.toLowerCase())));
  return fields.some(({ type }) => containsType(type, isFloat));
}
