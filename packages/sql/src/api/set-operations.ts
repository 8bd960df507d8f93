/** The frames of `union`, `intersect` and `except`, which match the columns of the two sides by name. */

import { VolleyError } from "volley";
import { refuseConversion } from "../execution/converted-keys.js";
import { mixedColumn } from "../execution/mixed-columns.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { type Bound, call } from "../expression/node.js";
import { findColumn, itemOf, itemsOf, sameName, withIds } from "../frame/columns.js";
import { project, withPlainNames } from "../frame/merge.js";
import type { Frame, SetFrame } from "../frame/node.js";
import { unitedRead } from "../sources/united-reads.js";
import { mixesLocalTime } from "../spark/repeated-hour.js";
import { isRoundedToFloat } from "../types/changed-values.js";
import { childType, fieldType, INSTANT, type SqlType, structType } from "../types/sql-type.js";
import { type Names, withoutNames } from "./projections.js";

type Operator = SetFrame["operator"];

/**
 * DuckDB would turn numbers and dates into text if the other side has text, and round numbers if it has a FLOAT. Those
 * become doubles, as in Spark, and local times next to instants become Spark's instants.
 */
export async function setOperation(
  method: string,
  operator: Operator,
  sides: readonly [Frame, Frame],
  builder: QueryBuilder,
): Promise<Frame> {
  const left = withPlainNames(sides[0]);
  const right = withPlainNames(sides[1]);
  const result = combine(left, operator, right);
  if (operator.startsWith("UNION") && left.kind === "scan" && right.kind === "scan") {
    const table = unitedRead(builder.tableOf(left), builder.tableOf(right), builder.action);
    if (table !== undefined) return builder.storedFrame({ table, columns: result.columns });
  }
  const typesOf = async (frame: Frame) => structType(await builder.describe(frame));
  const types = [await typesOf(left), await typesOf(right)] as const;
  if (method !== "unionByName") checkOrder(method, [left, right], types, builder);
  const { timeZone } = builder.action.settings;
  // The type of a Date depends on what it meets, so only the result shows which columns have instants.
  const combined = timeZone !== "UTC" && mixesLocalTime(...types) ? await typesOf(result) : undefined;
  const nameToConversion = new Map<string, "as_double" | "as_instant">();
  const sidesByName = types.map(({ children }) => byName(children));
  for (const { name } of result.columns) {
    const found = sidesByName.flatMap((side) => side.get(name.toLowerCase())?.type ?? []);
    const [one, other = one] = found as [SqlType, SqlType?];
    const conflict = mixedColumn(name, one, other);
    if (conflict !== undefined)
      throw new VolleyError("SQL_ANALYSIS", `${method}: ${conflict}. Cast one of them, or read both with one schema`);
    const common = combined && fieldType(combined, [name]);
    if (one.children.length === 0 && isRoundedToFloat(one, other))
      nameToConversion.set(name.toLowerCase(), "as_double");
    else if (common?.children.length !== 0 || !mixesLocalTime(one, other))
      refuseConversion(method, { name, type: one }, other, timeZone);
    else if (common.id === INSTANT.id) nameToConversion.set(name.toLowerCase(), "as_instant");
  }
  if (nameToConversion.size === 0) return result;
  const converted = (side: Frame) =>
    project(
      side,
      itemsOf(side).map((item) => {
        const conversion = nameToConversion.get(item.name.toLowerCase());
        return conversion === undefined ? item : { name: item.name, value: call<Bound>(conversion, item.value) };
      }),
    );
  return combine(converted(left), operator, converted(right));
}

/** Spark matches by position. If that would also work, and the user has written the positions, the call has two meanings. */
function checkOrder(
  method: string,
  [left, right]: readonly [Frame, Frame],
  [leftRow, rightRow]: readonly [SqlType, SqlType],
  builder: QueryBuilder,
): void {
  if (left.columns.length !== right.columns.length) return;
  const displaced = [...left.columns.keys()].filter(
    (at) => !sameName(left.columns[at]?.name, right.columns[at]?.name ?? ""),
  );
  const isWritten = displaced.some((at) => left.columns[at]?.isPlaced || right.columns[at]?.isPlaced);
  if (!isWritten || displaced.some((at) => childType(leftRow, at).sql !== childType(rightRow, at).sql)) return;
  const [names, others] = [left, right].map(({ columns }) =>
    columns.map(({ name }) => JSON.stringify(name)).join(", "),
  );
  const advice = method === "union" ? "use unionByName" : `call select(${names}) on the other side`;
  builder.warn(
    "COLUMN_ORDER_DIFFERS",
    `${method}: one side has the columns ${names}, and the other ${others}. Spark would match them by position. ` +
      `To match them by name, ${advice}. To match them by position, call toDF(${names}) on the other side`,
  );
}

function combine(left: Frame, operator: Operator, right: Frame): Frame {
  const onLeft = byName(left.columns);
  const onRight = byName(right.columns);
  // Only a union has rows of the right side.
  const declaredOnRight = (name: string) =>
    operator.startsWith("UNION") ? onRight.get(name.toLowerCase())?.declared : undefined;
  const own = left.columns.map((column) => ({ ...column, declared: column.declared ?? declaredOnRight(column.name) }));
  const added = right.columns.filter(({ name }) => !onLeft.has(name.toLowerCase()));
  if (operator === "UNION ALL BY NAME")
    return { kind: "set", left, right, operator, columns: withIds([...own, ...added]) };
  for (const { name } of added) findColumn(left.columns, name);
  if (left.columns.every(({ name }, index) => name === right.columns[index]?.name))
    return { kind: "set", left, right, operator, columns: own };
  const reordered = left.columns.map(({ name }) => ({ ...itemOf(findColumn(right.columns, name)), name }));
  return { kind: "set", left, right: project(right, reordered), operator, columns: own };
}

/** The keys are in lower case. */
function byName<Named extends { readonly name: string }>(all: readonly Named[]): Map<string, Named> {
  return new Map(all.map((each) => [each.name.toLowerCase(), each]));
}

export function unitedNames(left: Names, right: Names): Names {
  const added = left && withoutNames(right, left);
  return added && [...(left ?? []), ...added];
}
