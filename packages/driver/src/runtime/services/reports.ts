import { isAbsolute } from "node:path";
import { mapPosition } from "@volley/capture/inspector/source-position.js";
import { type CallNode, FRAME_TEXT_MAX } from "@volley/engine/lib/call-tree.js";
import { blockName } from "@volley/engine/wire/block-id.js";
import type { LockRelease, ReportReply, ReportRequest, TaskProgressReport } from "@volley/engine/wire/messages.js";
import type { CoreEvent } from "../../core/events.js";
import { HttpError } from "../../net/http-error.js";
import type { PartitionLocks } from "../blocks/partition-locks.js";
import type { QueuedEvent } from "../core-loop.js";
import type { ExecutorLink } from "../executors/executor-link.js";

import type { ServicesDependencies } from "./dependencies.js";
import { TaskResults } from "./task-results.js";

/** The web UI shows only the end of the output. */
const LOGGED_OUTPUT_LENGTH_MAX = 32 << 10;

export class Reports {
  readonly #dependencies: ServicesDependencies;
  readonly #locks: PartitionLocks<ExecutorLink>;
  readonly #results: TaskResults;

  constructor(dependencies: ServicesDependencies, locks: PartitionLocks<ExecutorLink>) {
    this.#dependencies = dependencies;
    this.#locks = locks;
    this.#results = new TaskResults(dependencies);
  }

  receive(request: ReportRequest, frames: readonly Uint8Array[]): ReportReply {
    const { config, registry, now } = this.#dependencies;
    const link = registry.get(request.executorId, request.incarnation);
    if (link === undefined || link.identity.epoch !== request.epoch)
      throw new HttpError(410, "EXECUTOR_LOST", "this incarnation was declared lost");
    if (link.markReportSeen(request.seq)) {
      if (request.output !== undefined) this.#printed(request.executorId, request.output);
      for (const { stageId, nodes } of request.profiles ?? [])
        this.#dependencies.events.append({ kind: "stageProfile", stageId, nodes: nodes.map(inOriginalSource) });
      for (const progress of new Map(request.progress?.map((each) => [each.taskId, each])).values())
        this.#progressed(link, progress);
      for (const late of request.lateFailures ?? []) this.#dependencies.failedLate(late);
      const events: QueuedEvent[] = [];
      // Queued first, so that tasks which the executor hands back from now on do not count as failures.
      if (request.leaving !== undefined)
        events.push({ event: this.#decommissioningEvent(link, request.leaving.graceMs) });
      for (const change of request.blocks) events.push({ event: this.#blockChanged(link, change) });
      for (const release of request.released ?? []) this.#releaseLock(link, release, events);
      for (const end of request.tasks) this.#results.taskEnded(link, end, frames, events);
      for (const move of request.moved ?? []) {
        const { executorId, incarnation } = link.identity;
        events.push({ event: { type: "mapOutputMoved", executorId, incarnation, ...move } });
      }
      if (request.status !== undefined) {
        const { memoryUsedBytes, rssBytes, cpuMs, runningTaskIds } = request.status;
        const { executorId, incarnation } = link.identity;
        events.push({ event: { type: "heartbeat", executorId, incarnation, runningTaskIds, now: now() } });
        this.#dependencies.events.append({
          kind: "executorStatus",
          executorId,
          memoryUsedBytes,
          rssBytes,
          cpuMs,
          runningTasks: runningTaskIds.length,
        });
      }
      if (request.leaving?.hasLeft === true) events.push({ event: this.#decommissionedEvent(link) });
      this.#dependencies.post(events);
      this.#removeUnpersisted(request.blocks);
    }
    return { epoch: link.identity.epoch, applicationId: config.applicationId };
  }

  #progressed(link: ExecutorLink, progress: TaskProgressReport): void {
    const task = link.taskDescriptions.get(progress.taskId);
    if (task !== undefined)
      this.#dependencies.events.append({ kind: "taskProgress", stageId: task.stageId, ...progress });
  }

  #printed(executorId: string, text: string): void {
    const { config, events } = this.#dependencies;
    config.cluster?.printTaskOutput(executorId, text);
    if (config.observers?.recordsDetails === true)
      events.append({ kind: "taskOutput", executorId, text: text.slice(-LOGGED_OUTPUT_LENGTH_MAX) });
  }

  #decommissioningEvent({ identity: { executorId, incarnation } }: ExecutorLink, graceMs: number): CoreEvent {
    return { type: "executorDecommissioning", executorId, incarnation, graceMs, now: this.#dependencies.now() };
  }

  #decommissionedEvent({ identity: { executorId, incarnation } }: ExecutorLink): CoreEvent {
    const detail = "it has shut down";
    return {
      type: "executorLost",
      executorId,
      incarnation,
      reason: "decommissioned",
      detail,
      now: this.#dependencies.now(),
    };
  }

  #blockChanged(link: ExecutorLink, change: ReportRequest["blocks"][number]): CoreEvent {
    const { executorId, incarnation } = link.identity;
    const block = blockName(change.block);
    this.#dependencies.events.append({
      kind: "blockUpdated",
      executorId,
      block,
      where: change.where,
      bytes: change.bytes,
    });
    return { type: "blockChanged", executorId, incarnation, block, where: change.where, bytes: change.bytes };
  }

  /** Removes blocks cached by tasks that started before their RDD was unpersisted, which would otherwise leak. */
  #removeUnpersisted(changes: ReportRequest["blocks"]): void {
    for (const { block, where } of changes) {
      if (block.kind !== "rdd" || where === "gone" || this.#dependencies.mayHaveBlocks(block.rddId)) continue;
      this.logRelease(block.rddId);
      this.#dependencies.post([{ event: { type: "rddReleased", rddId: block.rddId } }]);
    }
  }

  #releaseLock(executor: ExecutorLink, { block, lockId, staleOn }: LockRelease, events: QueuedEvent[]): void {
    this.#locks.release({ block: blockName(block), executor, lockId });
    for (const holder of staleOn.flatMap((executorId) => this.#dependencies.registry.get(executorId) ?? [])) {
      void holder.remove({ blocks: [blockName(block)] });
      events.push({ event: this.#blockChanged(holder, { block, where: "gone", bytes: 0 }) });
    }
  }

  /**
   * Logs the removal of an RDD's cached partitions, because executors do not report removals that the driver requested.
   * Call it before the scheduler forgets them.
   */
  logRelease(rddId: number): void {
    const { core, events } = this.#dependencies;
    for (const { partition, version, executorIds } of core.cachedBlocks(rddId)) {
      const block = blockName({ kind: "rdd", rddId, partition, version });
      for (const executorId of executorIds)
        events.append({ kind: "blockUpdated", executorId, block, where: "gone", bytes: 0 });
    }
  }
}

/** Executors run compiled code, and only the driver has its source maps. */
export function inOriginalSource(node: CallNode): CallNode {
  if (node.line === 0 || !isAbsolute(node.file)) return node;
  const { file, line, column } = mapPosition(node.file, node.line, node.column);
  return { ...node, file: file.slice(-FRAME_TEXT_MAX), line, column };
}
