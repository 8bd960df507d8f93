import { formatRows } from "@volley/driver/observe/row-progress.js";
import { formatBytes, formatCount, formatDuration } from "@volley/driver/observe/units.js";
import type { Overview, Stage, Task, TaskDetails } from "@volley/driver/ui/page-data.js";
import { AdviceList, adviceAbout } from "../components/advice.js";
import { CancelButton } from "../components/cancel-button.js";
import { Details } from "../components/details.js";
import { Profile } from "../components/flame-graph.js";
import { RunningTasks } from "../components/running-tasks.js";
import { Badge, durationOf, ProgressBar, SlowRow } from "../components/status.js";
import { type Column, numeric, Table } from "../components/table.js";
import { Timeline } from "../components/timeline.js";
import { ClosureCards } from "./closures.js";

const METRICS = [
  { name: "rowsRead", title: "Rows read", format: formatCount },
  { name: "bytesRead", title: "Input", format: formatBytes },
  { name: "shuffleBytesRead", title: "Shuffle read", format: formatBytes },
  { name: "shuffleBytesWritten", title: "Shuffle write", format: formatBytes },
  { name: "spilledBytes", title: "Spilled", format: formatBytes },
] as const;
const MEASURES = [{ name: "runMs", title: "Duration", format: formatDuration }, ...METRICS] as const;

const ATTEMPT_COLUMNS: readonly Column<Task>[] = [
  numeric("Partition", (task) => task.partition),
  numeric("Attempt", (task) => task.attempt + 1),
  { title: "Executor", value: (task) => task.executorId },
];

export function StagesPage({ app }: { app: Overview }) {
  return (
    <>
      <h1>Stages</h1>
      <StageTable stages={app.stages.toReversed()} nowMs={app.nowMs} />
    </>
  );
}

export function StageTable({ stages, nowMs }: { stages: readonly Stage[]; nowMs: number }) {
  // The figures of a skipped stage belong to the job that ran it.
  const figure = (title: string, value: (stage: Stage) => number, format: (value: number) => string): Column<Stage> =>
    numeric(
      title,
      (stage) => (stage.state === "skipped" ? 0 : value(stage)),
      (n) => (n === 0 ? "–" : format(n)),
    );
  return (
    <Table<Stage>
      label="Stages"
      keyOf={(stage) => stage.stageId}
      rows={stages}
      columns={[
        numeric("Stage", (stage) => stage.stageId),
        {
          title: "Name",
          value: (stage) => stage.name,
          render: (stage) => <a href={`#/stages/${stage.stageId}`}>{stage.name}</a>,
        },
        { title: "State", value: (stage) => stage.state, render: (stage) => <Badge state={stage.state} /> },
        { title: "Tasks", value: (stage) => stage.numTasks, render: (stage) => <TaskCounts stage={stage} /> },
        figure("Duration", (stage) => durationOf(stage, nowMs), formatDuration),
        ...METRICS.map(({ name, title, format }) => figure(title, (stage) => stage.totals[name], format)),
      ]}
    />
  );
}

function TaskCounts({ stage }: { stage: Stage }) {
  const { attempts, tasksDone, numTasks, state, rows } = stage;
  if (state === "skipped") return <>–</>;
  const others = (["running", "failed", "killed"] as const).filter((name) => attempts[name] > 0);
  return (
    <>
      <ProgressBar done={tasksDone} total={numTasks} state={state} share={rows?.share} />
      {others.map(
        (name) =>
          `, ${attempts[name]} ${name === "running" && (state === "unfinished" || state === "unknown") ? state : name}`,
      )}
      {rows && (
        <div class="muted">
          Rows:{" "}
          {formatRows(
            state === "running" ? rows : { ...rows, share: undefined, leftMs: undefined, stalledMs: undefined },
          )}
        </div>
      )}
      <SlowRow stage={stage} />
    </>
  );
}

export function StagePage({ app, stage }: { app: Overview; stage: Stage }) {
  const sites = [...stage.operators, stage.name];
  const jobs = app.jobs.filter((job) =>
    job.stages.some((own) => own.stageId === stage.stageId && own.state !== "skipped"),
  );
  const closures = app.closures.filter(({ site }) => sites.includes(site));
  return (
    <>
      <h1>
        Stage {stage.stageId}: {stage.name} {stage.runs > 1 && <span class="muted">ran {stage.runs} times</span>}
      </h1>
      {jobs.map(({ jobId, name, state }) => (
        <p key={jobId}>
          Part of <a href={`#/jobs/${jobId}`}>{`Job ${jobId}: ${name}`}</a>{" "}
          {state === "running" && <CancelButton jobId={jobId} />}
        </p>
      ))}
      <AdviceList advice={adviceAbout([stage], app.advice)} />
      <StageTable stages={[stage]} nowMs={app.nowMs} />
      <h2>Operators</h2>
      <pre>{sites.join("\n")}</pre>
      <Details<TaskDetails> path={`stages/${stage.stageId}`} version={app}>
        {(tasks) => <StageTasks stage={stage} tasks={tasks} />}
      </Details>
      <h2>Closures</h2>
      <ClosureCards closures={closures} />
    </>
  );
}

function StageTasks({ stage, tasks }: { stage: Stage; tasks: TaskDetails }) {
  return (
    <>
      <RunningTasks tasks={stage.state === "unknown" ? [] : (tasks.running ?? [])} />
      {tasks.profile?.[0] && <h2>Profile</h2>}
      {tasks.profile?.[0] && <Profile nodes={tasks.profile} />}
      <h2>Task timeline</h2>
      <Timeline bars={tasks.bars} startMs={stage.startMs ?? 0} />
      <h2>Distribution over the tasks</h2>
      <Quartiles quartiles={tasks.quartiles} stage={stage} />
      <h2>Slowest tasks</h2>
      <Table<Task>
        label="Slowest tasks"
        rows={tasks.slowest ?? []}
        columns={[
          ...ATTEMPT_COLUMNS,
          ...MEASURES.map(({ name, title, format }) => numeric<Task>(title, (task) => task[name], format)),
        ]}
      />
      <h2>Latest failed attempts</h2>
      <Table<Task>
        label="Failed attempts"
        rows={tasks.failures ?? []}
        columns={[...ATTEMPT_COLUMNS, { title: "Error", value: (task) => task.error ?? "" }]}
      />
    </>
  );
}

function Quartiles({ quartiles, stage }: Pick<TaskDetails, "quartiles"> & { stage: Stage }) {
  const isKnownEmpty = stage.attempts.succeeded === 0 && stage.state !== "unknown";
  return (
    <Table<(typeof MEASURES)[number]>
      label="Distribution"
      empty={isKnownEmpty ? "No task has succeeded." : "The times of its tasks are not available."}
      rows={quartiles === undefined ? [] : MEASURES}
      columns={[
        { title: "Metric", value: ({ title }) => title },
        ...["Minimum", "25th percentile", "Median", "75th percentile", "Maximum"].map((title, index) => ({
          title,
          isNumeric: true,
          value: ({ name, format }: (typeof MEASURES)[number]) => format(quartiles?.[name][index] ?? 0),
        })),
      ]}
    />
  );
}
