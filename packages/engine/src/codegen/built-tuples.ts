/**
 * An array whose elements lie in variables is built anew for each who asks for it. A function that gets it may change it (`(pair) => { pair[1]++; return pair; }`):
 * where the row goes on behind that function, the array is built before, and is the same for both.
 */

import type { Path } from "./column-reads.js";
import { elementsOf, type Pattern } from "./param-pattern.js";
import { type RowRef, wholeText } from "./row-ref.js";

/** The row with the arrays at these paths in variables; itself where there are none. */
export function withTuplesBuilt(row: RowRef, paths: readonly Path[], assign: (text: string) => RowRef): RowRef {
  if (row.kind !== "tuple" && row.kind !== "object") return row;
  if (paths.some((path) => path.length === 0)) {
    // An object is built once anyway. Asking for it says that it may change from here on: what follows a `yield` is written before the generator's body.
    const text = wholeText(row);
    return row.kind === "tuple" ? assign(text) : row;
  }
  const items = row.items.map((item, index) => {
    const own = row.kind === "object" ? row.names[index] : String(index);
    return withTuplesBuilt(
      item,
      paths.flatMap(([key, ...inside]) => (String(key) === own ? [inside] : [])),
      assign,
    );
  });
  return items.every((item, index) => item === row.items[index]) ? row : { ...row, items };
}

/** The ways to what a parameter's pattern has names for that are used. */
export function usedPaths(pattern: Pattern | undefined, isUsed: (name: string) => boolean): readonly Path[] {
  if (pattern === undefined) return [];
  if (pattern.kind === "name") return isUsed(pattern.name) ? [[]] : [];
  if (pattern.kind === "default") return usedPaths(pattern.pattern, isUsed);
  return (elementsOf(pattern) ?? []).flatMap(({ key, pattern: inner }) =>
    usedPaths(inner, isUsed).map((path) => [key, ...path]),
  );
}
