import { LogDirectory, linesIn, ROTATIONS } from "@volley/testkit/rotations.js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { listDirectory } from "./file-listing.js";
import { SeenFiles } from "./seen-files.js";

let context: VolleyContext;
beforeAll(async () => {
  context = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
});
afterAll(() => context.stop());

const { signal } = new AbortController();
const warn = (code) => expect.unreachable(code);

/** Returns a function that polls, and returns the new lines. With `restarts`, each poll knows only what earlier ones have logged. */
function pollerOf(path, { restarts = false, onWarning = warn } = {}) {
  const settings = { path, maxFiles: Number.POSITIVE_INFINITY, readerOptions: {} };
  const entries = [];
  let seen: SeenFiles | undefined;
  return async () => {
    if (restarts || seen === undefined) {
      seen = new SeenFiles({ context, signal, warn: onWarning }, settings);
      for (const entry of entries) seen.add(entry);
    }
    for (let attempt = 1; ; attempt++) {
      const batch = await seen.nextBatch(await listDirectory(context, settings, false), true, attempt);
      if (batch === undefined) continue;
      if (batch.files.length === 0) return [];
      entries.push({ files: batch.identified, renamed: seen.renamed, earlier: "previous" });
      seen.add(entries.at(-1));
      return batch.identified.flatMap((file) => linesIn(file.path, file.continues?.firstByte));
    }
  };
}

describe.each(ROTATIONS)("a rotation by %s", (_, steps) => {
  const moments = [[], ...steps.map((_, at) => [at]), [...steps.keys()]].map((each) => [each]);

  it.each(moments)("gives each line once, with polls after the steps %j", async (polled) => {
    // If a poll has seen the finished copy beside its original, the next log is reported as a replacement.
    const seesCopy = polled.includes(0) && !steps[0].startsWith("mv");
    const onWarning = seesCopy ? (code) => expect(code).toBe("STREAM_FILE_CHANGED") : warn;
    for (const restarts of [false, true]) {
      using logs = new LogDirectory();
      const poll = pollerOf(logs.path, { restarts, onWarning });
      logs.append("app.log", "read\n");
      const lines = await poll();
      logs.append("app.log", "unread\n");
      for (const [at, step] of steps.entries()) {
        logs.run(step);
        if (polled.includes(at)) lines.push(...(await poll()));
      }
      logs.append("app.log", "new\n");
      lines.push(...(await poll()), ...(await poll()));
      expect(lines.sort(), `restarts: ${restarts}`).toEqual(["new", "read", "unread"]);
    }
  });
});

it.each([
  "cp orders.csv orders-2.csv",
  "cp orders.csv orders_2026.csv & rm orders.csv",
  "gzip orders.csv orders-2.csv.gz",
  "gzip orders.csv orders-2.csv.gz & rm orders.csv",
])("reads the delivery of the same rows by %s", async (step) => {
  using inbox = new LogDirectory();
  const poll = pollerOf(inbox.path);
  inbox.append("orders.csv", "tea\n");
  await poll();
  inbox.run(step);
  expect([await poll(), await poll()]).toEqual([["tea"], []]);
});

it("refuses the unread lines of an archive of any name outside the pattern", async () => {
  using logs = new LogDirectory();
  const poll = pollerOf(`${logs.path}/*.log`);
  logs.append("app.log", "read\n");
  await poll();
  logs.append("app.log", "unread\n");
  logs.run("gzip app.log app1.log.gz & empty app.log");
  await expect(poll()).rejects.toThrow("STREAM_FILE_GROWN");
});

it.each(["", "/*.log", "/current.log"])("reads a log once that has a link, with the pattern %j", async (pattern) => {
  using logs = new LogDirectory();
  const poll = pollerOf(logs.path + pattern);
  logs.append("app.1.log", "one\n");
  logs.run("ln app.1.log current.log");
  const lines = await poll();
  logs.append("app.1.log", "two\n");
  lines.push(...(await poll()));
  if (pattern !== "/current.log") logs.run("empty app.2.log & rm current.log & ln app.2.log current.log");
  logs.append("current.log", "three\n");
  expect([...lines, ...(await poll()), ...(await poll())]).toEqual(["one", "two", "three"]);
});
