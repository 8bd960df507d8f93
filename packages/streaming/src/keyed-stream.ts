import { type CallSite, checkOptions } from "volley/extend";
import { refuseCountInField, requireAnyFunction, showValue } from "volley/internal";
import { invalidArgument } from "./core/arguments.js";
import { type Duration, parsePositiveDuration } from "./core/duration.js";
import type { DataStream } from "./data-stream.js";
import { type Aggregator, COUNT, folding, reducer } from "./operators/aggregator.js";
import type { RowFunction } from "./operators/event-time.js";
import { type GroupFunction, type GroupState, groupsWithState } from "./operators/group-state.js";
import { sessionTotals } from "./operators/sessions.js";
import type { StatefulOperator } from "./operators/stateful-operator.js";
import { type KeyTotal, keyTotals, type WindowTotal, windowTotals } from "./operators/totals.js";
import { type StreamNode, withoutEventTime } from "./query/stream-plan.js";

/** The options of `groupByKey` and `dropDuplicates`. */
export interface StateOptions {
  /**
   * Removes the state of a key that has had no row for this much processing time. It applies to totals without a window,
   * custom state and duplicates. By default, state is kept forever.
   */
  readonly timeToLive?: Duration | undefined;
}

/** @internal Returns Infinity if there is no time to live. */
export function parseTimeToLive(options: StateOptions, method: string): number {
  checkOptions(options, method, ["timeToLive"]);
  const { timeToLive } = options;
  return timeToLive === undefined
    ? Number.POSITIVE_INFINITY
    : parsePositiveDuration(timeToLive, `${method}: timeToLive`);
}

interface Grouping {
  readonly timeToLiveMs: number;
  readonly node: StreamNode;
  readonly key: RowFunction;
  readonly site: CallSite;
  readonly derive: <U>(node: StreamNode) => DataStream<U>;
}

/** The row of an aggregation, with or without a window. */
export type Total<K, V, HasWindow extends boolean> = HasWindow extends true ? WindowTotal<K, V> : KeyTotal<K, V>;

/** Rows that are grouped by key, and possibly by window. Totals are stored as state, so they must be plain data. */
export class GroupedStream<K, T, HasWindow extends boolean> {
  readonly #aggregate: <U>(aggregator: Aggregator) => DataStream<U>;

  /** @internal */
  constructor(aggregate: <U>(aggregator: Aggregator) => DataStream<U>) {
    this.#aggregate = aggregate;
  }

  /** Counts the rows of each group. */
  count(): DataStream<Total<K, number, HasWindow>> {
    return this.#aggregate(COUNT);
  }

  /**
   * Merges the rows of each group with `f`, which must be associative and commutative.
   *
   * @throws MERGE_DEPENDS_ON_PARTITIONS if `f` counts with `a.n + 1`, and never reads `b.n`
   * @example readings.groupByKey((reading) => reading.sensor).reduce((a, b) => (a.value > b.value ? a : b))
   */
  reduce(f: (a: T, b: T) => T): DataStream<Total<K, T, HasWindow>> {
    requireAnyFunction(f, "reduce");
    refuseCountInField(f, "reduce");
    return this.#aggregate(reducer(f as Aggregator["merge"]));
  }

  /**
   * Folds rows into copies of `zero` with `seqOp`, and merges these partial totals with `combOp`. Both may modify their
   * first argument. `zero` must be neutral, because it is used once per partition and batch.
   *
   * @example orders.groupByKey((order) => order.shop).aggregate(0, (sum, order) => sum + order.cents, (a, b) => a + b)
   */
  aggregate<V>(zero: V, seqOp: (total: V, row: T) => V, combOp: (a: V, b: V) => V): DataStream<Total<K, V, HasWindow>> {
    requireAnyFunction(seqOp, "aggregate: seqOp");
    requireAnyFunction(combOp, "aggregate: combOp");
    return this.#aggregate(folding(zero, seqOp as Aggregator["add"], combOp as Aggregator["merge"]));
  }
}

