import { formatCount, formatDuration, formatTime } from "@volley/driver/observe/units.js";
import type { Computation, Job, Overview, Stage, State, TaskDetails } from "@volley/driver/ui/page-data.js";
import { AdviceList, adviceAbout } from "../components/advice.js";
import { CancelButton } from "../components/cancel-button.js";
import { Details } from "../components/details.js";
import { StageGraph } from "../components/stage-graph.js";
import { Badge, computationLink, computationText, durationOf, ProgressBar, SlowRow } from "../components/status.js";
import { numeric, Table } from "../components/table.js";
import { Timeline } from "../components/timeline.js";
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

/** Counts the finished tasks. The share also includes the finished rows of those that are running. */
function progressOf(stages: readonly Stage[]): { done: number; total: number; share: number } {
  let done = 0;
  let total = 0;
  let reached = 0;
  for (const { state, tasksDone, numTasks, rows } of stages) {
    if (state === "skipped") continue;
    done += tasksDone;
    total += numTasks;
    reached += state === "running" && rows?.share !== undefined ? rows.share * numTasks : tasksDone;
  }
  return { done, total, share: reached / Math.max(total, 1) };
}

function JobProgress({ stages, state }: { stages: readonly Stage[]; state: State }) {
  const progress = progressOf(stages);
  return (
    <>
      <ProgressBar {...progress} state={state} />
      {state === "running" && <span class="muted"> {Math.floor(100 * progress.share)}%</span>}
      {stages.map((stage) => (
        <SlowRow key={stage.stageId} stage={stage} />
      ))}
    </>
  );
}

export function JobsPage({ app }: { app: Overview }) {
  const failedCount = app.computations.filter(
    ({ state, jobCount, parentId }) => state === "failed" && jobCount === 0 && parentId === undefined,
  ).length;
  return (
    <>
      <h1>Jobs</h1>
      <AdviceList advice={app.advice} />
      {failedCount > 0 && (
        <p class="notice">
          <a href="#/failures">
            {failedCount === 1 ? "1 action has" : `${formatCount(failedCount)} actions have`} failed without running a
            job.
          </a>
        </p>
      )}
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
  const subjectOf = ({ computation, jobs }: Row) => computation ?? jobs[0]!;
  const stateOf = (row: Row) => subjectOf(row).state ?? row.jobs.at(-1)!.state;
  return (
    <Table<Row>
      label="Jobs"
      keyOf={({ computation, jobs }) => (computation ? `computation ${computation.computationId}` : jobs[0]!.jobId)}
      empty="No job has run."
      rows={[...rows.values()].reverse()}
      columns={[
        {
          ...numeric<Row>("Job", ({ jobs }) => jobs[0]!.jobId),
          render: ({ jobs, computation: { jobCount } = { jobCount: 1 } }) =>
            jobCount === 1 ? jobs[0]!.jobId : `${formatCount(jobCount)} jobs`,
        },
        {
          title: "Action",
          value: ({ computation, jobs: [job] }) =>
            `${computation ? computationText(computation) : job!.name} ${job!.group ?? ""}`,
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
          value: ({ jobs }) => progressOf(jobs.flatMap(stagesOf)).total,
          render: (row) => <JobProgress stages={row.jobs.flatMap(stagesOf)} state={stateOf(row)} />,
        },
      ]}
    />
  );
}

export function JobPage({ app, job }: { app: Overview; job: Job }) {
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
      <Details<TaskDetails> path={`jobs/${job.jobId}`} version={app}>
        {({ bars }) => <Timeline bars={bars} startMs={job.startMs} />}
      </Details>
      <h2>Stages</h2>
      <StageTable stages={stages} nowMs={app.nowMs} />
    </>
  );
}
