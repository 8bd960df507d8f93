/** Reads JSON lines without a schema from their bytes, as long as they have the keys of the first line. */

import { compileCached, keyCode } from "../base/generated-code.js";
import type { TextWindow } from "../read/text-window.js";
import { LineScanner } from "./line-scanner.js";

/** V8 builds an object with more properties as a dictionary, which gains nothing. */
const FIELDS_MAX = 100;

/** Returns what `JSON.parse` would for the next line, or returns undefined and leaves the window where it is. */
export type FlatLineReader = (window: TextWindow) => object | undefined;

/**
 * Returns a reader of the lines that are like `first`, the text of a line, or undefined if that is not a flat object.
 * The rows have only `usedFields`, if that is set.
 */
export function flatLineReader(first: string, usedFields: readonly string[] | undefined): FlatLineReader | undefined {
  const row: unknown = JSON.parse(first);
  if (typeof row !== "object" || row === null || Array.isArray(row)) return undefined;
  const names = Object.keys(row);
  if (names.length > FIELDS_MAX || Object.values(row).some((value) => typeof value === "object" && value !== null))
    return undefined;
  const scanner = new LineScanner();
  const properties = names.flatMap((name) => {
    const isUsed = usedFields?.includes(name) ?? true;
    const index = scanner.addField({ name, isDate: false, isUsed });
    return isUsed ? `${keyCode(name)}: values[${index}]` : [];
  });
  const build = compileCached<(values: unknown[]) => object>(`return { ${properties.join(", ")} };`, "values");
  return (window) => {
    if (!scanner.scan(window)) return undefined;
    if (scanner.orderedCount !== names.length) return void scanner.miss();
    window.at = scanner.end;
    return build(scanner.values);
  };
}
