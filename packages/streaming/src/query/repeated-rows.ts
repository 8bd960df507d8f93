/** Refuses a query whose sink would store a row twice: again in the next run, or as each version of a total. */

import type { Warn } from "volley/internal";
import { invalidArgument } from "../core/arguments.js";
import type { SinkRole, UnkeyedSink } from "../sinks/sink.js";
import { roleOfSink, type StreamPlan } from "./stream-plan.js";
import { tableJoinsOf } from "./watermarks.js";
import type { QuerySettings } from "./write-options.js";

export function refuseRepeatedRows(stream: StreamPlan, settings: QuerySettings, warn: Warn): void {
  const role = roleOfSink(stream, settings);
  const { unkeyed } = settings.sink;
  if (unkeyed !== undefined) requirePlaceForTotals(unkeyed, role, settings);
  if (settings.checkpointLocation !== undefined || role.isTable || unkeyed === undefined || overwrites(unkeyed, role))
    return;
  // The changes of a joined table produce no rows.
  const joins = tableJoinsOf(stream);
  const onlyFeedsTable = (index: number) =>
    joins.some(({ table }) => table.includes(index)) && !joins.some((join) => join.stream.includes(index));
  const repeated = stream.sources.find(({ source }, index) => source.startsOver && !onlyFeedsTable(index));
  if (repeated === undefined) return;
  warn(
    "CHECKPOINT_REQUIRED",
    `without a checkpoint, each run reads all rows of its ${repeated.source.kind} again, and ${unkeyed.name} appends them. ` +
      'Give writeStream a directory, as in checkpointLocation: "state". To append all rows in each run, give each run a new one',
  );
}

function overwrites(sink: UnkeyedSink, { totals }: SinkRole): boolean {
  return sink.overwrites === "always" || (sink.overwrites === "allTotals" && totals === "all");
}

function requirePlaceForTotals(sink: UnkeyedSink, role: SinkRole, { outputMode }: QuerySettings): void {
  if (role.totals === undefined || sink.isChangelog || (role.totals === "all" && overwrites(sink, role))) return;
  const effect = overwrites(sink, role)
    ? "keep only those that the last batch has changed"
    : "store each one many times";
  throw invalidArgument(
    `${sink.name} cannot write totals in outputMode "${outputMode}", because it would ${effect}. Use deltaSink or ` +
      `postgresSink with the option key. To store what each batch emits, give ${sink.name} the option changelog: true`,
  );
}
