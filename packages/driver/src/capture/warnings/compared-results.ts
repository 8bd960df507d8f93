/**
 * Finds where the driver compares the result of an action with an object that tasks capture, as in
 * `(await rows.collect()).filter((row) => row !== SKIPPED)`. The result can hold only copies of that object.
 */

import { nameOf } from "@volley/engine/analysis/member-names.js";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { membersOf } from "@volley/engine/lib/values/captured-objects.js";
import { COPY_ADVICE, isCopy } from "@volley/engine/lib/values/is-copy.js";
import { isObject } from "@volley/engine/lib/values/plain-object.js";
import { getLineInfo } from "acorn";
import { findVariable } from "../functions/bindings.js";
import { type FunctionCapture, isOfProgram } from "../graph/function-capture.js";
import type { GraphNode } from "../graph/graph.js";
import { isBundle, isUserFile, readSourceFile } from "../modules/user-sources.js";
import { identityComparisons, textOf } from "../source/identity-comparisons.js";
import { ANY_KEY, type Origin, type Path } from "../source/operand-origins.js";
import { SourceCode } from "../source/source-code.js";
import { objectsAtPath } from "../values/objects-at-path.js";

/** Limits the functions of one capture in whose scopes a name is looked up. */
const FUNCTIONS_MAX = 100;
/** Limits the pairs of objects that are checked for the result of one partition. */
const CHECKS_MAX = 100_000;
const MAY_COMPARE_OBJECTS = /[=!]=\s*[^\s\d"'`=]|\bswitch\b|\.(?:is|includes|indexOf|lastIndexOf|has|get)\(/;

interface ResultComparison {
  readonly text: string;
  readonly file: string;
  /** The lines of the `await` expression. */
  readonly firstLine: number;
  readonly lastLine: number;
  readonly variables: readonly { readonly name: string; readonly path: Path }[];
}

/** The objects that each comparison names. */
export type ComparedResults = Map<ResultComparison, readonly WeakRef<object>[]>;

const fileToComparisons = new Map<string, readonly ResultComparison[]>();

/** Searches the files that call the first and the last operator of a capture. */
export function comparedResults(
  nodes: readonly GraphNode[],
  numRoots: number,
  options: CaptureOptions,
): ComparedResults {
  const functions = nodes
    .flatMap(({ fn }) => (fn !== undefined && fn.bindings.length > 0 && isOfProgram(fn) ? fn : []))
    .slice(-FUNCTIONS_MAX);
  const found: ComparedResults = new Map();
  if (functions.length === 0) return found;
  const files = new Set([0, numRoots - 1].map((root) => options.describe(root).file));
  for (const comparison of [...files].filter(isUserFile).flatMap(comparisonsOf)) {
    const objects = new Set(functions.flatMap((fn) => objectsOf(comparison, fn)));
    if (objects.size > 0)
      found.set(
        comparison,
        Array.from(objects, (object) => new WeakRef(object)),
      );
  }
  return found;
}

/** Returns a message for each comparison that will miss a copy in the rows that the action at `site` returns. */
export function missedCopies(compared: ComparedResults, rows: readonly unknown[], site: CallSite): string[] {
  return [...compared]
    .filter(([comparison, objects]) => awaits(comparison, site) && hasCopy(rows, objects))
    .map(
      ([{ text }]) => `the result of ${site} has a copy of an object, which \`${text}\` does not match. ${COPY_ADVICE}`,
    );
}

/** A compiler may have turned an imported name into a member of a captured module. */
function objectsOf({ variables }: ResultComparison, fn: FunctionCapture): object[] {
  return variables.flatMap(({ name, path }) => [
    ...objectsAtPath(findVariable(fn, name)?.value, path),
    ...fn.bindings.flatMap(({ value }) => objectsAtPath(value, [name, ...path])),
  ]);
}

function comparisonsOf(file: string): readonly ResultComparison[] {
  const comparisons = fileToComparisons.get(file) ?? findComparisons(file);
  fileToComparisons.set(file, comparisons);
  return comparisons;
}

function findComparisons(file: string): ResultComparison[] {
  const { source } = readSourceFile(file);
  if (!source.includes("await") || !MAY_COMPARE_OBJECTS.test(source) || isBundle(source)) return [];
  const { tree } = SourceCode.ofLoadedModule(source);
  if (tree === undefined) return [];
  const lineOf = (offset: number) => getLineInfo(source, offset).line;
  return identityComparisons(tree).flatMap((comparison) => {
    const text = textOf(comparison, source);
    const between = (result: readonly Origin[], other: readonly Origin[]): ResultComparison[] => {
      // A Map that an action returns compares its keys by value.
      const action = result.find(({ kind, path }) => kind === "await" && !path.includes(ANY_KEY))?.node;
      if (action === undefined || other.some(({ node }) => node === action)) return [];
      const variables = other.map(({ node, path }) => ({ name: nameOf(node), path }));
      return [{ text, file, firstLine: lineOf(action.start), lastLine: lineOf(action.end), variables }];
    };
    const [left, right] = comparison.origins;
    return [...between(left, right), ...between(right, left)];
  });
}

function awaits({ file, firstLine, lastLine }: ResultComparison, { place }: CallSite): boolean {
  return file === place.file && firstLine <= place.line && place.line <= lastLine;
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
