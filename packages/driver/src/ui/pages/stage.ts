import { bytesText, countText, durationText } from "../../observe/units.js";
import type { ApplicationView } from "../application-view.js";
import { type Html, html } from "../html.js";
import type { EndedTask, StageTasks } from "../stage-tasks.js";
import { findings } from "./findings.js";
import { type Page, progress, row, stateText, table } from "./layout.js";
import { timeline } from "./timeline.js";

type Total = readonly [metric: string, text: (figure: number) => string];

/** The metric totals shown in a stage's table row, next to its task counts. */
export const STAGE_TOTALS: readonly Total[] = [
  ["rowsRead", countText],
  ["shuffleBytesRead", bytesText],
  ["shuffleBytesWritten", bytesText],
  ["spilledBytes", bytesText],
];

/** The metrics whose distribution across tasks is shown on the stage page. */
const SPREAD: readonly (readonly [string, ...Total])[] = [
  ["Rows read", "rowsRead", countText],
  ["Bytes read", "bytesRead", bytesText],
  ["Shuffle rows read", "shuffleRowsRead", countText],
  ["Shuffle bytes read", "shuffleBytesRead", bytesText],
  ["Shuffle rows written", "shuffleRowsWritten", countText],
  ["Shuffle bytes written", "shuffleBytesWritten", bytesText],
  ["Spilled", "spilledBytes", bytesText],
  ["Cached partitions found", "cacheHits", countText],
  ["Cached partitions computed", "cacheMisses", countText],
  ["Result", "resultBytes", bytesText],
];
const TASKS_SHOWN_MAX = 200;

/** Returns undefined if the stage is unknown or no longer retained. */
export function stagePage(view: ApplicationView, stageId: number, now: number): Page | undefined {
  const stage = view.stages.get(stageId);
  if (stage === undefined) return undefined;
  const { tasks, state, runs, message } = stage;
  const took = durationText((stage.endMs ?? now) - stage.startMs);
  return {
    title: `Stage ${stageId}: ${stage.name}`,
    tab: "/",
    body: html`<p>${stateText(state)} ${state === "skipped" ? undefined : took} ${progress(stage.succeeded, stage.numTasks)}
${stage.running === 0 ? undefined : `${stage.running} running`} ${runs > 1 ? `run ${runs} times` : undefined}</p>
${message === undefined ? undefined : html`<pre>${message}</pre>`}
${findings(stage).map((finding) => html`<p class="finding">${finding}</p>`)}
${timeline(view, tasks?.sampled ?? [], stage.startMs, stage.endMs ?? now)}
${tasks === undefined ? html`<p>Its tasks are no longer kept; the event log has them.</p>` : tasksOf(tasks)}`,
  };
}

function tasksOf(tasks: StageTasks): Html {
  const spread = (name: string, figureOf: (task: EndedTask) => number, text: (figure: number) => string) => {
    const quartiles = tasks.quartiles(figureOf);
    return quartiles === undefined || quartiles[4] === 0 ? [] : [row(name, ...quartiles.map(text))];
  };
  const slowestFirst = tasks.sampled.toSorted((a, b) => b.runMs - a.runMs).slice(0, TASKS_SHOWN_MAX);
  const which = tasks.every > 1 ? `, of every ${tasks.every}th` : "";
  const columns = ["Partition", "Attempt", "Executor", "Took", "Outcome", "Rows read", "Shuffle rows read"];
  return html`${table(
    `Spread over tasks${which}`,
    ["", "Least", "25 %", "Median", "75 %", "Most"],
    [
      ...spread("Took", ({ runMs }) => runMs, durationText),
      ...SPREAD.flatMap(([name, metric, text]) => spread(name, ({ metrics }) => metrics[metric] ?? 0, text)),
    ],
  )}
${tasks.failed.length === 0 ? undefined : table("Failed last", ["Partition", "Attempt", "Executor", "Error"], tasks.failed.toReversed().map(failedRow))}
${table(`Slowest first${which}`, columns, slowestFirst.map(taskRow))}`;
}

const failedRow = ({ partition, attempt, executorId, message }: EndedTask) =>
  row(partition, attempt, executorId, html`<pre>${message}</pre>`);

const taskRow = ({ partition, attempt, executorId, runMs, outcome, metrics, speculative }: EndedTask) =>
  row(
    partition,
    speculative ? `${attempt}, speculative` : attempt,
    executorId,
    durationText(runMs),
    stateText(outcome),
    countText(metrics["rowsRead"] ?? 0),
    countText(metrics["shuffleRowsRead"] ?? 0),
  );
