import { formatBytes } from "@volley/driver/observe/units.js";
import type { LogSummary } from "@volley/driver/ui/page-data.js";
import { numeric, Table } from "../components/table.js";
import { useData } from "../data-source.js";

/** The start page of a history server. */
export function LogsPage() {
  const { data: logs, error } = useData<LogSummary[]>("logs", 0);
  if (logs === undefined) return <main>{error ?? "Loading…"}</main>;
  return (
    <main>
      <h1>Volley history</h1>
      <Table<LogSummary>
        label="Runs"
        empty="This directory has no event logs. Run an application with the eventLogDir option, then reload the page."
        rows={logs}
        columns={[
          {
            title: "Application",
            value: ({ appName }) => appName ?? "",
            render: ({ appName, file }) => <a href={`./?log=${encodeURIComponent(file)}`}>{appName ?? file}</a>,
          },
          numeric(
            "Started",
            ({ startMs }) => startMs,
            (ms) => new Date(ms).toLocaleString("en-GB"),
          ),
          { title: "Event log", value: ({ file }) => file },
          numeric("Size", ({ bytes }) => bytes, formatBytes),
        ]}
      />
    </main>
  );
}
