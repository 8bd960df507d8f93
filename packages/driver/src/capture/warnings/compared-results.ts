/**
 * Finds where the driver compares the result of an action with a constant, with its input or with another result, as in
 * `(await rows.collect()).includes(user)`. The result can hold only copies of such an object.
 */

import { types } from "node:util";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { membersOf } from "@volley/engine/lib/values/captured-objects.js";
import { COPY_ADVICE, isCopy, isEnumMember } from "@volley/engine/lib/values/is-copy.js";
import { isObject } from "@volley/engine/lib/values/plain-object.js";
import { findVariable } from "../functions/bindings.js";
import { type FunctionCapture, isOfProgram } from "../graph/function-capture.js";
import type { GraphNode } from "../graph/graph.js";
import { isBundle, isUserFile, readSourceFile } from "../modules/user-sources.js";
import {
  type Call,
  type ResultComparison,
  ROW_OPERATORS,
  resultComparisons,
} from "../source/comparisons/result-comparisons.js";
import { ANY_VALUE, isElement, type Path } from "../source/comparisons/value-paths.js";
import { objectsAtPath, valuesAtPath } from "../values/objects-at-path.js";

/** Limits the functions of one capture in whose scopes a name is looked up. */
const FUNCTIONS_MAX = 100;
/** Limits the objects that are remembered for one comparison. */
const ORIGINALS_MAX = 20_000;
/** Limits the pairs of objects that are checked for the result of one partition. */
const CHECKS_MAX = 200_000;

/** The objects that each comparison names. */
export type Originals = Map<ResultComparison, readonly WeakRef<object>[]>;

const fileToComparisons = new Map<string, readonly ResultComparison[]>();

/** The objects with which the driver of one context is going to compare results. */
export class ComparedResults {
  readonly #ofVariables: Originals = new Map();
  readonly #ofSharedFields: Originals = new Map();
  /** The comparisons with objects of an input or of another result. They match nothing, whatever the result holds. */
  readonly #withOtherRows = new Set<ResultComparison>();

  addVariables(originals: Originals): void {
    for (const [comparison, objects] of originals) this.#ofVariables.set(comparison, objects);
  }

  /** `rows` are the argument of `parallelize`, or the result of one partition. */
  addRows(rows: readonly unknown[], site: CallSite): void {
    if (!ROW_OPERATORS.has(site.operator) || objectsAtPath(rows, [ANY_VALUE]).length === 0) return;
    for (const comparison of comparisonsOf(site.place.file)) {
      const sources = comparison.sources.filter((source) => isCallAt(source, site));
      if (sources.some(({ path }) => leadsToObjects(rows, path))) this.#withOtherRows.add(comparison);
      const shared = site.operator === "parallelize" ? sharedObjects(rows, comparison) : [];
      if (shared.length > 0) this.#ofSharedFields.set(comparison, weakReferences(shared));
    }
  }

