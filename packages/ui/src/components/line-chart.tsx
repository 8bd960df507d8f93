import { formatTime } from "@volley/driver/observe/units.js";
import { scaleLinear } from "d3-scale";

const WIDTH = 360;
const HEIGHT = 140;
const LEFT = 64;

export interface Series {
  readonly name: string;
  /** `[x, y]` pairs in the order of x. */
  readonly points: readonly (readonly [number, number])[];
}

interface ChartProps {
  readonly title: string;
  readonly series: readonly Series[];
  /** The default is a time of day. */
  readonly formatX?: (x: number) => string;
  readonly formatY?: ((y: number) => string) | undefined;
  /** The y axis has round multiples of this, as of 1,024 for bytes. */
  readonly base?: number;
}

const compact = (value: number) => value.toLocaleString("en", { notation: "compact", maximumSignificantDigits: 3 });

/** Plots series that have the same unit. Renders nothing if they have no points. */
export function LineChart({ title, series: all, formatX = formatTime, formatY = compact, base = 1_000 }: ChartProps) {
  const series = all.filter(({ points }) => points.length > 0);
  if (series.length === 0) return null;
  const [xs, ys] = [0, 1].map((axis) => series.flatMap(({ points }) => points.map((point) => point[axis]!))) as [
    number[],
    number[],
  ];
  const ends = [...new Set([Math.min(...xs), Math.max(...xs)])];
  const top = Math.max(...ys) || 1;
  const unit = base ** Math.max(0, Math.floor(Math.log(Math.abs(top)) / Math.log(base)));
  const x = scaleLinear([ends[0]!, ends.at(-1)!], [LEFT, WIDTH - 14]);
  const y = scaleLinear([Math.min(0, ...ys) / unit, Math.max(0, top) / unit], [HEIGHT - 24, 10]).nice(3);
  return (
    <figure class="card chart">
      <figcaption>
        <strong>{title}</strong>
        {series.map(({ name, points }, index) => (
          <span key={name} class={series.length > 1 ? `swatch series-${index}` : ""}>
            {series.length > 1 && `${name}: `}
            {formatY(points.at(-1)![1])}
          </span>
        ))}
      </figcaption>
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="img" aria-label={title}>
        {y.ticks(3).map((value) => (
          <g key={value} class="tick" transform={`translate(0 ${y(value)})`}>
            <line x1={LEFT} x2={WIDTH - 14} />
            <text x={LEFT - 6} y="4" text-anchor="end">
              {formatY(value * unit).replace(".0 ", " ")}
            </text>
          </g>
        ))}
        {ends.map((value, index) => (
          <text
            key={index}
            class="muted"
            x={x(value)}
            y={HEIGHT - 6}
            text-anchor={ends.length === 1 ? "middle" : index ? "end" : "start"}
          >
            {formatX(value)}
          </text>
        ))}
        {series.map(({ name, points }, index) => (
          <g key={name} class={`series-${index}`}>
            <polyline points={points.map((point) => `${x(point[0])},${y(point[1] / unit)}`).join(" ")} />
            <circle cx={x(points.at(-1)![0])} cy={y(points.at(-1)![1] / unit)} r="3" />
          </g>
        ))}
      </svg>
    </figure>
  );
}
