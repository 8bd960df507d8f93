/**
 * Decides from the minimum and maximum of columns whether a set of rows can pass the filters of a scan. It rewrites a condition
 * on rows into one on `Bounds`, which a file of a table or a row group of Parquet supplies.
 *
 * | Condition on a row     | Some row may pass if                            |
 * | ---------------------- | ----------------------------------------------- |
 * | `x < 5`                | `hasValues AND min < 5`                         |
 * | `x >= 5`               | `hasValues AND max >= 5`                        |
 * | `x >= 5`, for a float  | `hasValues AND (max >= 5 OR hasNan)`            |
 * | `x = 5`                | `hasValues AND min <= 5 AND max >= 5`           |
 * | `x IS NULL`            | `hasNulls`                                      |
 * | `x IS NOT NULL`        | `hasValues`                                     |
 * | `a AND b`, or `a OR b` | both rewritten conditions hold, or either does  |
 *
 * An unknown statistic is NULL, and rows are skipped only if the whole condition is false.
 */

import type { FieldReference, RangeTest } from "../logical/nodes.js";
import { isFloat, isNumeric, isOneOf, type SqlType } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";

/** SQL expressions for the statistics of a field. Each is NULL if it is unknown. */
export interface Bounds {
  readonly type: SqlType;
  readonly min: string;
  readonly max: string;
  readonly hasNulls: string;
  readonly hasValues: string;
  /** Whether a floating-point field has NaN, which is greater than all numbers, and is not part of `max`. */
  readonly hasNan: string;
  /** Returns a further condition for a value to equal a constant, which is given as SQL. */
  mayEqual?(constant: string): string;
}

/** Returns a condition that is false for the sets of rows that cannot pass. `boundsOf` is called for each field. */
export type StatisticsFilter = (boundsOf: (field: FieldReference) => Bounds | undefined) => string;

/** Casts within each of these families keep the order of values. The text of their statistics is exact. */
const FAMILIES: readonly ((type: SqlType) => boolean)[] = [
  isNumeric,
  (type) => isOneOf(type, "DATE", "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS"),
  ({ id }) => id === "TIMESTAMP_TZ",
  ({ id }) => id === "TIME",
  ({ id }) => id === "VARCHAR",
  ({ id }) => id === "BOOLEAN",
  ({ id }) => id === "UUID",
];

/** Returns the tests that are not a combination of others. */
export function leavesOf(test: RangeTest): Exclude<RangeTest, { tests: unknown }>[] {
  return "tests" in test ? test.tests.flatMap(leavesOf) : [test];
}

export async function statisticsFilter(
  test: RangeTest,
  connection: Pick<KernelConnection, "columnsOf">,
): Promise<StatisticsFilter> {
  const values = [...new Set(leavesOf(test).flatMap((leaf) => (leaf.kind === "compare" ? leaf.value.sql : [])))];
  const columns = values.length === 0 ? [] : await connection.columnsOf(`SELECT ${values.join(", ")}`);
  const valueToType = new Map(values.map((sql, index) => [sql, columns[index]!.type]));
  return (boundsOf) => {
    const mayPass = (part: RangeTest): string => {
      if ("tests" in part) return `(${part.tests.map(mayPass).join(` ${part.kind} `)})`;
      const bounds = boundsOf(part.operand);
      if (bounds === undefined) return "TRUE";
      if (part.kind === "compare") return mayCompare(part, bounds, valueToType.get(part.value.sql)!);
      return part.kind === "isNull" ? bounds.hasNulls : bounds.hasValues;
    };
    return `coalesce(${mayPass(test)}, TRUE)`;
  };
}

function mayCompare({ operator, value }: RangeTest & { kind: "compare" }, bounds: Bounds, valueType: SqlType): string {
  const { type, hasValues, hasNan } = bounds;
  if (!FAMILIES.some((family) => family(type) && family(valueType))) return "TRUE";
  // Some writers store NaN as a bound, which then says nothing.
  const [min, max] = [bounds.min, bounds.max].map(
    (bound) => `TRY_CAST(${isFloat(type) ? `nullif(${bound}, 'nan')` : bound} AS ${valueType.sql})`,
  );
  const constant = `(${value.sql})`;
  const nanPasses = operator === "=" ? `isnan(${constant})` : hasNan;
  const above = `(${max} ${operator === ">" ? ">" : ">="} ${constant}${isFloat(type) ? ` OR ${nanPasses}` : ""})`;
  const below = `${min} ${operator === "<" ? "<" : "<="} ${constant}`;
  const inRange =
    operator === "="
      ? `${below} AND ${above} AND ${bounds.mayEqual?.(value.sql) ?? "TRUE"}`
      : operator.startsWith("<")
        ? below
        : above;
  return `(${constant} IS NOT NULL AND ${hasValues} AND ${inRange})`;
}
