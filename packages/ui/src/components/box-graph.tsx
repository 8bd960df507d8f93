/** A directed graph of boxes with lines of text, as for the stages of a job or of a query's plan. */

import { graphlib, layout } from "@dagrejs/dagre";
import type { State } from "@volley/driver/ui/page-data.js";
import { useMemo } from "preact/hooks";
import { stateClass } from "./status.js";
import { useWidth } from "./use-width.js";

const LINE = 18;
/** A wide graph shrinks to this scale before it scrolls. */
const SCALE_MIN = 0.7;
/** The screen of a phone has small pixels already, so a graph in a card below this width hardly shrinks. */
const WIDE_MIN = 600;
const NARROW_SCALE_MIN = 0.95;

export interface Box {
  readonly id: string;
  readonly inputs: readonly string[];
  readonly heading: string;
  /** Decides the color. */
  readonly state: State;
  readonly stateText: string;
  /** They must fit the width. */
  readonly lines: readonly string[];
  readonly tooltip: string;
  readonly footer: string;
  /** The label of the edges that leave the box. */
  readonly outputLabel: string;
  readonly href?: string;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

interface GraphProps {
  readonly label: string;
  readonly boxes: readonly Box[];
  readonly width: number;
  readonly direction: "LR" | "TB";
}

const heightOf = (box: Box) => (box.lines.length + 2) * LINE + 22;

/** The nodes are named by position, because ids come from the event log. */
function layOut({ boxes, width, direction }: GraphProps) {
  const graph = new graphlib.Graph().setGraph({
    rankdir: direction,
    ranksep: 24,
    nodesep: 20,
    marginx: 12,
    marginy: 12,
  });
  for (const [index, box] of boxes.entries()) graph.setNode(String(index), { width, height: heightOf(box) });
  const edges = boxes.flatMap(({ inputs }, to) =>
    boxes.flatMap(({ id }, from) => (inputs.includes(id) && from !== to ? { v: String(from), w: String(to) } : [])),
  );
  for (const { v, w } of edges) graph.setEdge(v, w, { width: 64, height: 20, labelpos: "c" });
  layout(graph);
  return {
    direction,
    size: graph.graph() as { width: number; height: number },
    centers: boxes.map((_, index) => graph.node(String(index)) as Point),
    edges: edges.map(({ v, w }) => ({ from: Number(v), to: w, ...(graph.edge(v, w) as Point & { points: Point[] }) })),
  };
}

/** A graph that would scroll sideways is turned, if that makes it narrower. */
function layOutToFit(props: GraphProps, widthMax: number) {
  const preferred = layOut(props);
  if (preferred.size.width <= widthMax) return preferred;
  const turned = layOut({ ...props, direction: props.direction === "LR" ? "TB" : "LR" });
  return turned.size.width < preferred.size.width ? turned : preferred;
}

export function BoxGraph(props: GraphProps) {
  const { label, boxes, width } = props;
  const shape = JSON.stringify(boxes.map(({ id, inputs, lines }) => [id, inputs, lines.length]));
  const [card, cardWidth] = useWidth<HTMLDivElement>();
  const scaleMin = cardWidth < WIDE_MIN ? NARROW_SCALE_MIN : SCALE_MIN;
  const { direction, size, centers, edges } = useMemo(
    () => layOutToFit(props, cardWidth / scaleMin),
    [shape, cardWidth],
  );
  return (
    <div ref={card} class="card">
      <svg
        class="graph"
        viewBox={`0 0 ${size.width} ${size.height}`}
        style={{ minWidth: `${size.width * scaleMin}px`, maxWidth: `${size.width}px` }}
        aria-label={label}
      >
        <marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="6" markerHeight="6" orient="auto">
          <path d="M0 0L8 4L0 8z" />
        </marker>
        {edges.map(({ from, to, x, y, points }) => (
          <g key={`${from} ${to}`} class="edge">
            <polyline points={points.map((point) => `${point.x},${point.y}`).join(" ")} marker-end="url(#arrow)" />
            <text x={x} y={direction === "LR" ? y - 7 : y + 2} text-anchor="middle">
              {boxes[from]!.outputLabel}
            </text>
          </g>
        ))}
        {boxes.map((box, index) => (
          <BoxShape key={index} box={box} center={centers[index]!} width={width} />
        ))}
      </svg>
    </div>
  );
}

function BoxShape({ box, center, width }: { box: Box; center: Point; width: number }) {
  const height = heightOf(box);
  const shape = (
    <g
      class={`node ${stateClass(box.state)}`}
      transform={`translate(${center.x - width / 2} ${center.y - height / 2})`}
    >
      <title>{box.tooltip}</title>
      <rect width={width} height={height} rx="8" />
      <text class="heading" x="12" y="22">
        {box.heading}
      </text>
      <text class="state" x={width - 12} y="22" text-anchor="end">
        {box.stateText}
      </text>
      {box.lines.map((line, index) => (
        <text key={index} class="operator" x="12" y={44 + index * LINE}>
          {line}
        </text>
      ))}
      <text class="muted" x="12" y={height - 11}>
        {box.footer}
      </text>
    </g>
  );
  return box.href === undefined ? shape : <a href={box.href}>{shape}</a>;
}

/** Replaces the middle of a long list by a line that counts it. */
export function elide(lines: readonly string[], countMax: number): readonly string[] {
  if (lines.length <= countMax) return lines;
  return [...lines.slice(0, 3), `… ${lines.length - countMax + 1} more`, ...lines.slice(4 - countMax)];
}
