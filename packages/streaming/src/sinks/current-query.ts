/**
 * Tells the built-in sinks which query is calling them. It uses a local property and not an argument, because a user's
 * sink that wraps a built-in one may pass on only the RDD and the batch id.
 */

import type { VolleyContext } from "volley";
import { invalidArgument } from "../core/arguments.js";
import type { OutputMode } from "../operators/stateful-operator.js";

export interface CurrentQuery {
  readonly queryId: string;
  /** The checkpoint's number of partitions, which is the same after a restart. */
  readonly numPartitions: number;
  /** See `SinkContext`. */
  readonly batchTimeMs: number;
  readonly outputMode: OutputMode;
}

const PROPERTY = "volley.streaming.query";

export function setCurrentQuery(context: VolleyContext, query: CurrentQuery): void {
  context.setLocalProperty(PROPERTY, JSON.stringify(query));
}

export function currentQuery(context: VolleyContext, sink: string): CurrentQuery {
  const text = context.getLocalProperty(PROPERTY);
  if (typeof text !== "string") throw invalidArgument(`${sink} can only be used by a query. Pass it to writeStream`);
  return JSON.parse(text) as CurrentQuery;
}
