/** Finds where the rows of an action contain copies of the objects that the program gave to `parallelize`. See `row-watch.ts`. */

import { parentsFirst } from "../compiler/lineage-traversal.js";
import { KEY_OF_INPUT, type RowLayout } from "../compiler/operator-facts.js";
import { factsOf } from "../compiler/operator-registry.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";
import type { DriverParts, DriverRows } from "../runtime/task/row-watch.js";

const ROW_OF_INPUT: RowLayout = { input: 0 };

/** Returns undefined if no part of the rows is the driver's. */
export function driverRowsOf(last: RddNode, action: CallSite): DriverRows | undefined {
  const nodeToParts = new Map<RddNode, DriverParts>();
  for (const node of parentsFirst([last], (it) => (layoutsOf(it).length === 0 ? [] : it.inputs))) {
    const inputs = node.inputs.map((input) => nodeToParts.get(input) ?? false);
    const [first = isOfUsersObjects(node), ...others] = layoutsOf(node).map((layout) => partsOf(layout, inputs));
    nodeToParts.set(node, others.reduce(commonParts, first));
  }
  const parts = nodeToParts.get(last) ?? false;
  return parts === false ? undefined : { parts, place: `${action.place.file}:${action.place.line}` };
}

/** `fromArrow` has the same kind of node, but Volley makes its rows. */
function isOfUsersObjects({ kind, site }: RddNode): boolean {
  return kind === "parallelize" && site.operator !== "fromArrow";
}

/** Returns each form that a row can have. There is none after a user's function, which may return new objects. */
function layoutsOf(node: RddNode): readonly RowLayout[] {
  const { rowsFrom, layout } = factsOf(node);
  if (layout !== undefined) return [layout];
  if (rowsFrom === "inputs") return node.inputs.map((_, input) => ({ input }));
  if (rowsFrom === "firstInput") return [ROW_OF_INPUT];
  if (rowsFrom === "inputKeys") return [KEY_OF_INPUT];
  if (rowsFrom === "inputValues") return [{ input: 0, part: 1 }];
  if (rowsFrom === "inputAsKeys") return [[ROW_OF_INPUT, []]];
  return rowsFrom === "inputAsValues" ? [[[], ROW_OF_INPUT]] : [];
}

function partsOf(layout: RowLayout, inputs: readonly DriverParts[]): DriverParts {
  if ("each" in layout) return listOf(partsOf(layout.each, inputs));
  if (!("input" in layout)) return tupleOf(layout.map((member) => partsOf(member, inputs)));
  const row = inputs[layout.input] ?? false;
  return layout.part === undefined ? row : memberOf(row, layout.part);
}

function memberOf(parts: DriverParts, index: number): DriverParts {
  if (typeof parts === "boolean") return parts;
  return "each" in parts ? parts.each : (parts[index] ?? false);
}

/** The rows of a union may come from either side. */
function commonParts(a: DriverParts, b: DriverParts): DriverParts {
  if (typeof a === "boolean") return a && b;
  if (typeof b === "boolean") return b && a;
  if (!("each" in a)) return tupleOf(a.map((member, index) => commonParts(member, memberOf(b, index))));
  return "each" in b ? listOf(commonParts(a.each, b.each)) : commonParts(b, a);
}

const listOf = (each: DriverParts): DriverParts => each !== false && { each };
const tupleOf = (members: readonly DriverParts[]): DriverParts => members.some((member) => member !== false) && members;
