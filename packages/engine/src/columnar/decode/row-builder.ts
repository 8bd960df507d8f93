/**
 * Assembles columns into rows. One loop is generated per shape, so all rows come from the same literal and share a
 * hidden class. Property names enter the generated source only as JSON strings.
 */

import { BoundedMap } from "../../lib/bounded-map.js";

/**
 * Builds `count` rows from the columns. For an optional column `k`, `present[k]` has 1 for each row that has a value.
 */
export type RowBuilder = (
  columns: readonly ArrayLike<unknown>[],
  count: number,
  present: readonly (Uint8Array | undefined)[],
) => unknown[];

/** Size of the builder caches. See GATHERS_MAX. */
const BUILDERS_MAX = 500;
const plainBuilders = new BoundedMap<string, RowBuilder>(BUILDERS_MAX);
const classBuilders = new WeakMap<object, BoundedMap<string, RowBuilder>>();

/** Returns a cache key for the columns' array types. Each combination gets its own code, which stays monomorphic. */
function storage(columns: readonly ArrayLike<unknown>[]): string {
  let text = "";
  for (const column of columns) text += column instanceof Int32Array ? "i" : column instanceof Float64Array ? "d" : "a";
  return text;
}

export function tupleBuilder(columns: readonly ArrayLike<unknown>[]): RowBuilder {
  const key = storage(columns);
  return plainBuilders.getOrCreate(key, () =>
    loop(columns.length, "", `rows[i] = [${columns.map((_, index) => `c${index}[i]`).join(", ")}];`),
  );
}

/** `isOptional[k]` is true if a row may lack column `k`. */
export function objectBuilder(
  names: readonly string[],
  isOptional: readonly boolean[],
  columns: readonly ArrayLike<unknown>[],
): RowBuilder {
  const key = `${storage(columns)}${isOptional.map(Number).join("")}${JSON.stringify(names)}`;
  return plainBuilders.getOrCreate(key, () => {
    if (isOptional.includes(true))
      return loop(names.length, "", assignments(names, isOptional, Object.prototype, "{}"));
    const properties = names.map(
      (name, index) => `${name === "__proto__" ? '["__proto__"]' : JSON.stringify(name)}: c${index}[i]`,
    );
    return loop(names.length, "", `rows[i] = { ${properties.join(", ")} };`);
  });
}

/** Builds instances of the class with this prototype, without running its constructor or setters. */
export function instanceBuilder(
  prototype: object,
  names: readonly string[],
  isOptional: readonly boolean[],
  columns: readonly ArrayLike<unknown>[],
): RowBuilder {
  let builders = classBuilders.get(prototype);
  if (builders === undefined) {
    builders = new BoundedMap(BUILDERS_MAX);
    classBuilders.set(prototype, builders);
  }
  const key = `${storage(columns)}${isOptional.map(Number).join("")}${JSON.stringify(names)}`;
  return builders.getOrCreate(key, () => {
    const setup = "function Instance() {}\nInstance.prototype = prototype;";
    return loop(names.length, setup, assignments(names, isOptional, prototype, "new Instance()"), prototype);
  });
}

/** Emits code that creates an object and assigns its properties in order. */
function assignments(
  names: readonly string[],
  isOptional: readonly boolean[],
  prototype: object,
  fresh: string,
): string {
  const steps = names.map((name, index) => {
    const key = JSON.stringify(name);
    const value = `c${index}[i]`;
    const set =
      name in prototype
        ? `defineProperty(row, ${key}, { value: ${value}, writable: true, enumerable: true, configurable: true });`
        : `row[${key}] = ${value};`;
    return isOptional[index] === true ? `if (p${index} === undefined || p${index}[i] === 1) ${set}` : set;
  });
  return `const row = ${fresh};\n${steps.join("\n")}\nrows[i] = row;`;
}

function loop(width: number, setup: string, body: string, prototype?: object): RowBuilder {
  const indices = Array.from({ length: width }, (_, index) => index);
  const source = `${setup}
  return function build(columns, count, present) {
    ${indices.map((index) => `const c${index} = columns[${index}], p${index} = present[${index}];`).join("\n    ")}
    const rows = new Array(count);
    for (let i = 0; i < count; i++) {
      ${body}
    }
    return rows;
  };`;
  const make = new Function("prototype", "defineProperty", source) as (
    prototype: object | undefined,
    defineProperty: unknown,
  ) => RowBuilder;
  return make(prototype, Object.defineProperty);
}
