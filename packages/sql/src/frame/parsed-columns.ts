/**
 * Finds the columns of parsed JSON that DuckDB would parse several times. It moves a filter below a SELECT by copying the
 * expression of a column into each condition that reads it, but it moves none below an `unnest` of that column.
 */

import { footprintOf, hasTrait } from "../expression/footprint.js";
import type { Bound } from "../expression/node.js";
import { type Frame, framesIn, inputsOf } from "./node.js";

/** A value of a SELECT that parses JSON. */
interface Parse {
  readonly frame: Frame;
  readonly index: number;
}

/** What a filter would find below a frame. */
interface Lineage {
  /** By the ids of the columns in lower case: the parses that a column is computed from, and undefined for any other input. */
  readonly origins: ReadonlyMap<string, readonly (Parse | undefined)[]>;
  /** The parses that conditions have read. */
  readonly filtered: readonly Parse[];
}

/**
 * Returns the positions of the values that each SELECT should compute for all of its rows. A parse can fail, so it must not
 * reach rows that a condition keeps from it. It therefore qualifies only if the first condition on it reads nothing else,
 * and none reads another parse, which DuckDB would move below it.
 */
export function filteredParses(root: Frame): Map<Frame, Set<number>> {
  const verdicts: Verdicts = { wanted: new Set(), refused: new Set() };
  const lineages = new Map<Frame, Lineage>();
  for (const frame of framesIn(root)) {
    const inputs = inputsOf(frame).flatMap((input) => lineages.get(input) ?? []);
    let lineage = frame.kind === "sort" ? inputs[0] : undefined;
    if (frame.kind === "select" || frame.kind === "join")
      lineage = lineageOf(frame, inputs, judgeConditions(frame, inputs, verdicts));
    if (lineage !== undefined) lineages.set(frame, lineage);
  }
  const found = new Map<Frame, Set<number>>();
  for (const { frame, index } of [...verdicts.wanted].filter((parse) => !verdicts.refused.has(parse)))
    found.set(frame, (found.get(frame) ?? new Set<number>()).add(index));
  return found;
}

interface Verdicts {
  readonly wanted: Set<Parse>;
  readonly refused: Set<Parse>;
}

type Projection = Extract<Frame, { kind: "select" | "join" }>;

/** Judges the parses that the frame's conditions are the first to read. Returns all that conditions have read so far. */
function judgeConditions(frame: Projection, inputs: readonly Lineage[], { wanted, refused }: Verdicts): Parse[] {
  const filtered = new Set(inputs.flatMap((input) => input.filtered));
  const conditions = frame.kind === "select" && inputs.length > 0 ? frame.conditions.flatMap(conjuncts) : [];
  for (const origins of conditions.map((condition) => originsOf(condition, frame, inputs))) {
    for (const parse of origins) {
      if (parse === undefined || filtered.has(parse)) continue;
      filtered.add(parse);
      (origins.length === 1 ? wanted : refused).add(parse);
    }
  }
  if (filtered.size > 1) for (const parse of filtered) refused.add(parse);
  return [...filtered];
}

/** Returns undefined if a filter above the frame would find no parse. */
function lineageOf(frame: Projection, inputs: readonly Lineage[], filtered: readonly Parse[]): Lineage | undefined {
  const parses = (value: Bound) => hasTrait(footprintOf(value), "parse");
  // A second `unnest` would be paired with the elements of a generator, and a star hides the positions of the values.
  const isBarrier = frame.values.some((value) => hasTrait(footprintOf(value), "generator", "window", "draw", "star"));
  if (isBarrier || (inputs.length === 0 && !frame.values.some(parses))) return undefined;
  const origins = frame.values.map((value, index) => {
    const id = frame.columns[index]?.id.toLowerCase() ?? "";
    return [
      id,
      frame.kind === "select" && parses(value) ? [{ frame, index }] : originsOf(value, frame, inputs),
    ] as const;
  });
  return { origins: new Map(origins), filtered };
}

/** Returns the parses that an expression of the frame is computed from, and undefined for any other column. */
function originsOf(node: Bound, frame: Frame, inputs: readonly Lineage[]): (Parse | undefined)[] {
  const all = [...footprintOf(node).columns].flatMap((id) => {
    const known = inputs.flatMap(({ origins }) => origins.get(id) ?? []);
    if (known.length > 0) return known;
    // The names in SQL text include those of fields.
    const isColumn = inputsOf(frame).some(({ columns }) => columns.some((each) => each.id.toLowerCase() === id));
    return isColumn ? [undefined] : [];
  });
  return [...new Set(all)];
}

function conjuncts(node: Bound): Bound[] {
  return node.kind === "template" && node.associative === "AND" ? node.operands.flatMap(conjuncts) : [node];
}
