/** The cached rows of a DataFrame: a persisted RDD of Parquet pieces, whose lineage recomputes lost partitions. */

import { type RDD, type StorageLevel, VolleyError } from "volley";
import { measuredTable } from "../sources/pieces-table.js";
import type { Action } from "../sources/table.js";
import type { Piece } from "../task/pieces.js";
import { BoundQuery } from "./bound-query.js";
import type { QueryNode, StoredFrame } from "./query-builder.js";
import { bindWrittenColumns } from "./written-columns.js";

const REPORTS_TYPES = /^(dtypes|schema|printSchema)$/;

export class Cache {
  readonly level: StorageLevel;
  readonly #node: QueryNode;
  #filling: Promise<StoredFrame> | undefined;
  #filled: { stored: StoredFrame; rdd: RDD<Piece>; callsFunctions: boolean } | undefined;

  constructor(node: QueryNode, level: StorageLevel) {
    this.#node = node;
    this.level = level;
  }

  /** Returns the cached table, and computes it first unless the action only plans. */
  async table(action: Action): Promise<StoredFrame | undefined> {
    // A plan without the cache would give a query the file's text where the cache has converted values, and so other types.
    const decidesTypes = action.textColumns.size > 0 && REPORTS_TYPES.test(action.site.operator);
    if (this.#filled !== undefined || (action.isDryRun && !decidesTypes)) return this.#filled?.stored;
    const isOwn = this.#filling === undefined;
    // What is cached must not depend on the query that happens to read it first.
    this.#filling ??= this.#fill({ ...action, isDryRun: false, textColumns: new Set() }).finally(() => {
      this.#filling = undefined;
    });
    try {
      return await this.#filling;
    } catch (error) {
      // The cancellation of another action that was filling the cache does not cancel this one.
      if (isOwn || !VolleyError.is(error, "CANCELLED")) throw error;
      return this.table(action);
    }
  }

  /**
   * Whether the rows come from the user's functions. The table then keeps their variables after `release`, which computing
   * the query again would not.
   */
  get keepsVariables(): boolean {
    return this.#filled?.callsFunctions === true;
  }

  async release(): Promise<void> {
    await Promise.allSettled([this.#filling]);
    await this.#filled?.rdd.unpersist();
  }

  async #fill(action: Action): Promise<StoredFrame> {
    const { value: query, marks } = await bindWrittenColumns(
      this.#node,
      () => BoundQuery.builderFor(action),
      async (builder) => BoundQuery.ofFrame(builder, await builder.resolve(this.#node, false)),
    );
    const columns = (await query.tableColumns()).map((column, index) => {
      const written = marks[index]?.[0]?.written;
      return written === undefined ? column : { ...column, written };
    });
    const { rdd, partitions } = await query.pieces();
    rdd.persist(this.level);
    try {
      const { callsFunctions } = query;
      // An RDD that was derived before `unpersist` keeps its rows.
      const reader = callsFunctions ? action.context.union([rdd]) : rdd;
      const options = { label: "cache", distributedFor: "it reads a cache", rdd: reader, partitions, columns };
      const stored = { table: await measuredTable(options, action), columns: query.frame.columns };
      this.#filled = { stored, rdd, callsFunctions };
      return stored;
    } catch (error) {
      await Promise.allSettled([rdd.unpersist()]);
      throw error;
    }
  }
}
