/** The query of the recorded checkpoints. It has every stateful operator that format 3 had. Do not change it. */

import type { VolleyContext } from "volley";
import { type CustomSource, type DataStream, iterableSource, readStream } from "volley/streaming";

/** The batches before the recording's open batch read the times up to 40, and that batch those up to 60. */
export const RECORDED_END = 60;
export const OPEN_BATCH_ID = 2;

/** Reads the times below `end`, `step` in each batch. */
export function times(end: number, step: number): CustomSource<number, number> {
  return {
    latestOffset: (start = 0) => Math.min(start + step, end),
    getBatch: (vc, start = 0, to) => vc.range(start, to, 1, 2),
  };
}

export function recordedQuery(vc: VolleyContext, source: CustomSource<number, number>): DataStream<string> {
  const rows = readStream(vc, source).withWatermark(Number, 5);
  const label = (name: string, stream: DataStream<unknown>) => stream.map((row) => `${name} ${JSON.stringify(row)}`);
  const byParity = rows.groupByKey((time) => time % 2);
  const sum = (a: number, b: number) => a + b;
  const pairs = rows.join(rows, { leftKey: (n) => n % 15, rightKey: (n) => n % 15, before: 0, after: 15 });
  const ranks = byParity.flatMapGroupsWithState<number, number>((_key, group, state) => {
    state.update((state.value ?? 0) + group.length);
    return [state.value!];
  });
  return [
    label("window", byParity.window(25).aggregate(0, sum, sum).name("sums")),
    label(
      "session",
      rows
        .filter((time) => time % 50 < 45)
        .groupByKey(() => "all")
        .sessionWindow(3)
        .count(),
    ),
    label("first", rows.map((time) => time % 70).dropDuplicates(Number)),
    label("recent", rows.map((time) => Math.floor(time / 7)).dropDuplicatesWithinWatermark(Number)),
    label("pair", pairs),
    label("rank", ranks),
  ].reduce((all, stream) => all.union(stream));
}

/** A query whose source keeps a log in the checkpoint. */
export function loggedQuery(vc: VolleyContext, rows: readonly string[]): DataStream<string> {
  return readStream(vc, iterableSource(rows, { maxRowsPerTrigger: 2 })).dropDuplicates(String);
}
