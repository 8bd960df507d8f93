/** Turns the plan of a batch into RDDs, and computes them. */

import {
  type BadRecord,
  type CollectionAccumulator,
  HashPartitioner,
  type RDD,
  StorageLevel,
  type VolleyContext,
  VolleyError,
} from "volley";
import { type CallSite, declareFacts, withCallSite } from "volley/extend";
import { copyRow, listingsOfRdd, mergeCachedPartitions, type Warn, withoutSecrets } from "volley/internal";
import { declareReaderSchemas } from "volley/schema";
import type { FrameReader } from "volley/sql";
import type { Checkpoint } from "../checkpoint/checkpoint.js";
import { describePart, liveIds } from "../checkpoint/match-parts.js";
import type { InputReading } from "../core/input-watermarks.js";
import { type BatchCommit, type BatchPlan, type OperatorState, sameOffset } from "../core/log-records.js";
import type { BatchOutcome } from "../core/query-machine.js";
import { type LateRow, reportEventTimes, selectLateRows, type Timed } from "../operators/event-time.js";
import { KeySample } from "../operators/key-sample.js";
import { type Positioned, restoreOrder } from "../operators/positions.js";
import { withLateRowType, withTypesOf } from "../operators/row-types.js";
import { type AttachableSink, WRITES_RECORD_FILES } from "../sinks/sink.js";
import {
  type BadStreamRecord,
  badText,
  dropBadRecords,
  isBadRecord,
  ONLY_BAD_RECORDS_MIN,
} from "../sources/bad-records.js";
import type { FileReader } from "../sources/file-reader.js";
import { type Continuations, continuationsOf } from "../sources/pieces.js";
import type { SourceReader } from "../sources/source.js";
import { type Meter, Meters, report } from "../state/meters.js";
import { StateStore } from "../state/state-store.js";
import { TypeCheck } from "../state/state-types.js";
import { EventTimeCheck } from "./event-time-check.js";
import { frameReaderOf } from "./frame-reader.js";
import { joinPieces } from "./join-pieces.js";
import { LoadedTable } from "./loaded-table.js";
import type { RowCounts } from "./progress.js";
import { hasRowOrder, nodesWhoseOrderMatters, requireOrder } from "./row-order.js";
import {
  hasWindowTime,
  parentsFirst,
  returnsInputRows,
  type SourceNode,
  type StatefulNode,
  type StreamNode,
  type StreamPlan,
  type TableLoader,
  type WatermarkNode,
} from "./stream-plan.js";
import { partitionNames, sourcesOf } from "./watermarks.js";
import type { QuerySettings } from "./write-options.js";

export interface BatchRunnerParts {
  readonly context: VolleyContext;
  readonly stream: StreamPlan;
  readonly settings: QuerySettings;
  readonly checkpoint: Checkpoint;
  readonly readers: readonly SourceReader<unknown>[];
  readonly signal: AbortSignal;
  readonly warn: Warn;
}

export interface BatchResult {
  /** The rows for the sink. They stay cached until `releaseBatch`. */
  readonly output: RDD<unknown>;
  /** See `SinkContext.isOrdered`. */
  readonly isOrdered: boolean;
  /** The rows for `lateRowSink`. It is empty if there is no such sink. */
  readonly lateRows: RDD<LateRow>;
  /** The records of the sources for `badRecordSink`. */
  readonly badRecords: readonly RDD<BadStreamRecord>[];
  readonly outcome: BatchOutcome;
  readonly counts: RowCounts;
}

interface RunningBatch {
  readonly plan: BatchPlan;
  readonly states: BatchCommit["states"];
  readonly segmentName: string;
  readonly newStates: OperatorState[];
  readonly meters: Meters;
  readonly windowed: Set<RDD<unknown>>;
  /** For each node, the RDDs whose rows it has unchanged, and whose column types it therefore has. */
  readonly origins: Map<StreamNode, readonly RDD<unknown>[]>;
  readonly lateRows: RDD<LateRow>[];
  /** The pieces of the sources that have cut a small input. */
  readonly pieces: Map<StreamNode, Continuations>;
  /** For each source that can have bad records, its rows with those records, and descriptions of a few. */
  readonly checkedSources: Map<number, { rows: RDD<unknown>; examples?: CollectionAccumulator<string> }>;
}

