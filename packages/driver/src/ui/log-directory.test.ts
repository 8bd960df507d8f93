import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { EventLogFile } from "../observe/event-log-file.js";
import { EVENT_LOG_VERSION } from "../observe/event-log-version.js";
import type { EventBody, VolleyEvent } from "../observe/events.js";
import { LogDirectory } from "./log-directory.js";

const JOBS = 20;

/** Each job starts two tasks before either of them ends. */
function* eventsOfJob(id: number): Generator<EventBody> {
  yield { kind: "jobStart", jobId: id, description: "count", stageIds: [id], tags: [] };
  yield { kind: "stageSubmitted", stageId: id, run: 1, name: "count", tasks: 2, jobIds: [id] };
  const tasks = [0, 1].map((partition) => {
    const taskId = 2 * id + partition;
    return { taskId, jobId: id, stageId: id, partition, attempt: 0, speculative: false, executorId: "0" };
  });
  for (const task of tasks) yield { kind: "taskStart", ...task };
  // This is larger than a file, so every part ends while tasks are running.
  yield { kind: "log", level: "info", message: "x".repeat(2_000) };
  for (const task of tasks) yield { kind: "taskEnd", ...task, outcome: "succeeded", runMs: 1, metrics: {} };
  yield { kind: "stageCompleted", stageId: id, run: 1, outcome: "succeeded" };
  yield { kind: "jobEnd", jobId: id, outcome: "succeeded" };
}

async function writeRotated(filesMax: number) {
  const directory = mkdtempSync(join(tmpdir(), "volley-history-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const rotation = { fileBytesMax: 2_000, filesMax };
  const file = new EventLogFile(directory, "app", (error) => expect.unreachable(String(error)), rotation);
  const application = { applicationId: "app", appName: "rotated", master: "local", nodeVersion: "20" };
  const bodies: EventBody[] = [
    { kind: "applicationStart", version: EVENT_LOG_VERSION, ...application },
    { kind: "executorAdded", executorId: "0", host: "", slots: 2, memoryBytes: 1 },
    ...Array.from({ length: JOBS }, (_, id) => [...eventsOfJob(id)]).flat(),
  ];
  for (const [seq, body] of bodies.entries()) file.add({ ...body, seq, timeMs: seq } as VolleyEvent);
  await file.close();
  const end = () => {
    const event = { kind: "applicationEnd", seq: bodies.length, timeMs: bodies.length };
    appendFileSync(`${file.path}.${2 * JOBS}`, `${JSON.stringify(event)}\n`);
  };
  return { directory, logs: new LogDirectory(directory), end };
}

it("shows the parts of a rotated log as one run, and notices when the last part grows", async () => {
  const { directory, logs, end } = await writeRotated(100);
  const bytes = readdirSync(directory).reduce((sum, name) => sum + statSync(join(directory, name)).size, 0);
  expect(await logs.list()).toMatchObject([{ file: "app.jsonl", appName: "rotated", bytes }]);
  const before = (await logs.view("app.jsonl"))?.overview();
  expect(before?.jobs.map(({ state }) => state)).toEqual(Array(JOBS).fill("succeeded"));
  expect(before?.notices).toEqual([expect.stringContaining("ends before the application")]);
  end();
  expect((await logs.view("app.jsonl"))?.overview().notices).toEqual([]);
});

it("reports deleted parts, and frees the lanes of the tasks that ended in them", async () => {
  const { logs, end } = await writeRotated(4);
  end();
  const view = await logs.view("app.jsonl");
  expect(view?.overview()).toMatchObject({
    notices: [expect.stringMatching(/^\d+ events are missing/)],
    jobs: [
      { jobId: 0, state: "unfinished" },
      { jobId: JOBS - 1, state: "succeeded" },
    ],
    executors: [{ attempts: { running: 0 } }],
  });
  expect(view?.jobTasks(JOBS - 1)?.bars.map(({ slot }) => slot)).toEqual([0, 1]);
});
