/** The pages of SQL queries, streaming queries, and the algorithms of the other libraries. */

import { formatCount, formatDuration, formatTime } from "@volley/driver/observe/units.js";
import type { Computation, ComputationDetails, Iteration, Overview } from "@volley/driver/ui/page-data.js";
import { Details } from "../components/details.js";
import { OperatorGraph, PlanGraph } from "../components/plan-graph.js";
import { metricOf, ProgressCharts } from "../components/progress-charts.js";
import { Badge, computationLink, computationText, durationOf } from "../components/status.js";
import { type Column, numeric, Table } from "../components/table.js";
import { JobTable } from "./jobs.js";

const BATCHES_LISTED = 15;
/** The list of a page is followed by the charts of this many of its newest entries. */
const CHARTED_MAX = 3;

const formatMetric = (value: number) =>
  Number.isNaN(value) ? "–" : Math.abs(value) >= 1000 ? formatCount(value) : String(Number(value.toPrecision(4)));
const latest = (title: string, ...names: string[]): Column<Computation> =>
  numeric(
    title,
    ({ lastStep }) => names.map((name) => metricOf(lastStep, name)).find((value) => value !== undefined) ?? Number.NaN,
    formatMetric,
  );

const rate = (title: string, name: string): Column<Computation> =>
  numeric(
    title,
    ({ state, lastStep }) => (state === "idle" ? 0 : (metricOf(lastStep, name) ?? Number.NaN)),
    formatMetric,
  );

export function SqlPage({ app }: { app: Overview }) {
  const summary: Column<Computation> = {
    title: "Text",
    value: ({ summary }) => summary ?? "",
    render: ({ summary, hasFallback }) => (
      <>
        <code>{summary}</code> {hasFallback && <span class="badge state-unfinished">fallback</span>}
      </>
    ),
  };
  const rows = app.computations.filter(({ library }) => library === "sql");
  return <ListPage app={app} title="SQL" empty="No query has run." rows={rows} columns={[summary]} />;
}

export function StreamingPage({ app }: { app: Overview }) {
  const rows = app.computations.filter(({ library }) => library === "streaming");
  const columns = [
    numeric<Computation>("Batches", ({ stepCount }) => stepCount),
    rate("Input rows/s", "inputRowsPerSecond"),
    rate("Processed rows/s", "processedRowsPerSecond"),
  ];
  return <ListPage app={app} title="Streaming" empty="No streaming query has started." rows={rows} columns={columns} />;
}

export function AlgorithmsPage({ app }: { app: Overview }) {
  const all = app.computations.filter(({ library }) => !["sql", "streaming", "rdd"].includes(library));
  const rows = all.filter(({ parentId }) => !all.some(({ computationId }) => computationId === parentId));
  return (
    <ListPage
      app={app}
      title="Algorithms"
      empty="No fit or graph algorithm has run."
      rows={rows}
      columns={ALGORITHM_COLUMNS}
    />
  );
}

const ALGORITHM_COLUMNS = [
  { title: "Library", value: ({ library }: Computation) => library },
  numeric<Computation>("Iterations", ({ stepCount }) => stepCount),
  latest("Loss", "loss"),
  latest("Active vertices", "activeVertices"),
];

interface ListProps {
  readonly app: Overview;
  readonly title: string;
  readonly empty?: string;
  readonly rows: readonly Computation[];
  /** They follow the name and the state. */
  readonly columns: readonly Column<Computation>[];
}

function ListPage(props: ListProps) {
  const { app, title, rows } = props;
  const charted = rows.filter(({ stepCount }) => stepCount > 0).slice(-CHARTED_MAX);
  return (
    <>
      <h1>{title}</h1>
      <ComputationTable {...props} />
      {charted.reverse().map((computation) => (
        <section key={computation.computationId}>
          <h2>{computationLink(computation)}</h2>
          <LatestCharts app={app} computation={computation} />
        </section>
      ))}
    </>
  );
}

