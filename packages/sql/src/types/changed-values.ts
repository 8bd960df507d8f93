/** Writes the SQL conditions under which a cast would silently change a value, at any depth. */

import { quoteString } from "../base/sql-text.js";
import {
  childType,
  integerBits,
  isTimestamp,
  listType,
  mapType,
  type SqlType,
  scalarType,
  structType,
} from "./sql-type.js";

/** Of the fields of one struct. DuckDB takes about 10 ms to plan a test. */
const OWN_TESTS_MAX = 32;

/** Returns the condition for one scalar, or undefined if the cast cannot change it. */
type ScalarTest = (value: string, stored: SqlType, type: SqlType) => string | undefined;

/** Returns the condition that `test` holds for any scalar in a value that is cast from `stored` to `type`. */
export function anyScalar(
  value: string,
  stored: SqlType,
  type: SqlType,
  test: ScalarTest,
  depth = 0,
): string | undefined {
  if (stored.sql === type.sql) return undefined;
  const anyOf = (tests: (string | undefined)[]) => tests.filter(Boolean).join(" OR ") || undefined;
  const inList = (list: string, index: number) => {
    const inner = anyScalar(`x${depth}`, childType(stored, index), childType(type, index), test, depth + 1);
    return inner && `list_contains(list_transform(${list}, lambda x${depth}: ${inner}), TRUE)`;
  };
  if (stored.id === "LIST" && type.id === "LIST") return inList(value, 0);
  if (stored.id === "MAP" && type.id === "MAP")
    return anyOf([inList(`map_keys(${value})`, 0), inList(`map_values(${value})`, 1)]);
  if (stored.id === "TUPLE" && type.id === "TUPLE")
    return anyOf(
      stored.children.map((child, index) => {
        const target = type.children[index]?.type;
        return target && anyScalar(`struct_extract(${value}, ${index + 1})`, child.type, target, test, depth);
      }),
    );
  if (stored.id !== "STRUCT" || type.id !== "STRUCT") return test(value, stored, type);
  const nameToTarget = new Map(type.children.map((child) => [child.name.toLowerCase(), child.type]));
  const changed = stored.children.flatMap(({ name, type: from }) => {
    const to = nameToTarget.get(name.toLowerCase());
    return to === undefined || to.sql === from.sql ? [] : { name, from, to };
  });
  const fieldOf = (struct: string, name: string) => `struct_extract(${struct}, ${quoteString(name)})`;
  if (changed.length <= OWN_TESTS_MAX)
    return anyOf(changed.map(({ name, from, to }) => anyScalar(fieldOf(value, name), from, to, test, depth)));
  // The SQL of a struct may name all its fields, so it is written once, and the fields of one type share a test.
  const struct = `x${depth}`;
  const tests = Map.groupBy(changed, ({ from, to }) => `${from.sql} ${to.sql}`)
    .values()
    .map((fields) => {
      const { from, to } = fields[0]!;
      const list = `[${fields.map(({ name }) => fieldOf(struct, name)).join(", ")}]`;
      return anyScalar(list, listType(from), listType(to), test, depth + 1);
    });
  const any = anyOf([...tests]);
  return any && `list_transform([${value}], lambda ${struct}: ${any})[1]`;
}

/** Returns `type` with VARCHAR for the scalars that `isText` selects. It receives each one's place in the type. */
export function withText(type: SqlType, isText: (scalar: SqlType, path: string) => boolean, path = ""): SqlType {
  return withScalars(type, (scalar, place) => (isText(scalar, place) ? scalarType("VARCHAR") : scalar), path);
}

/** Returns `type` with other types for its scalars. A struct without fields counts as one. */
export function withScalars(type: SqlType, replace: (scalar: SqlType, path: string) => SqlType, path = ""): SqlType {
  const child = (index: number) => withScalars(childType(type, index), replace, `${path}/${index}`);
  if (type.id === "LIST") return listType(child(0));
  if (type.id === "MAP") return mapType(child(0), child(1));
  if (type.id === "STRUCT" && type.children.length > 0)
    return structType(type.children.map(({ name }, index) => ({ name, type: child(index) })));
  return replace(type, path);
}

/** Whether one type has a FLOAT where the other has a number that DuckDB would round to match it. */
export function isRoundedToFloat(one: SqlType, other: SqlType): boolean {
  const isMixed = (_: string, ...types: SqlType[]) => {
    const isRoundable = (type: SqlType) => type.id === "DECIMAL" || integerBits(type) >= 32;
    return types.some(({ id }) => id === "FLOAT") && types.some(isRoundable) ? "TRUE" : undefined;
  };
  return anyScalar("", one, other, isMixed) !== undefined;
}

export function isDateOrTimestamp(type: SqlType): boolean {
  return type.id === "DATE" || isTimestamp(type);
}

/** Whether a cast from one stored type to another rounds. A DECIMAL is meant to become the nearest DOUBLE. */
export function isRounded(value: string, stored: SqlType, type: SqlType): string | undefined {
  if (["VARCHAR", "VARIANT"].includes(type.id) || stored.id === "SQLNULL") return undefined;
  if (type.id === "DOUBLE" && integerBits(stored) < 64) return undefined;
  return `TRY_CAST(CAST(${value} AS ${type.sql}) AS ${stored.sql}) IS DISTINCT FROM ${value}`;
}
