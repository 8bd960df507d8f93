/** The DAG of a job's stages. Each edge is a shuffle. */

import { formatBytes, formatCount, formatDuration } from "@volley/driver/observe/units.js";
import type { Stage } from "@volley/driver/ui/page-data.js";
import { type Box, BoxGraph, elide } from "./box-graph.js";
import { durationOf, truncate } from "./status.js";

const LINES_MAX = 8;

export function StageGraph({ stages, nowMs }: { stages: readonly Stage[]; nowMs: number }) {
  if (stages.length === 0) return <p class="empty">The stages of this job are no longer retained.</p>;
  return <BoxGraph label="Stage graph" boxes={stages.map((stage) => boxOf(stage, nowMs))} width={250} direction="LR" />;
}

/** Lists a stage's RDD operators, followed by the shuffle write or the action that ends the stage. */
function boxOf(stage: Stage, nowMs: number): Box {
  const { stageId, name, operators, state, numTasks, totals } = stage;
  const tasks = `${formatCount(numTasks)} ${numTasks === 1 ? "task" : "tasks"}`;
  // Only finished tasks report the rows that they have read, and a range or a shuffle reports none.
  const rows = Math.max(totals.rowsRead, stage.rows?.rowsDone ?? 0);
  const counts = rows === 0 ? tasks : `${tasks} · ${formatCount(rows)} rows`;
  const work = `${counts} · ${formatDuration(durationOf(stage, nowMs))}`;
  // The end of a call site has the line number, so the middle is dropped.
  const shorten = (line: string) => (line.length <= 34 ? line : truncate(line, 22) + line.slice(-12));
  return {
    id: String(stageId),
    inputs: stage.parentIds.map(String),
    heading: `Stage ${stageId}`,
    state,
    stateText: state,
    lines: elide([...operators, `→ ${name}`], LINES_MAX).map(shorten),
    tooltip: [...operators, name].join("\n"),
    footer: state === "skipped" ? "output reused from an earlier job" : stage.runs === 0 ? tasks : work,
    outputLabel: formatBytes(totals.shuffleBytesWritten),
    href: `#/stages/${stageId}`,
  };
}