function ComputationTable({ app, title, empty = "None.", rows, columns }: ListProps) {
  return (
    <Table<Computation>
      label={title}
      keyOf={({ computationId }) => computationId}
      empty={empty}
      rows={rows.toReversed()}
      columns={[
        { title: "Name", value: computationText, render: computationLink },
        { title: "State", value: ({ state }) => state ?? "", render: ({ state }) => state && <Badge state={state} /> },
        ...columns,
        numeric("Started", ({ startMs }) => startMs, formatTime),
        numeric("Duration", (computation) => durationOf(computation, app.nowMs), formatDuration),
        numeric("Jobs", ({ jobCount }) => jobCount),
      ]}
    />
  );
}

function LatestCharts({ app, computation }: { app: Overview; computation: Computation }) {
  return (
    <Details<ComputationDetails> path={`computations/${computation.computationId}`} version={app}>
      {({ steps }) => <ProgressCharts computation={computation} steps={steps} nowMs={app.nowMs} />}
    </Details>
  );
}

export function ComputationPage({ app, computation }: { app: Overview; computation: Computation }) {
  const { computationId, state, error } = computation;
  const parts = app.computations.filter(({ parentId }) => parentId === computationId);
  const jobs = app.jobs.filter(({ computationIds }) => computationIds.includes(computationId));
  return (
    <>
      <h1>
        {computationLink(computation)} {state && <Badge state={state} />}{" "}
        <span class="muted">{formatDuration(durationOf(computation, app.nowMs))}</span>
      </h1>
      {error && <pre class="error">{error}</pre>}
      <Details<ComputationDetails> path={`computations/${computationId}`} version={app}>
        {(details) => <Course computation={computation} details={details} nowMs={app.nowMs} />}
      </Details>
      {parts.length > 0 && <h2>Parts</h2>}
      {parts.length > 0 && <ComputationTable app={app} title="Parts" rows={parts} columns={ALGORITHM_COLUMNS} />}
      <h2>
        Jobs{" "}
        {jobs.length < computation.jobCount && (
          <span class="muted">{`${jobs.length} of ${formatCount(computation.jobCount)} are retained`}</span>
        )}
      </h2>
      <JobTable app={app} jobs={jobs} />
    </>
  );
}

/** The text, the steps and the plan of a computation. */
function Course({
  computation,
  details,
  nowMs,
}: {
  computation: Computation;
  details: ComputationDetails;
  nowMs: number;
}) {
  const { library, state } = computation;
  const { text, plan, planStages, planOperators = [], steps } = details;
  return (
    <>
      {text && <pre class="query">{text}</pre>}
      <ProgressCharts computation={computation} steps={steps} nowMs={nowMs} />
      {library === "streaming" && <Batches steps={steps} />}
      {plan !== undefined && <h2>Plan</h2>}
      {planStages !== undefined && planStages.length > 0 && <PlanGraph stages={planStages} state={state} />}
      {planOperators.length > 0 && <h2>DuckDB's operators</h2>}
      {planOperators.length > 0 && <OperatorGraph operators={planOperators} />}
      {plan !== undefined && (
        <details open={planStages === undefined}>
          <summary>The plan as text</summary>
          <pre>{plan}</pre>
        </details>
      )}
    </>
  );
}

function Batches({ steps }: { steps: readonly Iteration[] }) {
  const column = (title: string, name: string, format = formatMetric) =>
    numeric<Iteration>(
      title,
      (step) => metricOf(step, name) ?? Number.NaN,
      (value) => (Number.isNaN(value) ? "–" : format(value)),
    );
  return (
    <>
      <h2>Latest batches</h2>
      <Table<Iteration>
        label="Batches"
        empty="No batch has finished."
        rows={steps.slice(-BATCHES_LISTED).reverse()}
        columns={[
          column("Batch", "batchId"),
          numeric("Time", ({ timeMs }) => timeMs, formatTime),
          column("Input rows", "numInputRows"),
          column("Late rows", "numRowsDroppedByWatermark"),
          column("State rows", "numStateRows"),
          column("Watermark", "watermark", (ms) => new Date(ms).toLocaleString("en-GB")),
          column("Duration", "durationMs", formatDuration),
        ]}
      />
    </>
  );
}
