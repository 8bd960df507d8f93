/** The results of `groupBy` and `pivot`, which wait for their aggregates. */

import type { QueryBuilder } from "../execution/query-builder.js";
import { visible } from "../frame/merge.js";
import type { Frame } from "../frame/node.js";
import { type Field, isNumeric } from "../types/sql-type.js";
import type { Aggregates, Columns, KeyColumns, Selected, Selection } from "./argument-types.js";
import { invalidArgument, requireNames } from "./arguments.js";
import { aggregatesOf, type Key, keysOf, namesOf } from "./column-arguments.js";
import type { BatchKind, DataFrame } from "./data-frame.js";
import { count } from "./functions/aggregate.js";
import type { FieldPathName, FrameKind, FrameOf, Row, Simplify, Untyped } from "./row-types.js";
import type { PivotValue } from "./summaries.js";

/** @internal Returns the DataFrame of the arguments of `agg`, or of the function of this name over all numeric columns. */
type Aggregate = (
  aggregates: readonly unknown[] | string,
  pivoted?: { readonly column: string; readonly values: readonly PivotValue[] | undefined },
) => unknown;

/** Rows that are grouped by the columns of `Keys`. The keys come first in the result. */
export class GroupedData<T, Keys, Q = unknown, Kind extends FrameKind = BatchKind> {
  readonly #aggregate: Aggregate;

  /** @internal */
  constructor(aggregate: Aggregate) {
    this.#aggregate = aggregate;
  }

  /**
   * Returns one row per group, with the keys and the given aggregates.
   *
   * @example orders.groupBy("country").agg((c) => ({ n: count(), revenue: sum(c.total) }))
   */
  agg<S extends Selection>(aggregates: (c: Columns<T>) => S): FrameOf<Kind, Simplify<Keys & Selected<S>>, Q>;
  /**
   * Also takes columns, which are named by `alias` or else as in Spark.
   *
   * @example orders.groupBy("country").agg(count("*").alias("n"), sum("total"), { id: "max" })
   */
  agg<const Given extends readonly Aggregates[]>(
    ...aggregates: Given
  ): FrameOf<Kind, Simplify<Keys & KeyColumns<T, unknown, Given> & Untyped<T>>, Q>;
  agg(...aggregates: unknown[]): unknown {
    return this.#aggregate(aggregates);
  }

  /** Sums the named columns, or else all numeric ones. The results have names such as `sum(total)`. */
  sum(...names: FieldPathName<T>[]): FrameOf<Kind, Keys & Row, Q> {
    return this.#aggregate(ofEach("sum", names)) as never;
  }

  /** Like `sum`, for the mean. */
  avg(...names: FieldPathName<T>[]): FrameOf<Kind, Keys & Row, Q> {
    return this.#aggregate(ofEach("avg", names)) as never;
  }

  /** Like `sum`, for the smallest value. */
  min(...names: FieldPathName<T>[]): FrameOf<Kind, Keys & Row, Q> {
    return this.#aggregate(ofEach("min", names)) as never;
  }

  /** Like `sum`, for the largest value. */
  max(...names: FieldPathName<T>[]): FrameOf<Kind, Keys & Row, Q> {
    return this.#aggregate(ofEach("max", names)) as never;
  }

  /** Returns one row per group, with the keys and the number of rows as `count`. */
  count(): FrameOf<Kind, Simplify<Keys & { count: number }>, Q> {
    return this.#aggregate([() => ({ count: count() })]) as never;
  }

  /**
   * Turns each value of a column into a column of the result. Without `values`, every action first runs a query for
   * them, and fails with `SQL_ANALYSIS` if there are more than 1,000.
   *
   * @example orders.groupBy("id").pivot("country", ["FR", "DE"]).agg((c) => ({ total: sum(c.total) }))
   * @see Spark's `RelationalGroupedDataset.pivot`
   */
  pivot(column: FieldPathName<T>, values?: readonly PivotValue[]): PivotedData<T, Keys> {
    requireNames([column], "pivot");
    const isValue = (value: unknown) =>
      value === null || ["string", "number", "bigint", "boolean"].includes(typeof value);
    if (values !== undefined && !(Array.isArray(values) && values.length > 0 && values.every(isValue)))
      throw invalidArgument("pivot", "an array of strings, numbers, booleans or null as values", values);
    const pivoted = { column, values: values && [...values] };
    return new PivotedData((aggregates) => this.#aggregate(aggregates, pivoted));
  }
}

/**
 * Groups whose aggregates become one column for each value of a pivot column. A group without that value has null.
 * As in Spark, if an aggregate is not a number or a boolean, that group has the aggregates of no rows, such as 0 and `[]`.
 */
export class PivotedData<T, Keys> {
  readonly #aggregate: Aggregate;

  /** @internal */
  constructor(aggregate: Aggregate) {
    this.#aggregate = aggregate;
  }

  /** The columns are named like the values. With several aggregates, the names are `<value>_<aggregate>`. */
  agg(...aggregates: (Aggregates | ((c: Columns<T>) => Selection))[]): DataFrame<Keys & Row> {
    return this.#aggregate(aggregates) as never;
  }

  /** Sums the named columns, or else all numeric ones. The results have names such as `sum(total)`. */
  sum(...names: FieldPathName<T>[]): DataFrame<Keys & Row> {
    return this.#aggregate(ofEach("sum", names)) as never;
  }

  /** Like `sum`, for the mean. */
  avg(...names: FieldPathName<T>[]): DataFrame<Keys & Row> {
    return this.#aggregate(ofEach("avg", names)) as never;
  }

  /** Like `sum`, for the smallest value. */
  min(...names: FieldPathName<T>[]): DataFrame<Keys & Row> {
    return this.#aggregate(ofEach("min", names)) as never;
  }

  /** Like `sum`, for the largest value. */
  max(...names: FieldPathName<T>[]): DataFrame<Keys & Row> {
    return this.#aggregate(ofEach("max", names)) as never;
  }

  /** Counts the rows of each group and value. */
  count(): DataFrame<Keys & Row> {
    return this.#aggregate([() => ({ count: count() })]) as never;
  }
}

function ofEach(name: string, columns: readonly unknown[]): unknown[] | string {
  return columns.length === 0 ? name : namesOf(columns, name).map((column) => ({ [column]: name }));
}

/** @internal Returns the calls of an aggregate function on each numeric column. */
export async function ofAllNumbers(name: string, input: Frame, builder: QueryBuilder): Promise<Key[]> {
  const rows = visible(input);
  const fields = await builder.describe(rows);
  const numbers = rows.columns.filter((_, index) => isNumeric((fields[index] as Field).type));
  return keysOf(
    numbers.flatMap((column) => aggregatesOf({ [column.name]: name })),
    name,
  );
}
