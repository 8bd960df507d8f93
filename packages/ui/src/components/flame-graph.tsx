/** A CPU profile: the split of its time, a flame graph, and the functions with the most time of their own. */

import { formatDuration } from "@volley/driver/observe/units.js";
import { type CallFrame, type CallNode, FRAME_KINDS, type FrameKind } from "@volley/engine/lib/call-tree.js";
import flamegraph from "d3-flame-graph";
import { select } from "d3-selection";
import { useEffect, useState } from "preact/hooks";
import { numeric, Table } from "./table.js";
import { useWidth } from "./use-width.js";

const KIND_TITLES = { user: "Your code", volley: "Volley", gc: "Garbage collection", waiting: "Waiting" };
const HOTTEST_LISTED = 10;

interface Flame {
  readonly name: string;
  readonly kind: FrameKind;
  /** In milliseconds, with the callees. */
  value: number;
  readonly children: Flame[];
}

/** Shortens a path to the package and file, or to the file's name. */
function labelOf({ name, file, line }: CallFrame): string {
  if (line === 0) return name;
  const [inPackage] = /(?<=node_modules\/)(?!.*node_modules\/).*/.exec(file) ?? [];
  return `${name} ${inPackage ?? file.split("/").at(-1)}:${line}`;
}

/** Unless `showsVolley` is set, each run of Volley's own functions is one frame. */
function flamesOf(nodes: readonly CallNode[], showsVolley: boolean): Flame {
  const root: Flame = { name: "all tasks", kind: "volley", value: 0, children: [] };
  const stacks: Flame[][] = [];
  for (const node of nodes) {
    const stack = stacks[node.parent] ?? [root];
    const caller = stack.at(-1)!;
    const isFolded = !showsVolley && node.kind !== "user";
    const name = isFolded ? KIND_TITLES[node.kind] : labelOf(node);
    const isCaller = isFolded && caller !== root && caller.name === name;
    let flame = isCaller ? caller : caller.children.find((other) => other.name === name && other.kind === node.kind);
    if (flame === undefined) {
      flame = { name, kind: node.kind, value: 0, children: [] };
      caller.children.push(flame);
    }
    stacks.push(isCaller ? stack : [...stack, flame]);
    for (const each of stacks.at(-1)!) each.value += node.selfMs;
  }
  return root;
}

export function Profile({ nodes }: { nodes: readonly CallNode[] }) {
  const [showsVolley, setShowsVolley] = useState(false);
  const [element, width] = useWidth<HTMLDivElement>();
  const timeOf = (some: readonly CallNode[]) => some.reduce((sum, { selfMs }) => sum + selfMs, 0);
  const totalMs = timeOf(nodes);
  const describe = (ms: number) => `${formatDuration(ms)} (${Math.round((100 * ms) / (totalMs || 1))}%)`;

  // Redrawing resets the zoom, so it happens only when the profile has grown or the width has changed.
  useEffect(() => {
    if (width === 0) return undefined;
    const chart = flamegraph<Flame>()
      .width(width)
      .cellHeight(20)
      .minFrameSize(1)
      .transitionDuration(0)
      .inverted(true)
      .setColorMapper(({ data }) => `var(--kind-${data.kind})`)
      .setLabelHandler(({ data }) => `${data.name}: ${describe(data.value)}`);
    const container = select(element.current).datum(flamesOf(nodes, showsVolley)).call(chart);
    return () => void container.selectAll("*").remove();
  }, [totalMs, showsVolley, width]);

  const byFunction = new Map<string, CallNode>();
  for (const node of nodes) {
    const key = `${node.kind} ${node.file} ${labelOf(node)}`;
    byFunction.set(key, { ...node, selfMs: node.selfMs + (byFunction.get(key)?.selfMs ?? 0) });
  }
  const hottest = [...byFunction.values()].sort((a, b) => b.selfMs - a.selfMs).slice(0, HOTTEST_LISTED);
  return (
    <>
      <figure class="card profile">
        <figcaption>
          {FRAME_KINDS.map((kind) => (
            <span key={kind} class={`swatch kind-${kind}`}>
              {KIND_TITLES[kind]}: {describe(timeOf(nodes.filter((node) => node.kind === kind)))}
            </span>
          ))}
          <label class="links">
            <input type="checkbox" onChange={(event) => setShowsVolley(event.currentTarget.checked)} />
            Show Volley's functions
          </label>
        </figcaption>
        <div ref={element} role="img" aria-label="Flame graph" />
      </figure>
      <Table<CallNode>
        label="Hottest functions"
        rows={hottest.filter(({ selfMs }) => selfMs > 0)}
        columns={[
          { title: "Function", value: labelOf, render: (node) => <code title={node.file}>{labelOf(node)}</code> },
          { title: "Part of", value: ({ kind }) => KIND_TITLES[kind] },
          numeric("Own time", ({ selfMs }) => selfMs, describe),
        ]}
      />
    </>
  );
}
