/** Charts of the batches of a streaming query, or of the iterations of an algorithm. */

import { formatBytes, formatDuration } from "@volley/driver/observe/units.js";
import { withoutEmptyBatches, withPauses } from "@volley/driver/ui/model/empty-batches.js";
import type { Computation, Iteration } from "@volley/driver/ui/page-data.js";
import { LineChart } from "./line-chart.js";

interface Chart {
  readonly title: string;
  /** The names of the series, by metric. */
  readonly metrics: Readonly<Record<string, string>>;
  readonly format?: (value: number) => string;
}

const STREAMING_CHARTS: readonly Chart[] = [
  { title: "Rows per second", metrics: { inputRowsPerSecond: "input", processedRowsPerSecond: "processed" } },
  { title: "Batch duration", metrics: { durationMs: "duration" }, format: formatDuration },
  { title: "Watermark delay", metrics: { watermarkDelayMs: "delay" }, format: formatDelay },
  { title: "State rows", metrics: { numStateRows: "rows" } },
  { title: "State size", metrics: { stateBytes: "size" }, format: formatBytes },
  { title: "Kafka lag", metrics: { lag: "records" } },
  { title: "Rows per batch", metrics: { numInputRows: "input", numRowsDroppedByWatermark: "late" } },
];
const ALGORITHM_CHARTS: readonly Chart[] = [
  { title: "Loss", metrics: { loss: "training", validationLoss: "validation" } },
  { title: "Active vertices", metrics: { activeVertices: "vertices" } },
];
/** These metrics number the steps. */
const COUNTERS = ["iteration", "superstep"];

/** A stream that replays old events is days or years behind. */
function formatDelay(ms: number): string {
  const days = Math.abs(ms) / 86_400_000;
  return `${ms < 0 ? "-" : ""}${days >= 2 ? `${Math.round(days)} d` : formatDuration(Math.abs(ms))}`;
}

export function metricOf(step: Iteration | undefined, name: string): number | undefined {
  return step !== undefined && Object.hasOwn(step.metrics, name) ? step.metrics[name] : undefined;
}

interface ProgressProps {
  readonly computation: Computation;
  readonly steps: readonly Iteration[];
  readonly nowMs: number;
}

export function ProgressCharts({ computation: { library, state }, steps, nowMs }: ProgressProps) {
  const counter = COUNTERS.find((name) => metricOf(steps[0], name) !== undefined);
  const known = [...COUNTERS, ...ALGORITHM_CHARTS.flatMap(({ metrics }) => Object.keys(metrics))];
  // Other libraries get one chart per metric.
  const others = Object.keys(steps.at(-1)?.metrics ?? {}).filter((name) => !known.includes(name));
  const charts: readonly Chart[] =
    library === "streaming"
      ? STREAMING_CHARTS
      : [...ALGORITHM_CHARTS, ...others.map((name) => ({ title: name, metrics: { [name]: name } }))];
  const idleUntilMs = state === "idle" ? nowMs : undefined;
  const charted = library === "streaming" ? withPauses(withoutEmptyBatches(steps), idleUntilMs) : steps;
  // Empty batches are the ones that close windows, so the state and the watermark are current only after them.
  const isLevel = (metric: string) => ["watermarkDelayMs", "numStateRows", "stateBytes"].includes(metric);
  const settled = steps.filter((_, index) => metricOf(steps[index + 1], "numInputRows") !== 0);
  const pointsOf = (metric: string) =>
    (isLevel(metric) ? settled : charted).flatMap((step) => {
      const x = counter === undefined ? step.timeMs : metricOf(step, counter);
      const y = metricOf(step, metric);
      return x === undefined || y === undefined ? [] : [[x, y] as const];
    });
  return (
    <div class="charts">
      {charts.map(({ title, metrics, format }) => (
        <LineChart
          key={title}
          title={title}
          series={Object.entries(metrics).map(([metric, name]) => ({ name, points: pointsOf(metric) }))}
          formatY={format}
          base={format === formatBytes ? 1_024 : 1_000}
          {...(counter !== undefined && { formatX: (x: number) => `${counter} ${x}` })}
        />
      ))}
    </div>
  );
}