  /** Returns a message for each comparison that will miss a copy in the rows that the action at `site` returns. */
  missedCopies(rows: readonly unknown[], site: CallSite): string[] {
    const withCopies = [...this.#ofVariables, ...this.#ofSharedFields]
      .filter(([comparison, originals]) => awaits(comparison, site) && hasCopy(rows, originals))
      .map(([comparison]) => comparison);
    const withOtherRows = [...this.#withOtherRows].filter(
      (comparison) => awaits(comparison, site) && isCallAt(comparison.awaited, site),
    );
    return [...withCopies, ...withOtherRows]
      .filter((comparison) => hasOperand(rows, comparison))
      .map(
        ({ text }) => `the result of ${site} has a copy of an object, which \`${text}\` does not match. ${COPY_ADVICE}`,
      );
  }
}

/** Searches the files that call the first and the last operator of a capture. */
export function comparedVariables(nodes: readonly GraphNode[], numRoots: number, options: CaptureOptions): Originals {
  const functions = nodes
    .flatMap(({ fn }) => (fn?.snapshot !== undefined && isOfProgram(fn) ? fn : []))
    .slice(-FUNCTIONS_MAX);
  const found: Originals = new Map();
  if (functions.length === 0) return found;
  const files = new Set([0, numRoots - 1].map((root) => options.describe(root).file));
  for (const comparison of [...files].flatMap(comparisonsOf)) {
    const objects = objectsOf(comparison, functions);
    if (objects.length > 0) found.set(comparison, weakReferences(objects));
  }
  return found;
}

/** A compiler may have turned an imported name into a member of a captured module. */
function objectsOf({ variables }: ResultComparison, functions: readonly FunctionCapture[]): object[] {
  return variables.flatMap(({ name, path }) => {
    const values = functions.flatMap((fn) => [
      findVariable(fn, name)?.value,
      ...fn.bindings.flatMap(({ value }) => valuesAtPath(value, [name])),
    ]);
    return [...new Set(values)].flatMap((value) => originalsAt(value, path));
  });
}

/** Where a path also leads to primitives, as that of `row[key]` does, these are probably what is compared. */
function leadsToObjects(root: unknown, path: Path): boolean {
  const sample = valuesAtPath(root, path).filter((value) => value !== undefined && value !== null);
  return sample.length > 0 && sample.every((value) => isObject(value) && !types.isProxy(value) && !isEnumMember(value));
}

function originalsAt(root: unknown, path: Path): object[] {
  return leadsToObjects(root, path) ? objectsAtPath(root, path, ORIGINALS_MAX) : [];
}

/** Each row gets its own copy of an object that several rows share, so the other operand does not matter. */
function sharedObjects(rows: readonly unknown[], { path }: ResultComparison): object[] {
  const field = path.at(-1);
  const objects = typeof field === "string" ? originalsAt(rows, [ANY_VALUE, field]) : [];
  return new Set(objects).size < objects.length ? objects : [];
}

function weakReferences(objects: readonly object[]): WeakRef<object>[] {
  return [...new Set(objects)].slice(0, ORIGINALS_MAX).map((object) => new WeakRef(object));
}

function comparisonsOf(file: string): readonly ResultComparison[] {
  const known = fileToComparisons.get(file);
  if (known !== undefined) return known;
  const source = isUserFile(file) ? readSourceFile(file).source : "";
  const comparisons = isBundle(source) ? [] : resultComparisons(source);
  fileToComparisons.set(file, comparisons);
  return comparisons;
}

function awaits(comparison: ResultComparison, site: CallSite): boolean {
  return contains(comparison.awaited, site) && comparisonsOf(site.place.file).includes(comparison);
}

/** The partial results of an action such as `reduce` do not have the shape of its result. */
function hasOperand(rows: readonly unknown[], { awaited, path }: ResultComparison): boolean {
  if (!ROW_OPERATORS.has(awaited.operator)) return rows.some(isObject);
  return isElement(path[0]) && objectsAtPath(rows, [ANY_VALUE, ...path.slice(1)], ORIGINALS_MAX).length > 0;
}

function isCallAt(call: Call, site: CallSite): boolean {
  return call.operator === site.operator && contains(call, site);
}

function contains({ firstLine, lastLine }: Call, { place }: CallSite): boolean {
  return firstLine <= place.line && place.line <= lastLine;
}

function hasCopy(rows: readonly unknown[], originals: readonly WeakRef<object>[]): boolean {
  const objectsMax = CHECKS_MAX / originals.length;
  const objects = new Set<object>(rows.slice(0, objectsMax / 2).filter(isObject));
  for (const object of objects) {
    if (originals.some((original) => isCopy(original.deref(), object))) return true;
    for (const member of membersOf(object)) {
      if (objects.size >= objectsMax) break;
      if (isObject(member)) objects.add(member);
    }
  }
  return false;
}
