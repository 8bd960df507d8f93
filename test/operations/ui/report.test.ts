/** Job names, reports, and the history commands, without a browser. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import type { Overview } from "../../../packages/driver/src/ui/page-data.js";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { runVolley, startVolley } from "../../kit/volley-command.ts";

const directory = mkdtempSync(join(tmpdir(), "volley-report-"));
afterAll(() => rmSync(directory, { recursive: true }));

function overviewIn(report: string): Overview {
  const [, json] = /id="responses">(.*?)<\/script>/.exec(readFileSync(report, "utf8")) ?? [];
  return JSON.parse(json as string).overview;
}

it("names each job of an action differently, and reports the same run from the log, into a new directory, as from memory", async () => {
  const [reportFile, eventLogDir, output] = ["run.html", "logs", "new/directory/log.html"].map((name) =>
    join(directory, name),
  );
  const vc = await VolleyContext.create({ master: "local[2]", reportFile, eventLogDir });
  const numbers = vc.range(0, 1_000, 1, 4);
  await numbers
    .sortBy((n) => -n)
    .zipWithIndex()
    .collect();
  await numbers.filter((n) => n > 990).take(1);
  vc.setJobGroup("nightly", "the nightly report");
  await numbers.count();
  await vc.stop();

  const overview = overviewIn(reportFile as string);
  const names = overview.jobs.map(({ name }) => name.replaceAll(/ at report\.test\.ts:\d+/g, ""));
  expect(names.slice(0, 5)).toEqual([
    "collect (preparing sortBy)",
    "collect (preparing zipWithIndex)",
    "collect",
    "take",
    "take (round 2)",
  ]);
  expect(names.at(-1)).toBe("the nightly report: count");
  expect(await runVolley(["report", eventLogDir as string, "-o", output as string])).toMatchObject({ status: 0 });
  expect(overviewIn(output as string)).toEqual(overview);

  const [log] = readdirSync(eventLogDir as string).map((name) => join(eventLogDir as string, name));
  writeFileSync(log as string, readFileSync(log as string, "utf8").replace("\n", "\nnot an event\n"));
  expect(await runVolley(["report", log as string, "-o", output as string])).toMatchObject({
    status: 0,
    stderr: expect.stringContaining("[COMMAND_INCOMPLETE]"),
  });
});

it("writes the report when a failed job ends the script", () => {
  const script = join(directory, "fails.mjs");
  const report = join(directory, "failed.html");
  writeFileSync(
    script,
    `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
const vc = await VolleyContext.create({ master: "local[2]" });
await vc.parallelize(["{", "1"], 2).mapAsync(async (text) => new Promise(() => setInterval(() => {}, 1000 * JSON.parse(text)))).collect();`,
  );
  expect(spawnSync(process.execPath, [script], { env: { ...process.env, VOLLEY_REPORT_FILE: report } }).status).toBe(1);
  const { jobs, stages, executors } = overviewIn(report);
  expect(jobs).toMatchObject([{ state: "failed", error: expect.stringContaining("record: ") }]);
  // The second task never ends by itself.
  expect([...stages, ...executors].map(({ attempts }) => attempts)).toMatchObject([
    { running: 0, killed: 1 },
    { running: 0, killed: 1 },
  ]);
});

it("rejects a report file or a log directory that cannot be used", async () => {
  await expect(VolleyContext.create({ reportFile: directory })).rejects.toMatchObject({ code: "INVALID_OPTION" });
  for (const command of ["history", "report"]) {
    const result = await runVolley([command, join(directory, "missing")]);
    expect(result).toMatchObject({ status: 1, stderr: expect.stringMatching(/INVALID_ARGUMENT.*missing/) });
  }
});

it("serves history only to the holder of the link, and only the logs in the directory", async () => {
  const logs = join(directory, "served");
  mkdirSync(logs);
  for (const path of [join(logs, "a.jsonl"), join(directory, "outside.jsonl")]) writeFileSync(path, "\0garbage");
  const history = startVolley(["history", logs, "--port", "0"]);
  onTestFinished(() => void history.child.kill("SIGKILL"));
  const [link] = await history.printed(/http:\S+/);
  const cookie = (await fetch(link)).headers.get("set-cookie")?.split(";")[0] as string;
  const get = (path: string, headers: Record<string, string>) => fetch(new URL(path, link), { headers });
  for (const path of ["/", "/logs", "/overview?log=a.jsonl", "/report?log=a.jsonl"]) {
    expect((await get(path, {})).status).toBe(401);
    expect((await get(path, { cookie, origin: "https://evil.example" })).status).toBe(403);
    expect((await get(path, { cookie })).status).toBe(200);
  }
  expect((await get("/overview?log=../outside.jsonl", { cookie })).status).toBe(404);
  const { notices } = (await (await get("/overview?log=a.jsonl", { cookie })).json()) as Overview;
  expect(notices[0]).toContain("cannot be read");

  const [, nextLink] = await history.printed(/another browser: (http:\S+)/);
  expect([(await fetch(link)).status, (await fetch(nextLink as string)).status]).toEqual([401, 200]);
});
