/** The description of a stream, as a graph of immutable nodes, and the checks that a query runs before it starts. */

import type { RDD } from "volley";
import type { CallSite, RddLike } from "volley/extend";
import type { FrameReader } from "volley/sql";
import { invalidArgument } from "../core/arguments.js";
import type { EventTimeObserver, RowFunction } from "../operators/event-time.js";
import type { OutputMode, StatefulOperator } from "../operators/stateful-operator.js";
import type { TableJoin } from "../operators/table-join.js";
import type { SinkRole } from "../sinks/sink.js";
import type { BuiltInSource } from "../sources/source.js";
import type { WatermarkSettings } from "./watermark-options.js";
import type { QuerySettings } from "./write-options.js";

interface NodeBase {
  readonly parents: readonly StreamNode[];
  /** The delay of the `withWatermark` that the rows' event time comes from. Undefined if they have no event time. */
  readonly delayMs: number | undefined;
  /** Set if it is the first step of a DataFrame that can read the files of its parent, which is a source. */
  readonly frameReader?: FrameReader | undefined;
  /** The user's functions that select its rows or their keys. */
  readonly functions?: readonly unknown[];
}

export interface SourceNode extends NodeBase {
  readonly kind: "source";
  readonly source: BuiltInSource<unknown>;
  readonly name?: string;
}

export interface StatelessNode extends NodeBase {
  readonly kind: "stateless";
  /** Whether the result has the partitions of its parents, in their order. */
  readonly keepsPartitions: boolean;
  /** Whether each of its rows is an unchanged row of a parent, which then keeps its column types. */
  readonly returnsInputRows: boolean;
  /** The user's call, if the node is a `transform`. */
  readonly transformSite?: CallSite;
  /** The stream that `toTable` was called on, if the node has the rows of that table. */
  readonly tableInput?: StreamNode;
  /** Set if the node stands for a DataFrame. It returns the nodes that replace this one when a query starts. */
  readonly expand?: (parent: StreamNode, settings: QuerySettings) => Promise<StreamNode>;
  readonly apply: (parents: Parents, batch: BatchOfNode) => RDD<unknown> | Promise<RDD<unknown>>;
}

export type Parents = readonly [RDD<unknown>, ...RDD<unknown>[]];

/** A repeated batch has the same values. */
export interface BatchOfNode {
  /** The processing time, in epoch milliseconds. */
  readonly timeMs: number;
  /** Differs between all nodes, batches and queries. */
  readonly randomKey: string;
  /** Whether the node's `frameReader` has read its input. */
  readonly isInPieces: boolean;
}

export interface WatermarkNode extends NodeBase, WatermarkSettings {
  readonly kind: "watermark";
  readonly delayMs: number;
  /** Returns `[time, row]` in the same partitions. Its tasks report the event times to the observer. */
  readonly assign: (
    rows: RDD<unknown>,
    observer: EventTimeObserver,
    batch: BatchOfNode,
  ) => RDD<unknown> | Promise<RDD<unknown>>;
}

export interface StatefulNode extends NodeBase {
  readonly kind: "stateful";
  readonly operator: StatefulOperator;
  /** The user's call that has the function for the keys. */
  readonly site: CallSite;
  readonly name?: string;
}

/** The arguments of `tableOf`. */
export interface TableLoader {
  readonly load: () => RddLike<unknown> | PromiseLike<RddLike<unknown>>;
  readonly key: RowFunction;
  readonly refreshMs: number;
  readonly keepsLast: boolean;
  readonly site: CallSite;
}

/** The join with a table from `tableOf`, which is not part of the checkpoint. */
export interface LookupNode extends NodeBase {
  readonly kind: "lookup";
  readonly table: TableLoader;
  readonly join: TableJoin;
  readonly site: CallSite;
}

export type StreamNode = SourceNode | StatelessNode | WatermarkNode | StatefulNode | LookupNode;

/** A query's nodes. Each appears once, after its parents. While it runs, `sources` and `stateful` are in checkpoint order. */
export interface StreamPlan {
  readonly nodes: readonly StreamNode[];
  readonly sources: readonly SourceNode[];
  /** The id of each source in the checkpoint. */
  readonly sourceIds: readonly number[];
  readonly watermarks: readonly WatermarkNode[];
  readonly stateful: readonly StatefulNode[];
}

/** Returns a node with the same rows, but without their event time. */
export function withoutEventTime(node: StreamNode): StreamNode {
  if (node.delayMs === undefined) return node;
  const apply = ([rdd]: Parents) => (rdd as RDD<[number, unknown]>).values();
  return {
    kind: "stateless",
    keepsPartitions: true,
    returnsInputRows: true,
    parents: [node],
    delayMs: undefined,
    apply,
  };
}

/** Whether each of the node's rows, apart from its event time, is an unchanged row of a parent. */
export function returnsInputRows(node: StreamNode): boolean {
  switch (node.kind) {
    case "source":
    case "lookup":
      return false;
    case "watermark":
      return true;
    case "stateless":
      return node.returnsInputRows;
    case "stateful":
      return node.operator.returnsInputRows;
  }
}

/** Whether some of the node's rows have their event time from a window or a session. */
export function hasWindowTime(node: StreamNode): boolean {
  if (node.delayMs === undefined || node.kind === "watermark") return false;
  return isAggregation(node) || node.parents.some(hasWindowTime);
}