/**
 * A stream that is grouped by key. Its totals have no window, so they need the output mode "update" or "complete".
 *
 * @see Spark's KeyValueGroupedDataset
 */
export class KeyedStream<K, T> extends GroupedStream<K, T, false> {
  readonly #grouping: Grouping;

  /** @internal */
  constructor(grouping: Grouping) {
    const { node, key, timeToLiveMs, site, derive } = grouping;
    const parents = [withoutEventTime(node)];
    super((aggregator) =>
      derive({
        kind: "stateful",
        site,
        functions: [key, aggregator.add],
        parents,
        delayMs: undefined,
        operator: keyTotals(key, aggregator, timeToLiveMs),
      }),
    );
    this.#grouping = grouping;
  }

  /**
   * Groups each key's rows into windows of event time, which are aligned to the epoch. A window starts every `slide`,
   * so by default they do not overlap. The event time of a total is `window.end - 1`, so in append mode windows can be
   * aggregated again.
   *
   * @example clicks.groupByKey((click) => click.page).window("10 minutes", "1 minute").count()
   * @see Spark's functions.window
   */
  window(size: Duration, slide: Duration = size): GroupedStream<K, T, true> {
    const sizeMs = parsePositiveDuration(size, "window: size");
    const slideMs = parsePositiveDuration(slide, "window: slide");
    if (slideMs > sizeMs)
      throw invalidArgument(
        `window: the slide ${showValue(slide)} must not be longer than the size ${showValue(size)}`,
      );
    return this.#windowed((aggregator) => windowTotals(this.#grouping.key, { sizeMs, slideMs }, aggregator));
  }

  /**
   * Groups each key's rows into sessions. A row at time t opens the session [t, t + gap), and sessions that overlap or
   * touch are merged. The query must be in append mode.
   *
   * @example clicks.groupByKey((click) => click.user).sessionWindow("30 minutes").count()
   * @see Spark's functions.session_window
   */
  sessionWindow(gap: Duration): GroupedStream<K, T, true> {
    const gapMs = parsePositiveDuration(gap, "sessionWindow: gap");
    return this.#windowed((aggregator) => sessionTotals(this.#grouping.key, gapMs, aggregator));
  }

  /**
   * Calls `f` once per batch for each key that has rows, in their order, and without rows for each key that has timed
   * out. If the stream has event time, late rows are dropped first. The result has no event time.
   *
   * @example
   * clicks.groupByKey((click) => click.user).flatMapGroupsWithState<number, string>((user, rows, state) => {
   *   state.update((state.value ?? 0) + rows.length);
   *   return [`${user}: ${state.value}`];
   * })
   * @see Spark's KeyValueGroupedDataset.flatMapGroupsWithState
   */
  flatMapGroupsWithState<S, U>(f: (key: K, rows: T[], state: GroupState<S>) => Iterable<U>): DataStream<U> {
    requireAnyFunction(f, "flatMapGroupsWithState");
    const { node, key, timeToLiveMs, site, derive } = this.#grouping;
    const operator = groupsWithState(key, f as GroupFunction, node.delayMs !== undefined, timeToLiveMs);
    return derive({ kind: "stateful", site, functions: [key, f], parents: [node], delayMs: undefined, operator });
  }

  #windowed(operatorOf: (aggregator: Aggregator) => StatefulOperator): GroupedStream<K, T, true> {
    const { node, key, timeToLiveMs, site, derive } = this.#grouping;
    if (Number.isFinite(timeToLiveMs))
      throw invalidArgument("timeToLive does not apply to windows, because the watermark removes their state");
    return new GroupedStream((aggregator) =>
      derive({
        kind: "stateful",
        site,
        functions: [key, aggregator.add],
        parents: [node],
        delayMs: node.delayMs,
        operator: operatorOf(aggregator),
      }),
    );
  }
}
