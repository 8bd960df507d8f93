import { formatBytes, formatDuration } from "@volley/driver/observe/units.js";
import type { Executor, ExecutorDetails, ExecutorSample, Overview } from "@volley/driver/ui/page-data.js";
import { Details } from "../components/details.js";
import { LineChart } from "../components/line-chart.js";
import { numeric, Table } from "../components/table.js";

/** The other executors have their charts on their own pages. */
const CHARTED_MAX = 4;

export function ExecutorsPage({ app }: { app: Overview }) {
  return (
    <>
      <h1>Executors</h1>
      <ExecutorTable executors={app.executors} />
      {app.executors.slice(-CHARTED_MAX).map((executor) => (
        <section key={executor.index}>
          <h2>Executor {executor.executorId}</h2>
          <History app={app} executor={executor} />
        </section>
      ))}
    </>
  );
}

export function ExecutorPage({ app, executor }: { app: Overview; executor: Executor }) {
  return (
    <>
      <h1>Executor {executor.executorId}</h1>
      <ExecutorTable executors={[executor]} />
      <h2>CPU, memory and output</h2>
      <History app={app} executor={executor} />
    </>
  );
}

function History({ app, executor }: { app: Overview; executor: Executor }) {
  return (
    <Details<ExecutorDetails> path={`executors/${executor.index}`} version={app}>
      {(details) => <Usage {...details} />}
    </Details>
  );
}

function Usage({ samples, output }: ExecutorDetails) {
  const seriesOf = (name: string, key: keyof ExecutorSample) => ({
    name,
    points: samples.flatMap((sample) => (sample[key] === undefined ? [] : [[sample.timeMs, sample[key]] as const])),
  });
  const memory = [seriesOf("process", "rssBytes"), seriesOf("cached or reserved", "memoryUsedBytes")];
  return (
    <>
      <div class="charts">
        <LineChart title="CPU" series={[seriesOf("CPU", "cores")]} formatY={(cores) => `${Math.round(100 * cores)}%`} />
        <LineChart title="Memory" series={memory} formatY={formatBytes} base={1_024} />
      </div>
      {output === "" ? <p class="empty">Its tasks have printed nothing.</p> : <pre class="output">{output}</pre>}
    </>
  );
}

function ExecutorTable({ executors }: { executors: readonly Executor[] }) {
  return (
    <Table<Executor>
      label="Executors"
      keyOf={({ index }) => index}
      empty="No executor has registered."
      rows={executors}
      columns={[
        {
          title: "Executor",
          value: (executor) => executor.executorId,
          render: ({ index, executorId }) => <a href={`#/executors/${index}`}>{executorId}</a>,
        },
        { title: "Host", value: (executor) => executor.host },
        { title: "State", value: ({ state, reason }) => (reason === undefined ? state : `${state} (${reason})`) },
        numeric("Slots", (executor) => executor.slots),
        numeric("Running", (executor) => executor.attempts.running),
        numeric("Succeeded", (executor) => executor.attempts.succeeded),
        numeric("Failed", (executor) => executor.attempts.failed),
        numeric("Task time", (executor) => executor.taskMs, formatDuration),
        numeric("Cached or reserved", (executor) => executor.memoryUsedBytes, formatBytes),
        numeric("Memory limit", (executor) => executor.memoryBytes, formatBytes),
        numeric(
          "Process memory",
          (executor) => executor.rssBytes,
          (bytes) => (bytes > 0 ? formatBytes(bytes) : "–"),
        ),
      ]}
    />
  );
}
