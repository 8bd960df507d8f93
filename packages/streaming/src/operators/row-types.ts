/** Lets a sink keep the column types of a source, through the steps that pass on its rows unchanged. */

import type { RDD } from "volley";
import type { Planner } from "volley/extend";
import { commonType, declareRowType, type Field, rowTypeOf, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import type { LateRow } from "./event-time.js";

/** Returns a type for the rows of all `origins`. */
export async function typeOfOrigins(origins: readonly RDD<unknown>[], planner: Planner): Promise<ValueType> {
  const types: ValueType[] = [];
  for (const origin of new Set(origins)) types.push(await rowTypeOf(origin, planner));
  return types.length === 0 ? UNKNOWN_TYPE : types.reduce(commonType);
}

/** Declares that each of `rows` is a row of one of `origins`. */
export function withTypesOf<T>(origins: readonly RDD<unknown>[], rows: RDD<T>): RDD<T> {
  return declareRowType(rows, (planner) => typeOfOrigins(origins, planner));
}

/** Like `withTypesOf`, for the field `row`. */
export function withLateRowType(origins: readonly RDD<unknown>[], rows: RDD<LateRow>): RDD<LateRow> {
  return declareRowType(rows, async (planner) => {
    const type = await typeOfOrigins(origins, planner);
    if (type.kind === "unknown") return type;
    const fields: Field[] = [
      { name: "operator", type: { kind: "string" } },
      { name: "eventTime", type: { kind: "number" } },
      { name: "row", type },
    ];
    return { kind: "struct", fields };
  });
}
