/** The static side of a join with a stream. Its rows are stored again when its input changes, or for each batch if they can vary. */

import { type RDD, VolleyError } from "volley";
import { fileSystem } from "volley/extend";
import { latestDeltaOffset } from "volley/formats";
import type { InputListing } from "volley/internal";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { hasTrait } from "../expression/footprint.js";
import { type Frame, wholeFootprint } from "../frame/node.js";
import type { Action, Table } from "../sources/table.js";
import type { Piece } from "../task/pieces.js";
import { containsVariant } from "../types/exchange-encoding.js";
import type { TableColumn } from "../types/sql-type.js";
import { notOnStreams } from "./refusals.js";

/** Runs an action of the session. */
export type Perform = <R>(use: (action: Action) => Promise<R>) => Promise<R>;

/** Returns a table that is only bound. The steps of a stream supply its rows. */
export function placeholderTable(columns: readonly TableColumn[]): Table {
  const variant = columns.find(({ type }) => containsVariant(type));
  if (variant !== undefined) throw notOnStreams(`the type VARIANT of "${variant.name}"`, "Cast it to JSON");
  const scan = () => Promise.reject(new VolleyError("INTERNAL", "a streaming DataFrame was run as a query"));
  return { columns, estimatedRows: 1, whole: "it reads a stream", scan };
}

export class StaticTable {
  static readonly #placeholderToTable = new WeakMap<Table, StaticTable>();

  readonly #node: QueryNode;
  readonly #columns: readonly TableColumn[];
  /** Undefined if the listings cannot tell whether the rows have changed. */
  readonly #listings: readonly InputListing[] | undefined;
  #stored: { readonly version: string; readonly pieces: RDD<Piece> } | undefined;

  private constructor(node: QueryNode, columns: readonly TableColumn[], listings: readonly InputListing[] | undefined) {
    this.#node = node;
    this.#columns = columns;
    this.#listings = listings;
  }

  /** Binds a DataFrame on its own, and returns the scan that takes its place in the frame of a stream. */
  static async scan(node: QueryNode, ofStream: QueryBuilder): Promise<Frame> {
    const builder = BoundQuery.builderFor(ofStream.action);
    const query = await BoundQuery.ofFrame(builder, await builder.resolve(node));
    const table = placeholderTable(await query.tableColumns());
    const varies = hasTrait(wholeFootprint(query.frame), "clock") || (await query.mayVary());
    StaticTable.#placeholderToTable.set(
      table,
      new StaticTable(node, table.columns, varies ? undefined : query.listings()),
    );
    return ofStream.storedFrame({ table, columns: query.frame.columns });
  }

  /** Returns the static table behind the table of such a scan. */
  static of(placeholder: Table): StaticTable {
    return StaticTable.#placeholderToTable.get(placeholder) as StaticTable;
  }

  /** Returns the current rows. */
  async pieces(call: Pick<Action, "context" | "site">, perform: Perform): Promise<RDD<Piece>> {
    if (this.#listings === undefined) return perform((action) => this.#load(action));
    // The version is read first, so that a change during the load is noticed by the next batch.
    const version = JSON.stringify(await Promise.all(this.#listings.map((listing) => versionOf(listing, call))));
    if (this.#stored?.version !== version)
      this.#stored = { version, pieces: await perform((action) => this.#load(action)) };
    return this.#stored.pieces;
  }

  async #load(action: Action): Promise<RDD<Piece>> {
    const builder = BoundQuery.builderFor(action);
    const query = await BoundQuery.ofFrame(builder, await builder.resolve(this.#node));
    const stored = this.#columns.map(({ name, type }) => {
      const index = query.columns.findIndex((column) => column.name === name && column.type.sql === type.sql);
      if (index >= 0) return { name, type, sql: `fragment.c${index}` };
      throw new VolleyError(
        "SQL_ANALYSIS",
        `the DataFrame of ${this.#node.site}, which a stream joins, no longer has a column "${name}" of the type ${type.sql}`,
      );
    });
    return (await query.store(stored)).origin as RDD<Piece>;
  }
}

/** Returns a value that changes with the input. An RDD keeps its listing, so only those of DataFrames are repeated. */
async function versionOf(listing: InputListing, call: Pick<Action, "context" | "site">): Promise<unknown> {
  const { delta, paths, subdirectories, includeHidden } = listing;
  if (delta !== undefined)
    return delta.isPinned || latestDeltaOffset({ ...call, path: delta.path, signal: undefined }, {});
  if (subdirectories !== "all") return undefined;
  const files = await fileSystem(call.context).listFiles(paths, { subdirectories, includeHidden });
  return files.map(({ path, size, version }) => [path, size, version]);
}
