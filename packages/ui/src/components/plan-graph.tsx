/** The stages of a query's plan, with the rows and bytes that each has read and produced. */

import { formatBytes, formatCount, formatDuration } from "@volley/driver/observe/units.js";
import type { ComputationDetails, State } from "@volley/driver/ui/page-data.js";
import { type Box, BoxGraph, elide } from "./box-graph.js";
import { truncate } from "./status.js";

const LINES_MAX = 12;
const LINE_LENGTH = 72;
const OPERATOR_LINE_LENGTH = 48;

type PlanStage = NonNullable<ComputationDetails["planStages"]>[number];

export function PlanGraph({ stages, state }: { stages: readonly PlanStage[]; state: State | undefined }) {
  const fallbacks = stages.filter(({ fallback }) => fallback !== undefined);
  return (
    <>
      {fallbacks.map(({ number, fallback }) => (
        <p key={number} class="notice">
          {fallback}
        </p>
      ))}
      <BoxGraph label="Plan" boxes={stages.map((stage) => boxOf(stage, state))} width={510} direction="TB" />
    </>
  );
}

/** The operators of a query that has run as one task, each with its share of their total time. */
export function OperatorGraph({ operators }: { operators: NonNullable<ComputationDetails["planOperators"]> }) {
  const totalMs = operators.reduce((sum, { timeMs }) => sum + timeMs, 0) || 1;
  const boxes = operators.map(
    ({ name, rows, timeMs, details }, index): Box => ({
      id: String(index),
      inputs: operators.flatMap(({ parent }, child) => (parent === index ? String(child) : [])),
      heading: name.charAt(0).toUpperCase() + name.slice(1),
      state: "succeeded",
      stateText: `${Math.round((100 * timeMs) / totalMs)}%`,
      lines: details.map((line) => truncate(line, OPERATOR_LINE_LENGTH)),
      tooltip: [name, ...details].join("\n"),
      footer: `${formatRows(rows)} · ${formatDuration(timeMs)}`,
      outputLabel: "",
    }),
  );
  return <BoxGraph label="Operators" boxes={boxes} width={360} direction="TB" />;
}

const formatRows = (rows: number) => `${formatCount(rows)} ${rows === 1 ? "row" : "rows"}`;

function sizeOf(rows: number | undefined, bytes: number | undefined): string {
  return [rows === undefined ? [] : formatRows(rows), bytes ? formatBytes(bytes) : []].flat().join(", ");
}

/** A long step continues on a second line. The tooltip has all of it. */
function wrap(step: string): string[] {
  if (step.length <= LINE_LENGTH) return [step];
  const space = step.lastIndexOf(" ", LINE_LENGTH);
  const at = space > LINE_LENGTH / 3 ? space : LINE_LENGTH;
  return [step.slice(0, at), truncate(`\u00a0\u00a0${step.slice(at).trim()}`, LINE_LENGTH)];
}

function boxOf({ number, tasks, inputs, steps, output, fallback, metrics }: PlanStage, query: State | undefined): Box {
  const { rows, bytes, rowsScanned, bytesScanned, spilledBytes } = metrics ?? {};
  const hasRun = metrics !== undefined || query === "succeeded";
  const state = hasRun ? "succeeded" : query === "running" ? "pending" : "not run";
  const facts = [
    `${formatCount(tasks)} ${tasks === 1 ? "task" : "tasks"}`,
    rowsScanned ? `scanned ${sizeOf(rowsScanned, bytesScanned)}` : [],
    spilledBytes ? `spilled ${formatBytes(spilledBytes)}` : [],
    rows === undefined ? [] : `produced ${sizeOf(rows, bytes)}`,
  ];
  return {
    id: String(number),
    inputs: inputs.map(String),
    heading: output === "result" ? "Result" : `Stage ${number}`,
    state: fallback === undefined ? state : "unfinished",
    stateText: fallback !== undefined ? "fallback" : hasRun ? "" : "not finished",
    lines: elide([...steps, ...(output === "result" ? [] : [`→ ${output}`])].flatMap(wrap), LINES_MAX),
    tooltip: [...steps, output].join("\n"),
    footer: facts.flat().join(" · "),
    outputLabel: sizeOf(rows, bytes),
  };
}
