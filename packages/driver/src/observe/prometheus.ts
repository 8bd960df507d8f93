/** Formats an application's totals as Prometheus metrics. Import this module lazily, because it loads prom-client. */

import { Counter, Gauge, Registry } from "prom-client";
import type { Observers } from "./observers.js";
import type { QueryTotals } from "./streaming-queries.js";

/** The name without `volley_` and `_total`, the field of the run summary, and the help text. */
const COUNTERS = [
  ["jobs", "jobs", "Jobs submitted."],
  ["jobs_failed", "jobsFailed", "Jobs that failed or were cancelled."],
  ["stages", "stages", "Stage runs submitted."],
  ["stages_skipped", "stagesSkipped", "Stages skipped because their output existed."],
  ["tasks", "tasks", "Task attempts that ended."],
  ["tasks_failed", "tasksFailed", "Task attempts that failed or were lost."],
  ["task_seconds", "taskSeconds", "Run time of task attempts."],
  ["input_rows", "rowsRead", "Input rows read."],
  ["input_bytes", "bytesRead", "Bytes read from files and driver blocks."],
  ["shuffle_read_bytes", "shuffleBytesRead", "Shuffle bytes read."],
  ["shuffle_written_bytes", "shuffleBytesWritten", "Shuffle bytes written."],
  ["spilled_bytes", "spilledBytes", "Bytes spilled to disk."],
  ["result_bytes", "resultBytes", "Result bytes sent to the driver."],
  ["cache_hits", "cacheHits", "Partitions found in the cache."],
  ["cache_misses", "cacheMisses", "Persisted partitions that had to be computed."],
  ["executors_lost", "executorsLost", "Executors that died or were declared lost."],
] as const;

const seconds = (milliseconds: number | undefined) => (milliseconds === undefined ? undefined : milliseconds / 1000);

/** The name without `volley_streaming_`, the value for one query name if it has one, and the help text. */
const QUERY_METRICS: readonly [string, (query: QueryTotals) => number | undefined, string][] = [
  ["active", (query) => Math.min(1, query.activeRuns), "Whether the query is running."],
  ["last_commit_timestamp_seconds", (query) => seconds(query.lastCommitMs), "When the last batch was committed."],
  [
    "step_age_seconds",
    ({ stepStartMs }) => (stepStartMs === undefined ? 0 : seconds(Math.max(0, Date.now() - stepStartMs))),
    "How long the current step has been running, or 0 for less than a second.",
  ],
  ["lag", (query) => query.last["lag"], "Kafka offsets that were unread at the last commit."],
  [
    "watermark_delay_seconds",
    (query) => seconds(query.last["watermarkDelayMs"]),
    "How far the last watermark was behind the clock.",
  ],
  ["state_bytes", (query) => query.last["stateBytes"], "Size of the state."],
  ["input_rows_total", (query) => query.inputRows, "Rows read by committed batches."],
  ["late_rows_total", (query) => query.lateRows, "Rows that were late."],
  ["bad_records_total", (query) => query.badRecords, "Records that could not be decoded or written."],
];

/** Each call uses its own registry, so neither other contexts nor the user's own prom-client metrics are affected. */
export async function renderMetrics(observers: Observers): Promise<{ contentType: string; text: string }> {
  const registry = new Registry();
  const registers = [registry];
  const summary = observers.summary();
  for (const [name, field, help] of COUNTERS)
    new Counter({ name: `volley_${name}_total`, help, registers }).inc(Math.max(0, summary[field]));

  const { status } = observers;
  const executors = status.getExecutorInfos();
  const runningTasks = executors.reduce((sum, executor) => sum + executor.numRunningTasks, 0);
  for (const [name, value, help] of [
    ["active_jobs", status.getActiveJobIds().length, "Jobs that are running."],
    ["active_stages", status.getActiveStageIds().length, "Stages that are running."],
    ["active_tasks", runningTasks, "Task attempts that are running."],
    ["executors", executors.length, "Executors that are registered."],
    ["cached_bytes", summary.cachedBytes, "Size of the cached partitions."],
    ["cached_blocks", summary.cachedBlocks, "Cached partitions, including replicas."],
  ] as const)
    new Gauge({ name: `volley_${name}`, help, registers }).set(value);

  const queries = observers.streamingQueries.nameToTotals;
  for (const [name, read, help] of queries.size === 0 ? [] : QUERY_METRICS) {
    const options = { name: `volley_streaming_${name}`, help, labelNames: ["query"], registers };
    const metric = name.endsWith("_total") ? new Counter(options) : new Gauge(options);
    for (const [query, totals] of queries) {
      const value = read(totals);
      if (value !== undefined) metric.inc({ query }, value);
    }
  }
  return { contentType: registry.contentType, text: await registry.metrics() };
}
