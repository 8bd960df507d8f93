/**
 * Finds the columns of parsed JSON that DuckDB would parse several times. It moves a filter below a SELECT by copying the
 * expression of a column into each condition that reads it. The printer *pins* such a column with `unnest([value])`, below
 * which no filter moves, so that it is computed once for all rows.
 *
 * A parse can fail, so pinning must not bring it rows that a condition would have kept from it. With `a` and `b` parsed:
 *
 * | Conditions                | Pinned  | Reason                                         |
 * | ------------------------- | ------- | ---------------------------------------------- |
 * | none                      | nothing | `a` is computed once anyway                    |
 * | `a.x > 0 AND a.y > 0`     | `a`     | the first condition parses every row           |
 * | `kind = 'raw' OR a.x > 0` | nothing | another column may keep a row from the parse   |
 * | `a.x > 0 AND b.x > 0`     | nothing | each parse may keep a row from the other       |
 */

import { footprintOf, hasTrait } from "../expression/footprint.js";
import type { Bound } from "../expression/node.js";
import { type Frame, framesIn, inputsOf, type JoinFrame, type SelectFrame } from "./node.js";

/** A value of a SELECT that parses JSON. */
interface Parse {
  readonly frame: Frame;
  readonly index: number;
}

/** What a value is computed from. */
type Origin = Parse | "another column";

/** The parses that conditions read. Each has true if the first such condition reads nothing else. */
type Reads = ReadonlyMap<Parse, boolean>;

/** What a filter finds on its way down through a frame. A frame has none if the filter would reach no parse. */
interface Lineage {
  /** By the ids of the columns, in lower case. */
  readonly origins: ReadonlyMap<string, readonly Origin[]>;
  readonly reads: Reads;
}

/** Returns the positions of the values to pin in each SELECT. */
export function filteredParses(root: Frame): Map<Frame, Set<number>> {
  const lineages = new Map<Frame, Lineage>();
  const parseToIsSafe = new Map<Parse, boolean>();
  for (const frame of framesIn(root)) {
    const inputs = inputsOf(frame).flatMap((input) => lineages.get(input) ?? []);
    if (frame.kind === "sort" && inputs[0] !== undefined) lineages.set(frame, inputs[0]);
    if (frame.kind !== "select" && frame.kind !== "join") continue;
    const reads = readsOf(frame, inputs);
    // A frame that is used twice can have other conditions above each use.
    for (const [parse, isAlone] of reads)
      parseToIsSafe.set(parse, isAlone && reads.size === 1 && parseToIsSafe.get(parse) !== false);
    if (passesFilters(frame) && (inputs.length > 0 || frame.values.some(isParse)))
      lineages.set(frame, { origins: originsOfColumns(frame, inputs), reads });
  }
  const found = new Map<Frame, Set<number>>();
  for (const [{ frame, index }, isSafe] of parseToIsSafe) {
    if (isSafe) found.set(frame, (found.get(frame) ?? new Set<number>()).add(index));
  }
  return found;
}

/** Returns what the conditions of a frame, and those below it, read. */
function readsOf(frame: SelectFrame | JoinFrame, inputs: readonly Lineage[]): Reads {
  const reads = new Map(inputs.flatMap((input) => [...input.reads]));
  const conditions = frame.kind === "select" && inputs.length > 0 ? frame.conditions.flatMap(conjuncts) : [];
  for (const condition of conditions) {
    const origins = originsOf(condition, frame, inputs);
    for (const origin of origins) {
      if (origin !== "another column" && !reads.has(origin)) reads.set(origin, origins.length === 1);
    }
  }
  return reads;
}

/** A second `unnest` would be paired with the elements of a generator, and a star hides the positions of the values. */
function passesFilters({ values }: SelectFrame | JoinFrame): boolean {
  return !values.some((value) => hasTrait(footprintOf(value), "generator", "window", "draw", "star"));
}

function isParse(value: Bound): boolean {
  return hasTrait(footprintOf(value), "parse");
}

function originsOfColumns(frame: SelectFrame | JoinFrame, inputs: readonly Lineage[]): Map<string, Origin[]> {
  const origins = new Map<string, Origin[]>();
  for (const [index, { id }] of frame.columns.entries()) {
    const value = frame.values[index] as Bound;
    const parsesHere = frame.kind === "select" && isParse(value);
    origins.set(id.toLowerCase(), parsesHere ? [{ frame, index }] : originsOf(value, frame, inputs));
  }
  return origins;
}

/** Returns the different origins of an expression of the frame. */
function originsOf(node: Bound, frame: Frame, inputs: readonly Lineage[]): Origin[] {
  const all = [...footprintOf(node).columns].flatMap((id): Origin[] => {
    const known = inputs.flatMap(({ origins }) => origins.get(id) ?? []);
    if (known.length > 0) return known;
    // The names in SQL text include those of fields.
    const isColumn = inputsOf(frame).some(({ columns }) => columns.some((each) => each.id.toLowerCase() === id));
    return isColumn ? ["another column"] : [];
  });
  return [...new Set(all)];
}

function conjuncts(node: Bound): Bound[] {
  return node.kind === "template" && node.associative === "AND" ? node.operands.flatMap(conjuncts) : [node];
}
