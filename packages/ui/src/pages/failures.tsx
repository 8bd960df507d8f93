import type { Computation, Job, Overview } from "@volley/driver/ui/page-data.js";
import { Badge, computationLink } from "../components/status.js";
import { StageTable } from "./stages.js";

export function FailuresPage({ app }: { app: Overview }) {
  // Stopping a stream cancels the jobs of its batch.
  const isStopped = ({ state, computationIds }: Job) =>
    state === "cancelled" &&
    app.computations.some((one) => one.library === "streaming" && computationIds.includes(one.computationId));
  const jobs = app.jobs.filter((job) => job.error !== undefined && !isStopped(job));
  const failed = app.computations.filter(({ state }) => state === "failed");
  // An error is listed once: with the job that has its record and code frame, or else with the outermost computation.
  const isListedElsewhere = ({ computationId, parentId, error = "" }: Computation) =>
    failed.some((parent) => parent.computationId === parentId && parent.error?.includes(firstLine(error))) ||
    jobs.some((job) => job.computationIds.includes(computationId) && error.includes(firstLine(job.error)));
  const failures = [...jobs, ...failed.filter((computation) => !isListedElsewhere(computation))];
  failures.sort((a, b) => (b.endMs ?? 0) - (a.endMs ?? 0));
  return (
    <>
      <h1>Failures</h1>
      {failures.length === 0 && <p class="empty">Nothing has failed.</p>}
      {failures.map((failure) =>
        "jobId" in failure ? (
          <FailedJob key={`job ${failure.jobId}`} job={failure} failed={failed} />
        ) : (
          <section key={failure.computationId}>
            <h2>
              {computationLink(failure)} <Badge state="failed" />
            </h2>
            <pre class="error">{failure.error}</pre>
          </section>
        ),
      )}
      <h2>Stages with failed attempts</h2>
      <StageTable stages={app.stages.filter(({ attempts }) => attempts.failed > 0)} nowMs={app.nowMs} />
    </>
  );
}

function FailedJob({ job, failed }: { job: Job; failed: readonly Computation[] }) {
  const computation = failed.find(({ computationId }) => job.computationIds.includes(computationId));
  return (
    <section>
      <h2>
        <a href={`#/jobs/${job.jobId}`}>
          Job {job.jobId}: {job.name}
        </a>{" "}
        <Badge state={job.state} />
      </h2>
      {computation && <p>Part of {computationLink(computation)}, which has failed</p>}
      <pre class="error">{job.error}</pre>
    </section>
  );
}

function firstLine(text = ""): string {
  return text.split("\n", 1)[0] ?? "";
}
