/**
 * Propagates watermarks from the sources to each stateful operator. A join emits rows that are older than its own
 * watermark, so the operators after it must lag behind, or they would drop those rows as late.
 *
 * @see Spark's PropagateWatermarkSimulator
 */

import type { WatermarkFlow } from "../core/query-machine.js";
import { parentsFirst, type StatefulNode, type StreamNode, type StreamPlan } from "./stream-plan.js";

/** The watermark of rows that no `withWatermark` precedes. It holds nothing back. */
const NONE = Number.POSITIVE_INFINITY;

export function watermarkFlow({ nodes, watermarks, stateful }: StreamPlan): WatermarkFlow {
  const afterWatermark = new Set<StreamNode>();
  const afterState = new Set<StreamNode>();
  for (const node of nodes) {
    const hasWatermark = node.parents.some((parent) => afterWatermark.has(parent));
    if (hasWatermark || node.kind === "watermark") afterWatermark.add(node);
    if ((hasWatermark && node.kind === "stateful") || node.parents.some((parent) => afterState.has(parent)))
      afterState.add(node);
  }
  const idleTimesMs = watermarks.flatMap((node) => node.advanceWhenIdleMs ?? []);
  const delayMs = Math.max(...watermarks.map((node) => node.delayMs));
  return {
    idleAdvance: idleTimesMs.length === 0 ? undefined : { afterMs: Math.max(...idleTimesMs), delayMs },
    isAfterState: watermarks.map((node) => afterState.has(node)),
    idleTimeoutsMs: watermarks.map((node) => node.idleTimeoutMs),
    propagate(watermark, operatorWatermarks) {
      const outputs = new Map<StreamNode, number>();
      const inputOf = (node: StreamNode) => Math.min(NONE, ...node.parents.map((parent) => outputs.get(parent)!));
      for (const node of nodes) {
        let output = inputOf(node);
        if (node.kind === "stateful") output -= node.operator.outputDelayMs ?? 0;
        else if (node.kind === "watermark")
          output = afterState.has(node) ? Math.min(output, operatorWatermarks[watermarks.indexOf(node)]!) : watermark;
        outputs.set(node, output);
      }
      return stateful.map((node) => Math.min(inputOf(node), watermark));
    },
  };
}

/** Returns the indexes of the sources that a node's rows come from. */
export function sourcesOf({ sources }: StreamPlan, node: StreamNode): number[] {
  return parentsFirst(node).flatMap((ancestor) => (ancestor.kind === "source" ? sources.indexOf(ancestor) : []));
}

/** Returns the sources of the table of each join, and those of its stream that are not among them. */
export function tableJoinsOf(stream: StreamPlan): { table: number[]; stream: number[] }[] {
  return stream.stateful.flatMap(({ operator, parents }) => {
    if (!operator.joinsTable) return [];
    const table = sourcesOf(stream, parents[1]!);
    return { table, stream: sourcesOf(stream, parents[0]!).filter((index) => !table.includes(index)) };
  });
}

/**
 * Sorts the `withWatermark`s by their sources, which are in checkpoint order. A commit lists their progress by position,
 * so swapping the sides of a union would otherwise give one input the watermark of the other.
 */
export function withOrderedWatermarks(stream: StreamPlan): StreamPlan {
  const keyOf = (node: StreamNode) => String(sourcesOf(stream, node).sort());
  const watermarks = stream.watermarks.toSorted((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
  return { ...stream, watermarks };
}

/** Custom state drops late rows if its input has event time. `dropDuplicates` and the join with a table keep them. */
export function dropsLateRows({ operator, parents }: StatefulNode): boolean {
  return operator.needsEventTime || (!operator.passesRowsOn && parents.some(({ delayMs }) => delayMs !== undefined));
}

/** Returns the sources with ordered partitions whose rows get a watermark only after the partitions were mixed. */
export function mixedSources(stream: StreamPlan): number[] {
  const perPartition = stream.watermarks.filter((node) => partitionNames(stream, node, () => []) !== undefined);
  const safe = perPartition.flatMap((node) => sourcesOf(stream, node));
  const watermarked = new Set(stream.watermarks.flatMap((node) => sourcesOf(stream, node)));
  return [...watermarked].filter(
    (index) => stream.sources[index]!.source.hasOrderedPartitions && !safe.includes(index),
  );
}

/**
 * Names the source partition of each of a node's RDD partitions, given the partitions of each source. Returns undefined
 * if a source has no ordered partitions, or if an operator in between may have mixed them.
 */
export function partitionNames(
  stream: StreamPlan,
  node: StreamNode,
  partitionsOf: (source: number) => readonly string[],
): string[] | undefined {
  if (node.kind === "source") {
    const index = stream.sources.indexOf(node);
    const id = stream.sourceIds[index];
    return node.source.hasOrderedPartitions ? partitionsOf(index).map((name) => `${id}/${name}`) : undefined;
  }
  if (node.kind === "stateful" || node.kind === "lookup" || (node.kind === "stateless" && !node.keepsPartitions))
    return undefined;
  const names = node.parents.map((parent) => partitionNames(stream, parent, partitionsOf));
  return names.includes(undefined) ? undefined : (names as string[][]).flat();
}
