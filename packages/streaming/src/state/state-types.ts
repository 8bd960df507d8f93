/**
 * Detects that a restarted query computes keys or state of another type than its checkpoint holds. Types do not exist at
 * run time, so each batch records those of a few values, as text such as "value.sum: number". Unchanged code
 * can have values of several types, so a difference in the values is only a reason to warn.
 */

import { isRecord } from "volley/schema";
import type { StateRow } from "./state-rows.js";

/** An object that is used as a map has any number of fields. */
const TYPES_MAX = 64;
const DEPTH_MAX = 2;

/** A sample has this entry if its batch has updated a key that was in the state. The checkpoint does not. */
export const STORED_KEY = "key: found";

export function typesOf(row: StateRow | undefined): string[] {
  const types: string[] = [];
  const visit = (path: string, value: unknown, depth: number) => {
    if (value === undefined || value === null || types.length >= TYPES_MAX) return;
    const kind = typeof value === "object" ? Object.prototype.toString.call(value).slice(8, -1) : typeof value;
    types.push(`${path}: ${kind}`);
    if (Number.isNaN(value)) types.push(`${path}: NaN`);
    if (depth < DEPTH_MAX && isRecord(value)) {
      for (const [field, inner] of Object.entries(value)) visit(`${path}.${field}`, inner, depth + 1);
    }
  };
  visit("key", row?.key, 0);
  visit(row?.side ?? "value", row?.value, 0);
  return types;
}

export function mergeTypes(known: readonly string[], seen: readonly string[]): string[] {
  return [...new Set([...known, ...seen.filter(isType)])].slice(0, TYPES_MAX);
}

/** A sample has such an entry besides that of the number. The checkpoint does not. */
function isNotANumber(type: string): boolean {
  return type.endsWith(": NaN");
}

function isType(entry: string): boolean {
  return entry !== STORED_KEY && !isNotANumber(entry);
}

function pathOf(type: string): string {
  return type.slice(0, type.lastIndexOf(": "));
}

interface TypeChanges {
  /** These describe a changed type in the keys, and one in the values. */
  readonly keyConflict: string | undefined;
  readonly conflict: string | undefined;
  /** The path of a NaN where the stored values had no number, as after `undefined + 1`. */
  readonly notANumber: string | undefined;
  /** The fields that the stored values lack. */
  readonly newFields: readonly string[];
}

/** Compares each part of the state with the checkpoint, the first time that a run computes it. */
export class TypeCheck {
  readonly #stored: readonly string[];
  readonly #checkedRoots = new Set<string>();

  constructor(stored: readonly string[]) {
    this.#stored = stored;
  }

  compare(sample: readonly string[]): TypeChanges {
    const stored = this.#stored;
    const seen = sample.filter(isType);
    const rootOf = (path: string) => path.split(".", 1)[0]!;
    const at = (types: readonly string[], path: string) => types.filter((type) => pathOf(type) === path);
    const paths = [...new Set(seen.map(pathOf))].filter((path) => !this.#checkedRoots.has(rootOf(path)));
    for (const path of paths) this.#checkedRoots.add(rootOf(path));
    const isKnown = (path: string) => at(stored, path).length > 0;
    const changed = paths.filter((path) => isKnown(path) && !at(seen, path).some((type) => stored.includes(type)));
    const describe = (path: string | undefined) =>
      path && `has "${at(stored, path)[0]}", but this query computes "${at(seen, path)[0]}"`;
    const isComplete = stored.length < TYPES_MAX;
    // An older value may get its first new row in any batch. A NaN in place of a stored number comes from the data.
    const wasNoNumber = (path: string) => isKnown(rootOf(path)) && !stored.includes(`${path}: number`);
    return {
      // The stored types come from samples, which may have missed the type of a rare key.
      keyConflict: sample.includes(STORED_KEY) ? undefined : describe(changed.find((path) => rootOf(path) === "key")),
      conflict: describe(changed.find((path) => rootOf(path) !== "key")),
      notANumber: isComplete ? sample.filter(isNotANumber).map(pathOf).find(wasNoNumber) : undefined,
      newFields: isComplete ? paths.filter((path) => !isKnown(path) && isKnown(rootOf(path))) : [],
    };
  }
}
