/** Task attempts over time, with one lane per slot. */

import { formatCount, formatDuration } from "@volley/driver/observe/units.js";
import type { Bar } from "@volley/driver/ui/page-data.js";
import { scaleLinear } from "d3-scale";
import { stateClass, truncate } from "./status.js";
import { useWidth } from "./use-width.js";

const LABELS_WIDTH = 170;
/** In a narrower timeline, each lane has its label above its bars. */
const WIDE_MIN = 600;
const LABEL_HEIGHT = 16;
const TICK_WIDTH = 110;
const AXIS_HEIGHT = 26;
const LANE_HEIGHT = 24;
const STAGE_COLORS = 6;
/** Events do not say which slots have stolen rows, so each executor has one more lane for that work. */
const STOLEN_LANE = Number.MAX_SAFE_INTEGER;

const laneOf = ({ executorId, slot }: Bar) =>
  `executor ${truncate(executorId, 10)}, ${slot === STOLEN_LANE ? "stolen" : `slot ${slot}`}`;
const keyOf = ({ executorId, slot }: Bar) => `${executorId} ${slot}`;

function describe({ slot, stageId, partition, count, state, startMs, endMs, stolenMs }: Bar): string {
  const tasks = count === 1 ? `partition ${partition}` : `${formatCount(count)} tasks`;
  if (slot === STOLEN_LANE) return `Stage ${stageId}, ${tasks}: idle slots worked for ${formatDuration(stolenMs ?? 0)}`;
  return `Stage ${stageId}, ${tasks}: ${state}, ${formatDuration(endMs - startMs)}`;
}

export function Timeline({ bars: tasks, startMs }: { bars: readonly Bar[]; startMs: number }) {
  const bars = tasks.flatMap((bar) => (bar.stolenMs ? [bar, { ...bar, slot: STOLEN_LANE }] : [bar]));
  if (bars.length === 0) return <p class="empty">No tasks. Task details are kept for the last 100 stages.</p>;
  return <Lanes bars={bars} startMs={startMs} />;
}

function Lanes({ bars, startMs }: { bars: readonly Bar[]; startMs: number }) {
  const [figure, width] = useWidth<HTMLElement>();
  const isWide = width >= WIDE_MIN;
  const labelHeight = isWide ? 0 : LABEL_HEIGHT;
  const laneHeight = LANE_HEIGHT + labelHeight;
  const lanes = [...new Map(bars.map((bar) => [keyOf(bar), laneOf(bar)]))];
  lanes.sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
  const rowOf = new Map(lanes.map(([key], row) => [key, row]));
  const stageIds = [...new Set(bars.map(({ stageId }) => stageId))];
  // Successful attempts have the color of their stage, and all others the color of their state.
  const classOf = ({ state, stageId }: Bar) =>
    state === "succeeded" ? `series-${stageIds.indexOf(stageId) % STAGE_COLORS}` : stateClass(state);
  const legend = new Map(bars.map((bar) => [bar.state === "succeeded" ? `stage ${bar.stageId}` : bar.state, bar]));
  const spanMs = bars.reduce((span, { endMs }) => Math.max(span, endMs - startMs), 10);
  const x = scaleLinear([0, spanMs], [isWide ? LABELS_WIDTH : 20, width - 30]).clamp(true);
  const height = lanes.length * laneHeight + 8;
  const formatTick = (ms: number) => (spanMs < 1_000 ? `${ms} ms` : `${formatCount(ms / 1_000)} s`);
  return (
    <figure ref={figure} class="card timeline">
      <svg width={width} height={height + AXIS_HEIGHT} role="img" aria-label="Task timeline">
        {x.ticks(width / TICK_WIDTH).map((ms) => (
          <g key={ms} class="tick" transform={`translate(${x(ms)} 0)`}>
            <line y2={height} />
            <text y={height + 16} text-anchor="middle">
              {formatTick(ms)}
            </text>
          </g>
        ))}
        {lanes.map(([key, label], row) => (
          <text key={key} class="lane" x="12" y={row * laneHeight + (isWide ? 21 : 19)}>
            {label}
          </text>
        ))}
        {bars.map((bar, index) => (
          <rect
            key={index}
            class={`bar ${classOf(bar)}`}
            x={x(bar.startMs - startMs)}
            y={(rowOf.get(keyOf(bar)) ?? 0) * laneHeight + labelHeight + 8}
            width={Math.max(1.5, x(bar.endMs - startMs) - x(bar.startMs - startMs) - 1)}
            height={LANE_HEIGHT - 6}
          >
            <title>{describe(bar)}</title>
          </rect>
        ))}
      </svg>
      <figcaption>
        {[...legend].map(([label, bar]) => (
          <span key={label} class={`swatch ${classOf(bar)}`}>
            {label}
          </span>
        ))}
        {bars.some(({ count }) => count > 1) && <span>Consecutive tasks are merged into one bar.</span>}
      </figcaption>
    </figure>
  );
}
