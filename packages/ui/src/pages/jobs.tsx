import { formatCount, formatDuration, formatTime } from "@volley/driver/observe/units.js";
import type { Computation, Job, Overview, Stage, TaskDetails } from "@volley/driver/ui/page-data.js";
import { useState } from "preact/hooks";
import { AdviceList, adviceAbout } from "../components/advice.js";
import { StageGraph } from "../components/stage-graph.js";
import { Badge, computationLink, durationOf, ProgressBar } from "../components/status.js";
import { numeric, Table } from "../components/table.js";
import { Timeline } from "../components/timeline.js";
import { cancelJob, useData } from "../data-source.js";
import { StageTable } from "./stages.js";

/** Returns a function that lists a job's retained stages, each in the state that it had for that job. */
function stagesOfJobs({ stages }: Overview): (job: Job) => Stage[] {
  const byId = new Map(stages.map((stage) => [stage.stageId, stage]));
  return (job) =>
    job.stages.flatMap(({ stageId, state }) => {
      const stage = byId.get(stageId);
      return stage === undefined ? [] : { ...stage, state };
    });
}

/** Returns a text such as `1/2, 1 failed, 3 skipped`. Skipped stages are not part of the total. */
function stageCounts(stages: Job["stages"]): string {
  const count = (wanted: string) => stages.filter(({ state }) => state === wanted).length;
  const others = ["failed", "skipped"].filter((state) => count(state) > 0).map((state) => `${count(state)} ${state}`);
  return [`${count("succeeded")}/${stages.length - count("skipped")}`, ...others].join(", ");
}

export function JobsPage({ app }: { app: Overview }) {
  return (
    <>
      <h1>Jobs</h1>
      <AdviceList advice={app.advice} />
      <JobTable app={app} jobs={app.jobs} groupsJobs />
    </>
  );
}

/** One job, or the retained jobs of a computation, oldest first. */
interface Row {
  readonly jobs: Job[];
  readonly computation: Computation | undefined;
}

export function JobTable({ app, jobs, groupsJobs }: { app: Overview; jobs: readonly Job[]; groupsJobs?: true }) {
  const computations = new Map(app.computations.map((computation) => [computation.computationId, computation]));
  const rows = new Map<Computation | Job, Row>();
  for (const job of jobs) {
    const computation = groupsJobs && computations.get(job.computationIds[0] ?? -1);
    const row = rows.get(computation ?? job) ?? { jobs: [], computation };
    rows.set(computation ?? job, row);
    row.jobs.push(job);
  }
  const stagesOf = stagesOfJobs(app);
  const tasksOf = ({ jobs }: Row) => {
    const stages = jobs.flatMap(stagesOf).filter(({ state }) => state !== "skipped");
    const done = stages.reduce((sum, { attempts, numTasks }) => sum + Math.min(attempts.succeeded, numTasks), 0);
    return { done, total: stages.reduce((sum, { numTasks }) => sum + numTasks, 0) };
  };
  const subjectOf = ({ computation, jobs }: Row) => computation ?? jobs[0]!;
  const stateOf = (row: Row) => subjectOf(row).state ?? row.jobs.at(-1)!.state;
  return (
    <Table<Row>
      label="Jobs"
      empty="No action has run yet."
      rows={[...rows.values()].reverse()}
      columns={[
        {
          ...numeric<Row>("Job", ({ jobs }) => jobs[0]!.jobId),
          render: ({ jobs, computation: { jobCount } = { jobCount: 1 } }) =>
            jobCount === 1 ? jobs[0]!.jobId : `${formatCount(jobCount)} jobs`,
        },
        {
          title: "Action",
          value: (row) => `${subjectOf(row).name} ${row.computation?.site ?? ""} ${row.jobs[0]!.group ?? ""}`,
          render: ({ computation, jobs: [job] }) => (
            <>
              {computation ? computationLink(computation) : <a href={`#/jobs/${job!.jobId}`}>{job!.name}</a>}{" "}
              {computation && <span class="badge state-pending">{computation.library}</span>}{" "}
              <span class="muted">{job!.group}</span>
            </>
          ),
        },
        { title: "State", value: stateOf, render: (row) => <Badge state={stateOf(row)} /> },
        numeric("Started", (row) => subjectOf(row).startMs, formatTime),
        numeric("Duration", (row) => durationOf(subjectOf(row), app.nowMs), formatDuration),
        { title: "Stages", value: ({ jobs }) => stageCounts(jobs.flatMap(({ stages }) => stages)) },
        {
          title: "Tasks",
          value: (row) => tasksOf(row).total,
          render: (row) => <ProgressBar {...tasksOf(row)} state={stateOf(row)} />,
        },
      ]}
    />
  );
}

export function JobPage({ app, job }: { app: Overview; job: Job }) {
  const { data: tasks } = useData<TaskDetails>(`jobs/${job.jobId}`, app);
  const stages = stagesOfJobs(app)(job);
  const computation = app.computations.find(({ computationId }) => computationId === job.computationIds.at(-1));
  const ownStages = stages.filter(({ state }) => state !== "skipped");
  return (
    <>
      <h1>
        Job {job.jobId}: {job.name} <Badge state={job.state} />{" "}
        <span class="muted">{formatDuration(durationOf(job, app.nowMs))}</span>
        {job.state === "running" && <CancelButton jobId={job.jobId} />}
      </h1>
      {computation && <p>Part of {computationLink(computation)}</p>}
      {job.error && <pre class="error">{job.error}</pre>}
      <AdviceList advice={adviceAbout(ownStages, app.advice)} />
      <h2>Stage graph</h2>
      <StageGraph stages={stages} nowMs={app.nowMs} />
      <h2>Task timeline</h2>
      <Timeline bars={tasks?.bars} startMs={job.startMs} />
      <h2>Stages</h2>
      <StageTable stages={stages} nowMs={app.nowMs} />
    </>
  );
}

function CancelButton({ jobId }: { jobId: number }) {
  const [label, setLabel] = useState("Cancel job");
  const cancel = () => cancelJob(jobId).catch((error: Error) => setLabel(`Cancel job (failed: ${error.message})`));
  return (
    <button type="button" class="action" onClick={cancel}>
      {label}
    </button>
  );
}
