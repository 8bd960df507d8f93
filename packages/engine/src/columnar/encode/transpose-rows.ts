/**
 * Transposes rows into columns. A loop with constant property accesses is generated once for each tuple width and each
 * list of property names. It stops at the first row with a different shape.
 */

import { BoundedMap } from "../../lib/bounded-map.js";

/** Marks an array hole or an absent property in a gathered column. */
export const MISSING = Symbol("missing");

/** Copies `rows` into `columns` until a row does not match the shape. Returns the number of rows copied. */
export type Gather = (rows: readonly unknown[], count: number, prototype: object, columns: readonly Column[]) => number;

export type Column = unknown[] | Float64Array;

/** Size of the cache of generated loops. Without a limit, objects with dynamic keys would fill memory with code. */
const GATHERS_MAX = 500;
const tupleGathers = new Map<number, Gather>();
const structGathers = new BoundedMap<string, Gather>(GATHERS_MAX);

export function tupleGather(width: number): Gather {
  const gather = tupleGathers.get(width) ?? generate(tupleCheck(width, "i"), indicesBelow(width), []);
  tupleGathers.set(width, gather);
  return gather;
}

/** Emits a statement that returns `otherwise` unless `row` is an array of length `width`. */
export function tupleCheck(width: number, otherwise: string): string {
  return `if (!isArray(row) || row.length !== ${width}) return ${otherwise};`;
}

function indicesBelow(width: number): string[] {
  return Array.from({ length: width }, (_, index) => String(index));
}

/**
 * Returns the loop for objects whose own properties are exactly `names`, in order. `areNumbers` flags the properties
 * that are numeric in every row, whose columns are Float64Arrays.
 */
export function structGather(names: readonly string[], areNumbers: readonly boolean[] = []): Gather {
  return cachedStructGather(areNumbers.map(Number).join("") + JSON.stringify(names), () =>
    generate(
      `if (typeof row !== "object" || row === null || ${lacksFirst(names)}getPrototypeOf(row) !== prototype) return i;
      let at = 0;
      for (const name in row) {
        if (name !== names[at]) return i;
        at++;
      }
      if (at !== ${names.length}) return i;`,
      names.map((name) => JSON.stringify(name)),
      names,
      undefined,
      areNumbers,
    ),
  );
}

/** This check lets V8 learn the row's hidden class, so it knows the prototype without an 11 ns call. */
function lacksFirst([first]: readonly string[]): string {
  return first === undefined ? "" : `!(${JSON.stringify(first)} in row) || `;
}

function cachedStructGather(key: string, make: () => Gather): Gather {
  return structGathers.getOrCreate(key, make);
}

/**
 * `read` emits the expression that reads a property. The loop stops if a property flagged in `areNumbers` is not a
 * number.
 */
function generate(
  check: string,
  keys: readonly string[],
  names: readonly string[],
  read = (key: string) => `row[${key}]`,
  areNumbers: readonly boolean[] = [],
): Gather {
  const put = (key: string, index: number) =>
    areNumbers[index] === true
      ? `const v${index} = ${read(key)}; if (typeof v${index} !== "number") return i; c${index}[i] = v${index};`
      : `c${index}[i] = ${read(key)};`;
  const source = `return function gather(rows, count, prototype, columns) {
    ${keys.map((_, index) => `const c${index} = columns[${index}];`).join(" ")}
    for (let i = 0; i < count; i++) {
      const row = rows[i];
      ${check}
      ${keys.map(put).join("\n      ")}
    }
    return count;
  }`;
  const make = new Function("names", "isArray", "getPrototypeOf", "hasOwn", "MISSING", source) as (
    names: readonly string[],
    ...tools: readonly unknown[]
  ) => Gather;
  return make(names, Array.isArray, Object.getPrototypeOf, Object.hasOwn, MISSING);
}

/**
 * Objects with optional properties are treated as dictionaries if they have more distinct names than this, or more than
 * OPTIONAL_FACTOR times the average per row.
 */
const OPTIONAL_NAMES_MAX = 200;
const OPTIONAL_FACTOR = 4;
/** Number of recent shapes that a row is compared with name by name, which is ten times faster than building a key. */
const LATEST_SHAPES = 8;

/**
 * Gathers objects that share a prototype but differ in their properties, using MISSING for absent ones. Returns
 * undefined if no ordering of the names is consistent with every row, or if the objects look like dictionaries.
 */
export function gatherOptional(
  rows: readonly unknown[],
  count: number,
  prototype: object,
): { names: string[]; columns: unknown[][] } | undefined {
  const names = unionOfNames(rows, count, prototype);
  if (names === undefined) return undefined;
  const columns = names.map(() => new Array<unknown>(count));
  optionalGather(names)(rows, count, prototype, columns);
  // An inherited property would be mistaken for an own property.
  return names.some((name) => name in prototype) ? undefined : { names, columns };
}

function optionalGather(names: readonly string[]): Gather {
  return cachedStructGather(`?${JSON.stringify(names)}`, () => {
    const keys = names.map((name) => JSON.stringify(name));
    return generate(
      "",
      keys,
      names,
      (key) => `row[${key}] !== undefined || hasOwn(row, ${key}) ? row[${key}] : MISSING`,
    );
  });
}

function unionOfNames(rows: readonly unknown[], count: number, prototype: object): string[] | undefined {
  let names: string[] = [];
  let positions = new Map<string, number>();
  let ownNames = 0;
  const seen = new Set<string>();
  const latest: (readonly string[])[] = [];
  for (let i = 0; i < count; i++) {
    const row = rows[i];
    if (typeof row !== "object" || row === null || Object.getPrototypeOf(row) !== prototype) return undefined;
    const own = Object.keys(row);
    ownNames += own.length;
    if (latest.some((names) => isSame(names, own))) continue;
    latest[seen.size % LATEST_SHAPES] = own;
    const shape = JSON.stringify(own);
    if (seen.has(shape)) continue;
    seen.add(shape);
    const merged = mergeNames(names, positions, own);
    if (merged === undefined || merged.length > OPTIONAL_NAMES_MAX) return undefined;
    if (merged !== names) {
      names = merged;
      positions = new Map(merged.map((name, index) => [name, index]));
    }
  }
  return names.length * count > ownNames * OPTIONAL_FACTOR ? undefined : names;
}

function isSame(names: readonly string[], others: readonly string[]): boolean {
  if (names.length !== others.length) return false;
  for (let index = 0; index < names.length; index++) {
    if (names[index] !== others[index]) return false;
  }
  return true;
}

/** Returns `names` with the new names from `own` inserted, or undefined if the two orders conflict. */
function mergeNames(
  names: string[],
  positions: ReadonlyMap<string, number>,
  own: readonly string[],
): string[] | undefined {
  let last = -1;
  let isKnown = true;
  for (const name of own) {
    const position = positions.get(name);
    if (position === undefined) isKnown = false;
    else if (position < last) return undefined;
    else last = position;
  }
  if (isKnown) return names;
  const merged = [...names];
  let insertAt = 0;
  for (const name of own) {
    const found = merged.indexOf(name);
    if (found >= 0) insertAt = found + 1;
    else merged.splice(insertAt++, 0, name);
  }
  return merged;
}
