/** The entry point: navigation and routing. Each page has an address in the URL's fragment, such as `#/jobs/3`. */

import { formatDuration, formatTime } from "@volley/driver/observe/units.js";
import type { Overview } from "@volley/driver/ui/page-data.js";
import { type ComponentChildren, render } from "preact";
import { useEffect, useErrorBoundary, useMemo, useState } from "preact/hooks";
import { MODE, urlOf, useChanges, useData } from "./data-source.js";
import { lastKnown } from "./last-known.js";
import { useRoute } from "./navigation.js";
import { ClosuresPage } from "./pages/closures.js";
import { AlgorithmsPage, ComputationPage, SqlPage, StreamingPage } from "./pages/computations.js";
import { ExecutorPage, ExecutorsPage } from "./pages/executors.js";
import { FailuresPage } from "./pages/failures.js";
import { JobPage, JobsPage } from "./pages/jobs.js";
import { LogsPage } from "./pages/logs.js";
import { ProfilePage } from "./pages/profile.js";
import { ConfigurationPage, MessagesPage, StoragePage } from "./pages/resources.js";
import { StagePage, StagesPage } from "./pages/stages.js";
import "./style.css";

const TABS: Readonly<Record<string, (props: { app: Overview }) => ComponentChildren>> = {
  Jobs: JobsPage,
  Stages: StagesPage,
  Failures: FailuresPage,
  Profile: ProfilePage,
  Storage: StoragePage,
  Closures: ClosuresPage,
  SQL: SqlPage,
  Streaming: StreamingPage,
  Algorithms: AlgorithmsPage,
  Executors: ExecutorsPage,
  Configuration: ConfigurationPage,
  Messages: MessagesPage,
};

/** The tab of a library appears once the application has used it. */
function isShown(title: string, { computations }: Overview): boolean {
  const tabOf = (library: string) => ({ sql: "SQL", streaming: "Streaming", rdd: "Jobs" })[library] ?? "Algorithms";
  return (
    !["SQL", "Streaming", "Algorithms"].includes(title) || computations.some(({ library }) => tabOf(library) === title)
  );
}

function Page({ app, section, id }: { app: Overview; section: string; id: number | undefined }) {
  // A damaged event log can have values that a chart or a graph cannot draw.
  const [error] = useErrorBoundary();
  if (error !== undefined) return <p class="notice">{`This page cannot be shown. ${String(error)}`}</p>;
  const job = section === "jobs" ? app.jobs.find(({ jobId }) => jobId === id) : undefined;
  if (job !== undefined) return <JobPage app={app} job={job} />;
  const stage = section === "stages" ? app.stages.find(({ stageId }) => stageId === id) : undefined;
  if (stage !== undefined) return <StagePage app={app} stage={stage} />;
  const computation = section === "computations" && app.computations.find((one) => one.computationId === id);
  if (computation) return <ComputationPage app={app} computation={computation} />;
  const executor = section === "executors" && app.executors.find(({ index }) => index === id);
  if (executor) return <ExecutorPage app={app} executor={executor} />;
  const [, Tab] = Object.entries(TABS).find(([title]) => title.toLowerCase() === section) ?? [];
  if (Tab !== undefined && id === undefined) return <Tab app={app} />;
  return <p class="empty">Page not found. Only the latest jobs, stages and queries are retained.</p>;
}

function Application() {
  const { section, id } = useRoute();
  const { version, isConnected } = useChanges();
  const [ticks, setTicks] = useState(0);
  const { data, error } = useData<Overview>("overview", `${version} ${ticks}`);
  const app = useMemo(() => (data === undefined || isConnected ? data : lastKnown(data)), [data, isConnected]);
  // Running tasks grow, and a stream becomes idle, even when no event arrives.
  useEffect(() => {
    const all = [...(app?.jobs ?? []), ...(app?.computations ?? [])];
    if (!all.some(({ state }) => state === "running" || state === "idle")) return undefined;
    const timer = setTimeout(() => setTicks((count) => count + 1), 2_000);
    return () => clearTimeout(timer);
  }, [app]);
  if (app === undefined) return error === undefined ? <main>Loading…</main> : <NotLoaded error={error} />;
  return (
    <>
      <Header app={app} section={section} isConnected={isConnected} />
      <main>
        {!isConnected && (
          <p class="notice disconnected" role="status">
            The application has ended or cannot be reached. The pages show its state at {formatTime(app.nowMs)}. Set
            reportFile to keep a report of each run.
          </p>
        )}
        {app.notices.map((notice) => (
          <p key={notice} class="notice" role="status">
            {notice}
          </p>
        ))}
        <Page key={`${section}/${id}`} app={app} section={section} id={id} />
      </main>
    </>
  );
}

function NotLoaded({ error }: { error: string }) {
  return (
    <main>
      <h1>Cannot load the application</h1>
      <p class="notice">{error}</p>
      {MODE === "history" && <a href="./">All runs</a>}
    </main>
  );
}

function Header({ app, section, isConnected }: { app: Overview; section: string; isConnected: boolean }) {
  const start = app.application;
  // The default name would only repeat that of the engine.
  const name = start?.appName === "volley" ? undefined : (start?.appName ?? "Unknown application");
  document.title = name === undefined ? "Volley" : `${name} · Volley`;
  return (
    <header>
      <div class="title">
        <strong>Volley</strong>
        {name && <span class="name">{name}</span>}
        {start && <span class="muted">{`${start.master} · ${formatDuration(app.nowMs - start.timeMs)}`}</span>}
        <span class="links">
          {MODE === "history" && <a href="./">All runs</a>}
          {MODE !== "report" && isConnected && <a href={urlOf("report")}>Download report</a>}
        </span>
      </div>
      <nav>
        {Object.keys(TABS)
          .filter((title) => isShown(title, app))
          .map((title) => (
            <a key={title} href={`#/${title.toLowerCase()}`} aria-current={title.toLowerCase() === section && "page"}>
              {title}
            </a>
          ))}
      </nav>
    </header>
  );
}

const listsLogs = MODE === "history" && !new URLSearchParams(location.search).has("log");
render(listsLogs ? <LogsPage /> : <Application />, document.getElementById("root") as HTMLElement);