/** Returns the stream in which each node that stands for a DataFrame is replaced by the steps of that DataFrame. */
export async function withExpandedFrames(output: StreamNode, settings: QuerySettings): Promise<StreamNode> {
  const nodeToCopy = new Map<StreamNode, StreamNode>();
  const copyOf = (node: StreamNode) => nodeToCopy.get(node) ?? node;
  for (const node of parentsFirst(output)) {
    const parents = node.parents.map(copyOf);
    if (node.kind === "stateless" && node.expand !== undefined) {
      nodeToCopy.set(node, await node.expand(parents[0] as StreamNode, settings));
    } else if (node.parents.some((parent) => nodeToCopy.has(parent))) {
      nodeToCopy.set(node, { ...node, parents, ...("tableInput" in node && { tableInput: copyOf(node.tableInput) }) });
    }
  }
  return copyOf(output);
}

/** Throws INVALID_ARGUMENT if the stream cannot run in this output mode. */
export function planStream(output: StreamNode, outputMode: OutputMode): StreamPlan {
  const nodes = parentsFirst(withoutEventTime(output));
  const stateful = nodes.filter((node) => node.kind === "stateful");
  for (const node of stateful) checkOperator(node, outputMode);
  if (outputMode === "append" && nodes.some((node) => node.kind === "watermark" && waitsForWindows(node))) {
    throw invalidArgument(
      'withWatermark cannot follow a window in outputMode "append", because it would delay every result by ' +
        "another window. Remove it: the totals of windows have event time, which map, filter and flatMap keep",
    );
  }
  if (outputMode === "complete" && !stateful.some(isAggregation))
    throw invalidArgument(
      'outputMode "complete" needs count, reduce, aggregate or agg. Use "append" for other streams',
    );
  const sources = nodes.filter((node) => node.kind === "source");
  if (new Set(sources.map(({ source }) => source)).size < sources.length)
    throw invalidArgument("the query reads a source twice. Call readStream and name once, and use the result twice");
  const names = [...sources, ...stateful].flatMap(({ name }) => name ?? []);
  const repeated = names.find((name, index) => names.indexOf(name) < index);
  if (repeated !== undefined) throw invalidArgument(`two parts of the query have the name "${repeated}"`);
  return {
    nodes,
    stateful,
    sources,
    sourceIds: sources.map((_, index) => index),
    watermarks: nodes.filter((node) => node.kind === "watermark"),
  };
}

function checkOperator(node: StatefulNode, outputMode: OutputMode): void {
  const { name, needsEventTime, outputModes } = node.operator;
  if (needsEventTime && node.parents.some((parent) => parent.delayMs === undefined)) {
    throw invalidArgument(
      `${name} needs event time. Call withWatermark on each of its inputs, after any transform, join, ` +
        "flatMapGroupsWithState or total without a window",
    );
  }
  if (!outputModes.includes(outputMode)) {
    const allowed = outputModes.map((mode) => `"${mode}"`).join(" or ");
    const reason = outputMode === "append" ? ", because a total without a window is never final" : "";
    throw invalidArgument(`${name} cannot run in outputMode "${outputMode}"${reason}. Use outputMode ${allowed}`);
  }
  // A table keeps only the last of the totals that it gets for a key.
  const streams = node.operator.joinsTable ? node.parents.slice(0, 1) : node.parents;
  if (outputMode !== "append" && streams.flatMap(parentsFirst).some(isAggregation)) {
    throw invalidArgument(
      `${name} cannot follow an aggregation in outputMode "${outputMode}", because it would see each total many ` +
        'times. Use windows and outputMode "append"',
    );
  }
}

/** Returns what the rows mean that a query passes to its main sink. */
export function roleOfSink({ nodes }: StreamPlan, settings: { outputMode: OutputMode; isTable?: boolean }): SinkRole {
  if (settings.isTable) return { isTable: true };
  if (settings.outputMode === "complete") return { totals: "all" };
  return settings.outputMode === "update" && hasTotals(nodes.at(-1)!) ? { totals: "changed" } : {};
}

function hasTotals(node: StreamNode): boolean {
  const joinsTable = node.kind === "stateful" && node.operator.joinsTable;
  return isAggregation(node) || (joinsTable ? node.parents.slice(0, 1) : node.parents).some(hasTotals);
}

function isAggregation(node: StreamNode): boolean {
  return node.kind === "stateful" && node.operator.isAggregation;
}

/** Whether, in append mode, the node has no rows until the watermark closes a window. */
function waitsForWindows(node: StreamNode): boolean {
  if (node.kind === "source") return false;
  if (node.kind === "stateful" && node.operator.joinsTable) return waitsForWindows(node.parents[0]!);
  // A join without the rows of one side emits nothing before the watermark moves, but a union does.
  if (node.kind === "stateful") return isAggregation(node) || node.parents.some(waitsForWindows);
  return node.parents.every(waitsForWindows);
}

export function parentsFirst(root: StreamNode): StreamNode[] {
  const nodes = new Set<StreamNode>();
  const visit = (node: StreamNode) => {
    if (nodes.has(node)) return;
    for (const parent of node.parents) visit(parent);
    nodes.add(node);
  };
  visit(root);
  return [...nodes];
}
