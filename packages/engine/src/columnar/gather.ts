/**
 * Takes rows apart into columns. For each width of tuples and each list of property names a loop is generated once, in which every access
 * is to a constant place; it stops at the first row of another shape.
 */

/** Stands in gathered columns where an array has a hole or an object lacks a property. */
export const MISSING = Symbol("missing");

/** Gathers from `rows` into `columns` until a row does not fit; returns how many did. */
export type Gather = (rows: readonly unknown[], count: number, prototype: object, columns: readonly Column[]) => number;

export type Column = unknown[] | Float64Array;

/** Gatherers kept for reuse; shapes beyond are made again. Objects with generated names would otherwise fill the memory with code. */
const GATHERS_MAX = 500;
const tupleGathers = new Map<number, Gather>();
const structGathers = new Map<string, Gather>();

export function tupleGather(width: number): Gather {
  const gather = tupleGathers.get(width) ?? generate(tupleCheck(width, "i"), indicesBelow(width), []);
  tupleGathers.set(width, gather);
  return gather;
}

/** A statement that gives `otherwise` unless `row` is an array of this length. */
export function tupleCheck(width: number, otherwise: string): string {
  return `if (!isArray(row) || row.length !== ${width}) return ${otherwise};`;
}

function indicesBelow(width: number): string[] {
  return Array.from({ length: width }, (_, index) => String(index));
}

/** For objects whose own properties are exactly `names`, in that order. `areNumbers`: which of them are numbers in every row; their columns are Float64Arrays. */
export function structGather(names: readonly string[], areNumbers: readonly boolean[] = []): Gather {
  return rememberedStruct(areNumbers.map(Number).join("") + JSON.stringify(names), () =>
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

/** With this question V8 learns a row's hidden class, and knows its prototype without a call of 11 ns. */
function lacksFirst([first]: readonly string[]): string {
  return first === undefined ? "" : `!(${JSON.stringify(first)} in row) || `;
}

function rememberedStruct(key: string, make: () => Gather): Gather {
  let gather = structGathers.get(key);
  if (gather === undefined) {
    gather = make();
    if (structGathers.size >= GATHERS_MAX) structGathers.clear();
    structGathers.set(key, gather);
  }
  return gather;
}

/** `read`: what a column gets of a row's property. `areNumbers`: the loop stops where one of these is none. */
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

/** Objects that lack properties which others have: more names than this, or more than OPTIONAL_FACTOR times a row's own, are a dictionary. */
const OPTIONAL_NAMES_MAX = 200;
const OPTIONAL_FACTOR = 4;
/** Shapes that a row is compared with name by name, which takes a tenth of the time of making a key of the names. */
const LATEST_SHAPES = 8;

/**
 * Gathers objects of one prototype whose properties differ, with MISSING where one is lacking. Undefined when there is no order of the
 * names that agrees with every row's, or when the objects look like dictionaries.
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
  // What a row lacks and has from its class would be taken for its own.
  return names.some((name) => name in prototype) ? undefined : { names, columns };
}

function optionalGather(names: readonly string[]): Gather {
  return rememberedStruct(`?${JSON.stringify(names)}`, () => {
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
  for (let index = 0; index < names.length; index++) if (names[index] !== others[index]) return false;
  return true;
}

/** `names` with the new ones of `own` put in, or undefined when the orders disagree. */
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
