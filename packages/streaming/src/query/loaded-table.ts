/** One query's copy of a table from `tableOf`. It is indexed like state, so a batch reads only the keys that it has. */

import { HashPartitioner, type RDD, StorageLevel } from "volley";
import { mapBatches, userFunctionError } from "volley/extend";
import { isConditionError, loadScope, rowsEqual, type Warn, warnOnce } from "volley/internal";
import type { KeySample } from "../operators/key-sample.js";
import { lastValues } from "../operators/table-changes.js";
import { keyRows, lookupUpdater, type TableJoin } from "../operators/table-join.js";
import { returnedRdd } from "../sources/returned-rdd.js";
import { createEntry, hashOf } from "../state/entry.js";
import type { Page } from "../state/segment.js";
import { toSegment } from "../state/state-store.js";
import { readPartition } from "../state/state-tasks.js";
import type { TableLoader } from "./stream-plan.js";

/** A refresh that has failed is tried again after at most this time. */
const REFRESH_RETRY_MS = 60_000;

interface QueryTools {
  readonly numPartitions: number;
  readonly signal: AbortSignal;
  readonly warn: Warn;
}

export class LoadedTable {
  readonly keys: KeySample;
  readonly #loader: TableLoader;
  readonly #query: QueryTools;
  #current: { readonly rows: RDD<unknown>; readonly pages: RDD<Page>; readonly isEmpty: boolean } | undefined;
  #refreshAtMs = Number.NEGATIVE_INFINITY;

  constructor(loader: TableLoader, query: QueryTools, keys: KeySample) {
    this.keys = keys;
    this.#loader = loader;
    this.#query = query;
  }

  /** Loads the table if that is due. It throws only if there is no earlier copy. */
  async refresh(): Promise<void> {
    if (performance.now() < this.#refreshAtMs) return;
    const { refreshMs, site } = this.#loader;
    const loading = new AbortController();
    try {
      await this.#load(loading.signal);
      this.#refreshAtMs = performance.now() + refreshMs;
    } catch (error) {
      if (this.#current === undefined || this.#query.signal.aborted || isConditionError(error)) throw error;
      this.#refreshAtMs = performance.now() + Math.min(refreshMs, REFRESH_RETRY_MS);
      this.#query.warn(
        "STREAM_TABLE_INCOMPLETE",
        `keeps the old rows of ${site}, because its refresh failed: ${(error as Error).message}`,
      );
    } finally {
      loading.abort();
    }
  }

  /** Makes the next batch load the table. After a failure, a lost partition may need files that are gone. */
  expire(): void {
    this.#refreshAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns `[position, row]`, as the join with a `StreamTable` does. */
  join(rows: RDD<unknown>, join: TableJoin, rowKeys: KeySample): RDD<unknown> {
    const groups = rowKeys.watch(keyRows(rows, join)).groupByKey(new HashPartitioner(this.#query.numPartitions));
    const read = readPartition.bind(undefined, lookupUpdater.bind(undefined, join.isOuter, join.hasEventTime));
    return mapBatches([groups.mapValues((group) => [group, []]), this.#current!.pages], read as never, {
      name: "join",
    });
  }

  async release(): Promise<void> {
    await this.#current?.pages.unpersist();
  }

  async #load(loaded: AbortSignal): Promise<void> {
    const { load, key, site, refreshMs, keepsLast } = this.#loader;
    const { numPartitions, signal, warn } = this.#query;
    let result: Awaited<ReturnType<typeof load>>;
    try {
      result = await loadScope.run(loaded, load);
    } catch (error) {
      throw userFunctionError("tableOf", error);
    }
    const rows = await returnedRdd(result, "the function given to tableOf");
    if (this.#current?.rows === rows && Number.isFinite(refreshMs))
      warn(
        "STREAM_TABLE_NOT_REFRESHED",
        `got the same RDD again from ${site}, which cannot have new files. Create the RDD inside the function, or remove the option refresh`,
      );
    const pages = site.attribute(() => {
      const pairs = this.keys.watch(rows.keyBy(key as never) as RDD<[unknown, unknown]>);
      const values = lastValues(pairs, new HashPartitioner(numPartitions), keepsLast ? undefined : requireEqualRows);
      const entries = values.map((pair) => createEntry(hashOf(pair[0]), pair[0], pair[1]));
      return toSegment(entries, numPartitions).persist(StorageLevel.MEMORY_AND_DISK);
    });
    const old = this.#current;
    try {
      this.#current = { rows, pages, isEmpty: (await pages.count({ signal })) === 0 };
    } catch (error) {
      await pages.unpersist();
      throw error;
    }
    if (this.#current.isEmpty && old?.isEmpty !== true)
      warn("STREAM_STARTS_EMPTY", `got no rows from ${site}, so nothing matches that table`);
    await old?.pages.unpersist();
  }
}

function requireEqualRows(a: unknown, b: unknown): void {
  if (rowsEqual(a, b)) return;
  warnOnce(
    "STREAM_TABLE_KEY_REPEATED",
    "different rows of a table from tableOf have the same key, but a join takes only one of them. Choose a key that is " +
      'unique, or give tableOf the option keep: "last"',
  );
}
