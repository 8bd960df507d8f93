import { appendFileSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readEventLog } from "./read-event-log.js";

const LINE_BYTES = 600 << 20;

it("skips a very long line without reading it into memory", async () => {
  const directory = mkdtempSync(join(tmpdir(), "volley-event-log-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "long.jsonl");
  writeFileSync(path, "");
  // Creates a sparse file, so the zeros use no disk space.
  truncateSync(path, LINE_BYTES);
  appendFileSync(path, "\n");
  const before = process.memoryUsage.rss();
  expect(await readEventLog(path)).toMatchObject({ events: [], skipped: 1 });
  expect(process.memoryUsage.rss() - before).toBeLessThan(LINE_BYTES / 2);
});
