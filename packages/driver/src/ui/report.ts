/** Renders the web UI and an application's data as one HTML file that needs no server and no network. */

import { createHash } from "node:crypto";
import { htmlDocument, readAsset } from "./assets.js";
import type { ApplicationView } from "./model/application-view.js";

/** Timelines are coarser if there are many of them, to keep the file small. */
const BARS_TOTAL = 4_000;
/** The number of executors whose charts and output are included. */
const EXECUTORS_MAX = 200;

export function renderReport(view: ApplicationView): string {
  const overview = view.overview();
  const bars = Math.ceil(BARS_TOTAL / Math.max(8, overview.jobs.length + overview.stages.length));
  // The keys are the paths that the pages would request from a server.
  const responses: Record<string, unknown> = { overview, profile: view.profile() };
  for (const { jobId } of overview.jobs) responses[`jobs/${jobId}`] = view.jobTasks(jobId, bars);
  for (const { stageId } of overview.stages) responses[`stages/${stageId}`] = view.stageTasks(stageId, bars);
  for (const { computationId: id } of overview.computations) responses[`computations/${id}`] = view.computation(id);
  for (const { index } of overview.executors.slice(-EXECUTORS_MAX))
    responses[`executors/${index}`] = view.executor(index);
  // Without "<", no text from the application can end the script element.
  const data = JSON.stringify(responses).replaceAll("<", "\\u003c");
  const script = readAsset("ui.js");
  const style = readAsset("ui.css");
  const policy = `default-src 'none'; script-src '${hashOf(script)}'; style-src '${hashOf(style)}'; base-uri 'none'; form-action 'none'`;
  return htmlDocument(
    "report",
    `<meta http-equiv="Content-Security-Policy" content="${policy}"><style>${style}</style>`,
    `<script type="application/json" id="responses">${data}</script><script>${script}</script>`,
  );
}

function hashOf(text: string): string {
  return `sha256-${createHash("sha256").update(text).digest("base64")}`;
}
