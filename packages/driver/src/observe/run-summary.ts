import type { Advice } from "./advice/advice.js";
import type { VolleyEvent } from "./events.js";
import { formatBytes } from "./units.js";

/**
 * Totals for a run or part of one. Byte and row counts include only accepted attempts; task counts include all
 * attempts.
 */
export class RunSummary {
  /** Jobs submitted. */
  jobs = 0;
  /** Jobs that failed or were cancelled. */
  jobsFailed = 0;
  /** Stage runs that were computed. */
  stages = 0;
  /** Stages skipped because their output already existed. */
  stagesSkipped = 0;
  /** Task attempts. */
  tasks = 0;
  /** Attempts that failed. */
  tasksFailed = 0;
  /** Speculative attempts of slow tasks. */
  tasksSpeculative = 0;
  /** Total task run time, in seconds. */
  taskSeconds = 0;
  /** Time from the first event to the last, in seconds. */
  wallSeconds = 0;
  /** Input rows read by stages. */
  rowsRead = 0;
  /** Bytes read from files and from driver blocks. */
  bytesRead = 0;
  /** Shuffle bytes read by tasks. */
  shuffleBytesRead = 0;
  /** Shuffle bytes written by tasks. */
  shuffleBytesWritten = 0;
  /** Shuffle rows written by tasks. */
  shuffleRowsWritten = 0;
  /** Bytes that tasks spilled to disk. */
  spilledBytes = 0;
  /** Rows that idle slots computed for the tasks of other slots. */
  stolenRows = 0;
  /** The time of those rows, in milliseconds. It is not part of `taskSeconds`. */
  stolenMs = 0;
  /** Partitions found in the cache. */
  cacheHits = 0;
  /** Persisted partitions that were not in the cache and had to be computed. */
  cacheMisses = 0;
  /** Result bytes sent to the driver. */
  resultBytes = 0;
  /** Bytes cached at the end of the run. */
  cachedBytes = 0;
  /** Blocks cached at the end of the run. */
  cachedBlocks = 0;
  /** Executors that registered. */
  executors = 0;
  /** Executors that died or were declared lost. */
  executorsLost = 0;
  /** Recommendations about performance, oldest first. */
  advice: readonly Advice[] = [];

  /** Formats the summary as a few human-readable lines. */
  toString(): string {
    const lines = [
      `${this.jobs} jobs, ${this.stages} stages (${this.stagesSkipped} skipped), ${this.tasks} tasks in ${this.wallSeconds.toFixed(1)} s (${this.taskSeconds.toFixed(1)} s of task time)`,
      `read ${formatBytes(this.bytesRead)}, shuffled ${formatBytes(this.shuffleBytesWritten)}, cached ${formatBytes(this.cachedBytes)} in ${this.cachedBlocks} blocks (${this.cacheHits} hits, ${this.cacheMisses} misses), spilled ${formatBytes(this.spilledBytes)}`,
    ];
    if (this.stolenRows > 0)
      lines.push(`idle slots stole ${this.stolenRows} rows (${(this.stolenMs / 1000).toFixed(1)} s of work)`);
    if (this.tasksFailed + this.executorsLost > 0)
      lines.push(`${this.tasksFailed} task attempts failed, ${this.executorsLost} executors lost`);
    for (const { rule, site, message } of this.advice)
      lines.push(`advice (${rule})${site === undefined ? "" : ` for ${site}`}: ${message}`);
    return lines.join("\n");
  }
}

/** Task metrics that are summed into the summary field of the same name. */
const SUMMED = [
  "rowsRead",
  "bytesRead",
  "shuffleBytesRead",
  "shuffleBytesWritten",
  "shuffleRowsWritten",
  "spilledBytes",
  "stolenRows",
  "stolenMs",
  "cacheHits",
  "cacheMisses",
  "resultBytes",
] as const;

/** Builds a summary incrementally from events. It never rereads an event, so it stays exact however long the run is. */
export class SummaryBuilder {
  readonly #summary = new RunSummary();
  /** Bytes of each cached block by executor and name. */
  readonly #cached = new Map<string, Map<string, number>>();
  #firstMs: number | undefined;

  add(event: VolleyEvent): void {
    const summary = this.#summary;
    this.#firstMs ??= event.timeMs;
    summary.wallSeconds = (event.timeMs - this.#firstMs) / 1000;
    switch (event.kind) {
      case "jobStart":
        summary.jobs++;
        break;
      case "jobEnd":
        if (event.outcome !== "succeeded") summary.jobsFailed++;
        break;
      case "stageSubmitted":
        summary.stages++;
        break;
      case "stageSkipped":
        summary.stagesSkipped++;
        break;
      case "taskEnd":
        this.#taskEnded(event);
        break;
      case "advice": {
        const { kind: _kind, seq: _seq, timeMs: _timeMs, ...advice } = event;
        summary.advice = [...summary.advice, advice];
        break;
      }
      case "executorAdded":
        summary.executors++;
        break;
      case "executorRemoved":
        if (event.reason !== "stopped" && event.reason !== "decommissioned") summary.executorsLost++;
        this.#cached.delete(event.executorId);
        break;
      case "blockUpdated":
        if (event.block.startsWith("rdd_"))
          this.#blockUpdated(event.executorId, event.block, event.where === "gone" ? undefined : event.bytes);
        break;
    }
  }

  /** Returns a copy of the current summary. */
  summary(): RunSummary {
    const copy = Object.assign(new RunSummary(), this.#summary);
    for (const blocks of this.#cached.values()) {
      copy.cachedBlocks += blocks.size;
      for (const bytes of blocks.values()) copy.cachedBytes += bytes;
    }
    return copy;
  }

  #taskEnded(event: Extract<VolleyEvent, { kind: "taskEnd" }>): void {
    const summary = this.#summary;
    summary.tasks++;
    summary.taskSeconds += event.runMs / 1000;
    if (event.speculative) summary.tasksSpeculative++;
    if (event.outcome === "failed" || event.outcome === "lost") summary.tasksFailed++;
    if (event.outcome !== "succeeded") return;
    for (const name of SUMMED) summary[name] += event.metrics[name] ?? 0;
  }

  #blockUpdated(executorId: string, block: string, bytes: number | undefined): void {
    let blocks = this.#cached.get(executorId);
    if (blocks === undefined) {
      blocks = new Map();
      this.#cached.set(executorId, blocks);
    }
    if (bytes === undefined) blocks.delete(block);
    else blocks.set(block, bytes);
  }
}

/** The summary of a whole log, read from a file or from memory. */
export function summarize(events: Iterable<VolleyEvent>): RunSummary {
  const builder = new SummaryBuilder();
  for (const event of events) builder.add(event);
  return builder.summary();
}