export class BatchRunner {
  readonly eventTimes: EventTimeCheck;
  readonly #parts: BatchRunnerParts;
  readonly #stores: readonly StateStore[];
  readonly #typeChecks: TypeCheck[] = [];
  readonly #cached: RDD<unknown>[] = [];
  readonly #operatorIds: readonly number[];
  readonly #tables = new Map<TableLoader, LoadedTable>();
  readonly #warnedTransforms = new Set<StreamNode>();
  readonly #siteToKeySamples = new Map<CallSite, readonly [KeySample, KeySample]>();
  readonly #comparedJoins = new Set<CallSite>();
  readonly #orderedNodes: ReadonlySet<StreamNode>;
  readonly #nodesOfTables: ReadonlySet<StreamNode>;
  #lastRun = { batchId: -1, repeats: 0 };

  constructor(parts: BatchRunnerParts) {
    const { context, stream, checkpoint, signal, warn } = parts;
    const { operators, numPartitions } = checkpoint.metadata;
    this.#parts = parts;
    this.eventTimes = new EventTimeCheck(stream.watermarks, warn);
    this.#orderedNodes = nodesWhoseOrderMatters(stream.nodes);
    this.#nodesOfTables = new Set(stream.nodes.filter((node) => "tableInput" in node).flatMap(parentsFirst));
    this.#operatorIds = liveIds(operators);
    this.#stores = this.#operatorIds.map((id) => new StateStore(context, checkpoint.directory, id));
    for (const node of stream.nodes) {
      if (node.kind === "lookup")
        this.#tables.set(
          node.table,
          new LoadedTable(node.table, { numPartitions, signal, warn }, new KeySample(context)),
        );
    }
  }

  /** Computes the whole batch and writes its state, whatever the sink later does with the output. */
  async run(plan: BatchPlan, states: BatchCommit["states"]): Promise<BatchResult> {
    try {
      return await this.#run(plan, states);
    } catch (error) {
      // A lost partition of a `tableOf` cannot be read from the snapshot of its load, so the table is loaded again.
      if (this.#tables.size === 0 || !VolleyError.is(error, "POSTGRES_SNAPSHOT_LOST" as VolleyError["code"]))
        throw error;
      return this.#run(plan, states);
    }
  }

  async #run(plan: BatchPlan, states: BatchCommit["states"]): Promise<BatchResult> {
    const { context, stream, checkpoint } = this.#parts;
    const { batchId } = plan;
    const repeats = this.#lastRun.batchId === batchId ? this.#lastRun.repeats + 1 : 0;
    this.#lastRun = { batchId, repeats };
    if (repeats > 0) {
      await this.releaseBatch(states);
      for (const table of this.#tables.values()) table.expire();
    }
    for (const table of this.#tables.values()) await table.refresh();
    const meters = new Meters(context);
    const running: RunningBatch = {
      plan,
      states,
      // The tasks of a failed attempt may still be writing its segment.
      segmentName: `${batchId}-${checkpoint.epoch}${repeats > 0 ? `-${repeats}` : ""}`,
      newStates: [],
      meters,
      windowed: new Set(),
      origins: new Map(),
      lateRows: [],
      pieces: new Map(),
      checkedSources: new Map(),
    };
    const rdds = new Map<StreamNode, RDD<unknown>>();
    for (const node of stream.nodes) {
      if ("tableInput" in node) requireOrder(node.tableInput, rdds);
      const parents = node.parents.map((parent) => rdds.get(parent) as RDD<unknown>);
      const rdd = await this.#evaluate(node, parents, running);
      if (node.kind !== "stateless") declareFacts(rdd, { morePartitions: adviseInStream });
      rdds.set(node, rdd);
      this.#followTypes(node, rdd, running);
      if (hasWindowTime(node)) running.windowed.add(rdd);
    }
    const last = stream.nodes.at(-1) as StreamNode;
    const rows = rdds.get(last) as RDD<unknown>;
    const output =
      last.kind === "stateful" && this.#cached.includes(rows) ? rows : await this.#materialize(rows.map(identity));

    const nullRows = stream.watermarks.map((_, index) => meters.sum(`nullRows ${index}`));
    for (const [index, count] of nullRows.entries())
      this.eventTimes.check(index, meters.max(`eventTime ${index}`), count);
    this.#warnOfOldListings(rdds);
    this.#warnOfKeyTypes();
    const badRecords = this.#badRecordsOf(running);
    const numRowsDroppedByWatermark = meters.sum("lateRows");
    const hasLateRows = numRowsDroppedByWatermark > 0 && running.lateRows.length > 0;
    const hasOrder = hasRowOrder(last, rdds);
    const forSink = await this.#forSink(output, hasOrder ? rdds : undefined, running);
    return {
      // The sink gets an RDD of its own, which it may persist and unpersist.
      output: withTypesOf([rows], declareFacts(forSink.map(identity), { morePartitions: adviseInSink })),
      isOrdered: !this.#parts.settings.isTable && hasOrder,
      lateRows: hasLateRows ? context.union(running.lateRows) : context.emptyRDD(),
      badRecords: badRecords.map(({ records }) => records),
      outcome: {
        inputs: stream.watermarks.map((node) => this.#readingOf(node, running)),
        nextTimeoutMs: meters.min("nextTimeout"),
        states: running.newStates,
      },
      counts: {
        numInputRows: stream.sources.reduce((sum, _, index) => sum + meters.sum(`inputRows ${index}`), 0),
        numBadRecords: badRecords.reduce((sum, { count }) => sum + count, 0),
        numRowsDroppedByWatermark,
        numFutureRows: meters.sum("futureRows"),
        numRowsWithoutEventTime: nullRows.reduce((sum, count) => sum + count, 0),
      },
    };
  }

  /** `ordered` has the RDDs of the batch, if its rows have an order. The names of record files keep it by themselves. */
  async #forSink(
    output: RDD<unknown>,
    ordered: ReadonlyMap<StreamNode, RDD<unknown>> | undefined,
    { pieces }: RunningBatch,
  ): Promise<RDD<unknown>> {
    const { stream, settings } = this.#parts;
    if ((settings.sink as AttachableSink)[WRITES_RECORD_FILES] !== true)
      return ordered === undefined || pieces.size === 0 ? output : joinPieces(output, ordered, pieces);
    // By default, the state has a partition for each slot. A small batch must not become as many files.
    const isShuffled = stream.nodes.some(({ kind }) => kind === "stateful" || kind === "lookup");
    return isShuffled && settings.numPartitions === undefined ? mergeCachedPartitions(output) : output;
  }

  /** Unpersists everything but the states that the next batch builds on. */
  async releaseBatch(states: BatchCommit["states"] = []): Promise<void> {
    await Promise.all([
      ...this.#cached.splice(0).map((rdd) => rdd.unpersist()),
      ...this.#stores.map((store, index) => store.release(states[index])),
    ]);
  }

  async releaseTables(): Promise<void> {
    await Promise.all([...this.#tables.values()].map((table) => table.release()));
  }

  #followTypes(node: StreamNode, rdd: RDD<unknown>, { plan, origins }: RunningBatch): void {
    if (!returnsInputRows(node)) {
      // A source without input must not hide the types of another one in a union.
      const isIdle = node.kind === "source" && !this.#hasInput(plan, this.#parts.stream.sources.indexOf(node));
      origins.set(node, isIdle ? [] : [node.delayMs === undefined ? rdd : (rdd as RDD<Timed>).values()]);
      return;
    }
    const inherited = [...new Set(node.parents.flatMap((parent) => origins.get(parent) ?? []))];
    origins.set(node, inherited);
    // With event time, the RDD has pairs.
    if (node.delayMs === undefined) withTypesOf(inherited, rdd);
  }

  async #evaluate(node: StreamNode, parents: RDD<unknown>[], running: RunningBatch): Promise<RDD<unknown>> {
    const { stream, checkpoint } = this.#parts;
    const { meters, plan } = running;
    const randomKey = `${checkpoint.metadata.queryId} ${plan.batchId} ${stream.nodes.indexOf(node)}`;
    const isInPieces = node.parents.some((parent) => parent.kind === "source" && frameReaderOf(parent, stream.nodes));
    const batch = { timeMs: plan.clockMs, randomKey, isInPieces };
    switch (node.kind) {
      case "source":
        // A batch without input may still emit earlier rows from its state.
        return declareReaderSchemas(await this.#readSource(node, running), ...node.source.schemas);
      case "stateless":
        return node.apply(parents as [RDD<unknown>], batch);
      case "watermark": {
        const reportTimes = reportEventTimes.bind(undefined, {
          largest: meters.create(`eventTime ${stream.watermarks.indexOf(node)}`),
          futureRows: meters.create("futureRows"),
          nullRows: meters.create(`nullRows ${stream.watermarks.indexOf(node)}`),
        });
        return node.assign(parents[0]!, { latestMs: plan.clockMs + node.maxAheadMs, report: reportTimes }, batch);
      }
      case "stateful": {
        const output = await this.#updateState(node, parents, running).catch((error: unknown) => {
          // The shuffle finds an invalid key after the user's function has returned it.
          throw VolleyError.is(error, "UNSUPPORTED_KEY") ? withCallSite(error, node.site) : error;
        });
        const rows = node.operator.passesRowsOn ? await this.#inOrder(node, output, parents[0]!) : output;
        return node.operator.sharesValues ? rows.map(copyRow as never) : rows;
      }
      case "lookup": {
        const table = this.#tables.get(node.table)!;
        const [rowKeys] = this.#keySamplesOf(node.site, table.keys);
        const output = node.site.attribute(() => table.join(parents[0]!, node.join, rowKeys));
        return (await this.#inOrder(node, output, parents[0]!)).map(copyRow as never);
      }
    }
  }

  /** Returns the rows of an operator that passes on those of `input`, in their order if anything depends on that. */
  async #inOrder(node: StreamNode, output: RDD<unknown>, input: RDD<unknown>): Promise<RDD<unknown>> {
    const positioned = output as RDD<Positioned>;
    if (!this.#orderedNodes.has(node)) return positioned.values();
    return restoreOrder(positioned, await input.getNumPartitions({ signal: this.#parts.signal }));
  }

  #keySamplesOf(join: CallSite, right?: KeySample): readonly [KeySample, KeySample] {
    const { context } = this.#parts;
    // The samples of a stream also compare keys that arrive in different batches.
    join.checkOwnKeyTypes();
    if (!this.#siteToKeySamples.has(join))
      this.#siteToKeySamples.set(join, [new KeySample(context), right ?? new KeySample(context)]);
    return this.#siteToKeySamples.get(join)!;
  }

  #warnOfKeyTypes(): void {
    for (const [site, [{ types: left }, { types: right }]] of this.#siteToKeySamples) {
      if (this.#comparedJoins.has(site) || left.length === 0 || right.length === 0) continue;
      this.#comparedJoins.add(site);
      if (left.some((type) => right.includes(type))) continue;
      this.#parts.warn(
        "TYPES_DIFFER",
        `compares keys of the type ${left[0]} with keys of the type ${right[0]} in ${site}, and those never match. ` +
          "Convert the keys of one side. A Kafka key is bytes unless it has a format, and a 64-bit integer is a bigint. " +
          'If both sides have keys of several types, give the context the option warnings: { TYPES_DIFFER: "warn" }',
      );
    }
  }

  /** An RDD keeps the files that it has listed, so one that outlives a batch never gets new ones. */
  #warnOfOldListings(rdds: ReadonlyMap<StreamNode, RDD<unknown>>): void {
    for (const [node, rdd] of rdds) {
      if (node.kind !== "stateless" || node.transformSite === undefined || this.#warnedTransforms.has(node)) continue;
      const input = rdds.get(node.parents[0]!)!;
      const inherited = listingsOfRdd(input);
      const listing = listingsOfRdd(rdd, input).find((other) => !inherited.includes(other));
      if (listing === undefined) continue;
      this.#warnedTransforms.add(node);
      this.#parts.warn(
        "STREAM_TABLE_INCOMPLETE",
        `uses ${withoutSecrets(listing.paths.join(", "))} in ${node.transformSite}. Those files are listed only once, so the query ` +
          "will not see new files. To reload them, join the stream with tableOf(() => rdd, { key, refresh })",
      );
    }
  }

  /** Throws INVALID_DATA if a source has many bad records and no good one. */
  #badRecordsOf({ checkedSources, meters, plan }: RunningBatch): { records: RDD<BadStreamRecord>; count: number }[] {
    return [...checkedSources].flatMap(([index, { rows, examples }]) => {
      const count = meters.sum(`badRecords ${index}`);
      // One file of bad records says nothing about the others.
      if (count < ONLY_BAD_RECORDS_MIN || examples === undefined || meters.sum(`inputRows ${index}`) > 0)
        return count === 0 ? [] : { records: rows.filter(isBadRecord), count };
      throw new VolleyError(
        "INVALID_DATA",
        `all ${count} records of a source in batch ${plan.batchId} are bad, so its format, schema or registry is ` +
          `probably wrong. The first is in ${examples.value[0]}\nIf they really are bad, restart with a ` +
          `maxOffsetsPerTrigger below ${ONLY_BAD_RECORDS_MIN} until the query has passed them.`,
      );
    });
  }

  #hasInput(plan: BatchPlan, source: number): boolean {
    return plan.batchId !== this.#parts.settings.skipBatch && !sameOffset(plan.start[source], plan.end[source]);
  }

  async #readSource(node: SourceNode, running: RunningBatch): Promise<RDD<unknown>> {
    const { plan, meters, checkedSources, pieces } = running;
    const { context, stream, settings, readers } = this.#parts;
    const index = stream.sources.indexOf(node);
    if (!this.#hasInput(plan, index)) return context.emptyRDD();
    const frameReader = frameReaderOf(node, stream.nodes);
    if (frameReader !== undefined) return this.#readForFrame(frameReader, index, running);
    const reader = readers[index]!;
    const good = meters.create(`inputRows ${index}`);
    const hasSink = settings.badRecordSink !== undefined;
    const notePieces = (rdd: RDD<unknown>) => {
      const continuations = continuationsOf(rdd);
      if (continuations !== undefined) pieces.set(node, continuations);
    };
    if (hasSink && reader.readWithBadRecords !== undefined) {
      const checked = await reader.readWithBadRecords(plan.start[index], plan.end[index]);
      notePieces(checked.records);
      const records = checked.records.map(toBadStreamRecord.bind(undefined, plan.clockMs));
      checkedSources.set(index, { rows: records });
      const drop = dropBadRecords.bind(undefined, "skip", { good, bad: meters.create(`badRecords ${index}`) });
      return checked.withRowType(records.mapPartitionsWithIndex(drop).map(rowOf));
    }
    const rows = await reader.read(plan.start[index], plan.end[index]);
    notePieces(rows);
    const { badRecords } = node.source;
    if (badRecords === undefined)
      return withTypesOf([rows], rows.mapPartitionsWithIndex(countRows.bind(undefined, good) as never));
    const reports = {
      good,
      bad: meters.create(`badRecords ${index}`),
      examples: context.collectionAccumulator<string>(),
    };
    // Without the cache, the bad records would be read again, and could have been compacted away by then.
    checkedSources.set(index, { rows: hasSink ? this.#cache(rows) : rows, examples: reports.examples });
    const drop = dropBadRecords.bind(undefined, hasSink ? "skip" : badRecords, reports);
    return withTypesOf([rows], rows.mapPartitionsWithIndex(drop as never));
  }

  async #readForFrame(frameReader: FrameReader, index: number, running: RunningBatch): Promise<RDD<unknown>> {
    const { context, settings, readers } = this.#parts;
    const { plan, meters, checkedSources } = running;
    const reader = readers[index] as FileReader;
    const read = await reader.readWith(frameReader, plan.end[index], settings.badRecordSink !== undefined);
    if (read === undefined) return context.emptyRDD();
    if (read.badRecords !== undefined) {
      const count = countRows.bind(undefined, meters.create(`badRecords ${index}`));
      const records = read.badRecords.map(toBadStreamRecord.bind(undefined, plan.clockMs));
      checkedSources.set(index, { rows: await this.#materialize(records.mapPartitionsWithIndex(count as never)) });
    }
    return read.pieces.mapPartitionsWithIndex(countRowsOfPieces.bind(undefined, meters.create(`inputRows ${index}`)));
  }

  #readingOf(node: WatermarkNode, { plan, meters }: RunningBatch): InputReading {
    const { stream, readers } = this.#parts;
    const meter = `eventTime ${stream.watermarks.indexOf(node)}`;
    const reading = (time: number) => ({ watermark: time - node.delayMs, hasRows: time > Number.NEGATIVE_INFINITY });
    const names = partitionNames(stream, node, (index) =>
      this.#hasInput(plan, index) ? readers[index]!.partitionsOf!(plan.start[index], plan.end[index]) : [],
    );
    const partitions: Record<string, ReturnType<typeof reading>> = {};
    for (const [partition, time] of names === undefined ? [] : meters.byPartition(meter)) {
      // A union of a stream with itself has each Kafka partition twice.
      const name = names![partition]!;
      const other = partitions[name];
      if (other === undefined || other.watermark < time - node.delayMs) partitions[name] = reading(time);
    }
    const wasRead = sourcesOf(stream, node).some((index) => this.#hasInput(plan, index));
    return { ...reading(meters.max(meter)), wasRead, partitions };
  }

  async #updateState(node: StatefulNode, parents: RDD<unknown>[], running: RunningBatch): Promise<RDD<unknown>> {
    const { stream, settings, checkpoint } = this.#parts;
    const { operator } = node;
    const { plan, meters, windowed } = running;
    const { batchId, clockMs } = plan;
    const { numPartitions } = checkpoint.metadata;
    const index = stream.stateful.indexOf(node);
    const before = running.states[index];
    const timeToLiveMs = operator.timeToLiveMs ?? Number.POSITIVE_INFINITY;
    const batch = {
      batchId,
      outputMode: settings.outputMode,
      watermark: plan.stateWatermarks[index] ?? Number.NEGATIVE_INFINITY,
      lateWatermark: plan.lateWatermarks[index] ?? Number.NEGATIVE_INFINITY,
      feedsTable: this.#nodesOfTables.has(node),
      clockMs,
      timeToLiveMs,
      hasNewTimeToLive: before !== undefined && (before.timeToLiveMs ?? Number.POSITIVE_INFINITY) !== timeToLiveMs,
    };
    const watchLateRows = (rows: RDD<Timed>, isLate: (time: number) => boolean) => {
      if (settings.lateRowSink === undefined) return rows;
      // Without the cache, the late rows would call the user's functions and read the source again.
      const cached = this.#cache(rows.map(identity)) as RDD<Timed>;
      const late = cached.mapPartitions(selectLateRows.bind(undefined, node.name ?? operator.name, isLate));
      const origins = node.parents.flatMap((parent) => running.origins.get(parent) ?? []);
      running.lateRows.push(withLateRowType(origins, late));
      return cached;
    };
    const partitioner = new HashPartitioner(numPartitions);
    const keySamples = () => this.#keySamplesOf(node.site);
    const keepsAllWindows = operator.isAggregation && settings.outputMode === "complete";
    const pending = this.#stores[index]!.update({
      name: operator.name,
      signature: operator.signature,
      input: node.site.attribute(() =>
        operator.shuffle(parents, { batch, partitioner, meters, windowed, watchLateRows, keySamples }),
      ),
      createUpdater: operator.updater(batch),
      numPartitions,
      before,
      segmentName: running.segmentName,
      watermark: keepsAllWindows ? Number.NEGATIVE_INFINITY : batch.watermark,
      clockMs,
      timeToLiveMs,
      meters,
    });
    const output = await this.#materialize(pending.output);
    const { state, types } = pending.finish();
    this.#checkTypes(index, before?.types ?? [], types);
    running.newStates[index] = keepsAllWindows ? { ...state, nextEventTimer: null } : state;
    return output;
  }

  #checkTypes(index: number, stored: readonly string[], seen: readonly string[]): void {
    const { settings, checkpoint, warn } = this.#parts;
    if (settings.allowChanges.includes("stateType")) return;
    this.#typeChecks[index] ??= new TypeCheck(stored);
    const { keyConflict, notANumber, conflict, newFields } = this.#typeChecks[index].compare(seen);
    const subject = `the state of ${describePart(checkpoint.metadata.operators[this.#operatorIds[index]!]!)} in ${checkpoint.directory.path}`;
    if (keyConflict !== undefined) {
      warn(
        "STATE_INCOMPATIBLE",
        `has found that ${subject} ${keyConflict}. Keys of different types never match, so each would start again. ` +
          'Convert the keys to the stored type. If they are meant to be other keys, pass allowChanges: ["stateType"]',
      );
    }
    if (notANumber !== undefined) {
      warn(
        "STATE_INCOMPATIBLE",
        `computes NaN for ${notANumber}, where ${subject} has no number. Make your functions handle the older values, ` +
          'as in (total.sum ?? 0). To store NaN, pass allowChanges: ["stateType"]',
      );
    }
    if (conflict !== undefined) {
      warn(
        "STATE_TYPE_CHANGED",
        `has found that ${subject} ${conflict}. Your functions must handle both types of values. If they do, silence ` +
          'this warning with allowChanges: ["stateType"]',
      );
    }
    if (newFields.length > 0)
      warn(
        "STATE_TYPE_CHANGED",
        `computes ${newFields.join(", ")}, which ${subject} lacks. Your functions must handle the older values`,
      );
  }

  #cache(rdd: RDD<unknown>): RDD<unknown> {
    this.#cached.push(rdd.persist(StorageLevel.MEMORY_AND_DISK));
    return rdd;
  }

  async #materialize(rdd: RDD<unknown>): Promise<RDD<unknown>> {
    await this.#cache(rdd).count({ signal: this.#parts.signal });
    return rdd;
  }
}

function adviseInStream(count: number): string {
  return `Add .transform((rdd) => rdd.repartition(${count})) just before the slow functions. That loses the order of the rows.`;
}

function adviseInSink(count: number): string {
  return `Move the slow steps before writeStream, or call repartition(${count}) on the batch in the sink. The latter loses the order of the rows.`;
}

function* countRows(meter: Meter, partition: number, rows: Iterable<unknown>) {
  let count = 0;
  for (const row of rows) {
    count++;
    yield row;
  }
  report(meter, partition, count);
}

function* countRowsOfPieces(meter: Meter, partition: number, pieces: Iterable<{ readonly rows: number }>) {
  let count = 0;
  for (const piece of pieces) {
    count += piece.rows;
    yield piece;
  }
  report(meter, partition, count);
}

function identity(row: unknown): never {
  return row as never;
}

function rowOf(record: unknown): unknown {
  return (record as { row: unknown }).row;
}

function toBadStreamRecord(timestamp: number, record: { row: unknown } | BadRecord) {
  if ("row" in record) return record;
  return badText({ topic: record.path, offset: record.offset, timestamp }, record.text, record.reason);
}
