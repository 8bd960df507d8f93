import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { EventLogFile } from "./event-log-file.js";
import type { VolleyEvent } from "./events.js";
import { ProgressLine } from "./progress-line.js";
import { readEventLog } from "./read-event-log.js";

async function writeRotated(filesMax: number) {
  const directory = mkdtempSync(join(tmpdir(), "rotation-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = new EventLogFile(directory, "app", (error) => expect.unreachable(String(error)), {
    fileBytesMax: 1_000,
    filesMax,
  });
  const events: VolleyEvent[] = [];
  for (let seq = 0; seq < 200; seq++)
    events.push({ kind: "log", level: "info", message: "é".repeat(20), seq, timeMs: 0 });
  for (const event of events) file.add(event);
  await file.close();
  const sizes = readdirSync(directory).map((name) => statSync(join(directory, name)).size);
  return { events, sizes, read: await readEventLog(file.path) };
}

it("rotates the event log by size, and reads all parts in order", async () => {
  const { events, sizes, read } = await writeRotated(100);
  expect(sizes.length).toBeGreaterThan(11);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(1_000);
  expect(read).toEqual({ events, skipped: 0 });
});

it("keeps the first and the newest parts of the event log", async () => {
  const { events, sizes, read } = await writeRotated(3);
  expect(sizes).toHaveLength(3);
  expect(read.events[0]).toEqual(events[0]);
  expect(read.events.slice(-9)).toEqual(events.slice(-9));
});

it("shows the rate and the time left in the progress line", () => {
  const written: string[] = [];
  const line = new ProgressLine({ write: (text) => written.push(text), columns: 80 }, () => 5_000);
  const base = { seq: 0, timeMs: 0, stageId: 3 };
  line.add({ ...base, kind: "stageSubmitted", run: 1, name: "collect", tasks: 40, jobIds: [0] });
  for (let taskId = 0; taskId < 10; taskId++) {
    const task = { ...base, taskId, jobId: 0, partition: taskId, attempt: 0, speculative: false, executorId: "0" };
    line.add({ ...task, kind: "taskStart" });
    line.add({ ...task, kind: "taskEnd", outcome: "succeeded", runMs: 1, metrics: {} });
  }
  line.draw();
  line.close();
  expect(written[0]).toMatch(/\[Stage 3: collect =+> +\(10 \+ 0\) \/ 40, 2\.0\/s, 15 s left\]$/);
});
