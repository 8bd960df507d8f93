/** The results of `groupBy` and `pivot`, which wait for their aggregates. */

import { invalidArgument, requireNames } from "./arguments.js";
import type { Columns, Selected, Selection } from "./base-data-frame.js";
import type { BatchKind, DataFrame } from "./data-frame.js";
import { count } from "./functions/aggregate.js";
import type { FieldPathName, FrameKind, FrameOf, Row, Simplify } from "./row-types.js";
import type { PivotValue } from "./summaries.js";

/** @internal Returns the DataFrame of the aggregates that a callback selects. */
type Aggregate = (
  aggregates: unknown,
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
  agg<S extends Selection>(aggregates: (c: Columns<T>) => S): FrameOf<Kind, Simplify<Keys & Selected<S>>, Q> {
    return this.#aggregate(aggregates) as never;
  }

  /** Returns one row per group, with the keys and the number of rows as `count`. */
  count(): FrameOf<Kind, Simplify<Keys & { count: number }>, Q> {
    return this.#aggregate(() => ({ count: count() })) as never;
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
  agg(aggregates: (c: Columns<T>) => Selection): DataFrame<Keys & Row> {
    return this.#aggregate(aggregates) as never;
  }

  /** Counts the rows of each group and value. */
  count(): DataFrame<Keys & Row> {
    return this.#aggregate(() => ({ count: count() })) as never;
  }
}
