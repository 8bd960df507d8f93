import { type RDD, type VolleyContext, VolleyError } from "volley";
import { checkOptions, fileSystem } from "volley/extend";
import { lastRecords, readMetadata } from "./checkpoint/checkpoint.js";
import { describePart, liveIds } from "./checkpoint/match-parts.js";
import { invalidArgument, requirePath } from "./core/arguments.js";
import { type StateRow, stateRowsOf } from "./state/state-rows.js";
import { StateStore } from "./state/state-store.js";

/** The options of `readState`. */
export interface ReadStateOptions {
  /** The operator's name, or its index among the stateful operators. It is required if the query has several. */
  readonly operator?: string | number | undefined;
}

/**
 * Returns the state of one operator after the last committed batch of a checkpoint. It needs neither the query's code nor
 * its lock, and changes nothing. If the query is running, use the RDD within 90 batches, before its files are removed.
 *
 * @throws FILE_NOT_FOUND if there is no checkpoint
 * @throws INVALID_ARGUMENT if `operator` does not select one stateful operator
 * @example const totals = await readState<string, number>(vc, "state", { operator: "views per page" })
 * @see Spark's state data source
 */
export async function readState<K = unknown, V = unknown>(
  context: VolleyContext,
  checkpointLocation: string | URL,
  options: ReadStateOptions = {},
): Promise<RDD<StateRow<K, V>>> {
  requirePath(checkpointLocation, "readState: checkpointLocation");
  checkOptions(options, "readState", ["operator"]);
  const directory = fileSystem(context).directory(checkpointLocation);
  if ((await directory.read("metadata")) === undefined)
    throw new VolleyError("FILE_NOT_FOUND", `readState: ${directory.path} is not the checkpoint of a streaming query`);
  const stored = (await readMetadata(directory)).operators;
  const ids = liveIds(stored);
  const operators = ids.map((id) => stored[id]!);
  const { operator = operators.length === 1 ? 0 : -1 } = options;
  const index = operators.findIndex(({ name }, at) => name === operator || at === operator);
  if (index < 0) {
    const listed = operators.map((part, at) => `${at}: ${describePart(part)}`).join("; ") || "none";
    throw invalidArgument(`readState: operator must be the name or index of a stateful operator. There are ${listed}`);
  }
  const state = (await lastRecords(directory)).commit?.states[ids[index]!];
  if (!state) return context.emptyRDD();
  const entries = new StateStore(context, directory, ids[index]!).entries(state);
  const signature = operators[index]!.kind;
  return entries.flatMap((entry) => stateRowsOf(signature, entry) as StateRow<K, V>[]);
}
