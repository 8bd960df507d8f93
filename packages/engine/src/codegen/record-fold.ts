/**
 * A merging function whose totals are records of one form, which may all be numbers. It makes a new one, or changes the one that it gets:
 *
 *     ([sum, count], value) => [sum + value, count + 1]
 *     (total, value) => { total.sum += value; total.count++; return total; }
 *
 * Either way nobody can hold the record that it gives, so a table need keep no more than the numbers (`record-entries.ts`).
 */

import { analyzeFunction } from "../closure/facts.js";
import { type FunctionNode, isFunctionNode } from "../closure/syntax.js";
import { exitValues, type Result } from "./body-text.js";
import type { ElementKey } from "./column-reads.js";
import { inlineFunction } from "./inline-function.js";
import { keptByText } from "./kept-by-text.js";
import { nodesOf } from "./param-pattern.js";
import { partsFold } from "./parts-fold.js";

/** Each part is copied for each row: wider records are better left in their objects. */
const WIDTH_MAX = 16;

export interface RecordFold {
  /** The names of an object's parts, or 0, 1, 2, ... of an array. */
  readonly keys: readonly ElementKey[];
  /** It changes the record that it gets, whose properties may then stand in any order. */
  readonly isInPlace: boolean;
}

/** Undefined for other functions, and for those that make vectors, which have ways of their own. */
export function recordFold(f: unknown): RecordFold | undefined {
  const inline = inlineFunction(f);
  if (inline === undefined || inline.params.length > 2) return undefined;
  if (inline.scratches.length > 0 || (partsFold(f)?.vectors.length ?? 0) > 0) return undefined;
  const made = madeKeys(inline.result);
  const keys = made ?? changedKeys(f);
  if (keys === undefined || keys.length === 0 || keys.length > WIDTH_MAX) return undefined;
  return keys.some((key) => key in Object.prototype) ? undefined : { keys, isInPlace: made === undefined };
}

/** Of the literal that stands at every exit. */
function madeKeys(result: Result): readonly ElementKey[] | undefined {
  if (result.kind === "value" || !result.items.every(mayBeNumber)) return undefined;
  return result.kind === "object" ? result.names : [...result.items.keys()];
}

function mayBeNumber(item: Result): boolean {
  const type = item.kind === "value" ? item.typeOf(() => undefined) : "record";
  return type === undefined || type === "number" || type === "primitive";
}

/** Of a first parameter that is given at every exit, and otherwise only read and assigned to by these keys. */
const changedKeys = keptByText((text): readonly ElementKey[] | undefined => {
  const { facts, parsed, free } = analyzeFunction(text);
  const uses = free?.parameterUses.get(facts.params[0] ?? "");
  if (parsed === undefined || uses === undefined) return undefined;
  const node = parsed.node as FunctionNode;
  // A function inside may look at the record later.
  const nodes = [...node.params, node.body].flatMap((root) => [...nodesOf(root)]);
  if (nodes.some((inner) => isFunctionNode(inner) || inner["operator"] === "delete")) return undefined;
  const exits = exitValues(node);
  const parts = uses.filter(
    ({ start }) => !exits.some((exit) => exit?.type === "Identifier" && exit.start === start + parsed.base),
  );
  if (parts.length + exits.length !== uses.length || !parts.some((use) => use.memberWritten === true)) return undefined;
  if (parts.some((use) => use.memberCalled === true)) return undefined;
  const keys = [...new Set(parts.map(({ member }) => member))];
  if (keys.every((key) => typeof key === "string")) return keys;
  const isIndex = (key: unknown): key is number => Number.isInteger(key) && (key as number) < WIDTH_MAX;
  return keys.every(isIndex) ? [...Array(Math.max(...keys) + 1).keys()] : undefined;
});
