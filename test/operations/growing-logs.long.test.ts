/** A user's nightly script over a growing directory of logs, in plain Node. Each rerun parses only what has changed. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { fileSystem } from "volley/extend";
import { ROOT } from "../../scripts/workspace.mjs";
import { temporaryDirectory } from "../kit/marker-files.ts";
import { MASTERS } from "../kit/masters.ts";
import { startMemoryS3 } from "../kit/memory-s3.ts";
import { CallLog } from "./durable-kit.ts";

const SCRIPT = `
import { appendFileSync } from "node:fs";
import { parse } from "csv-parse/sync";
import { VolleyContext } from "volley";

const { ROOT, MASTER, SCRATCH, KILL_AFTER } = process.env;
const vc = await VolleyContext.create({ master: MASTER });
const calls = process.cwd() + "/calls";
const skipped = vc.longAccumulator("skipped");
let finished = 0;
vc.addListener({ onTaskEnd: () => ++finished === Number(KILL_AFTER) && process.kill(process.pid, "SIGKILL") });

const hits = await vc
  .textFile(ROOT + "/logs")
  .flatMap((line) => {
    const [[day, user, minute]] = parse(line);
    appendFileSync(calls, day + "\\n");
    if (user !== undefined) return [[user, 1440 * Number(day) + Number(minute)]];
    skipped.add(1);
    return [];
  })
  .durable(ROOT + "/" + SCRATCH);
const GAP = 30;
await hits
  .groupByKey(2)
  .map(([user, times]) => user + " " + times.toSorted((a, b) => a - b).filter((at, i, all) => !(at - all[i - 1] <= GAP)).length)
  .saveAsTextFile(ROOT + "/report", { mode: "overwrite" });
const report = (await vc.textFile(ROOT + "/report").collect()).sort();
console.log(JSON.stringify({ report, skipped: Number(skipped.value), hits: await hits.collect() }));
await vc.stop();
`;

const linesOf = (day: string, count = 12) =>
  Array.from({ length: count }, (_, at) =>
    at === 5 ? `${day}\n` : `${day},u${at % 3},${(at * at * Number(day)) % 200}\n`,
  ).join("");

it.each(
  MASTERS.flatMap((master) => [
    ["disk", master],
    ["S3", master],
  ]),
)("parses only the changed logs on %s, with %s", { timeout: 600_000 }, async (storage, master) => {
  const cwd = temporaryDirectory();
  symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"));
  const s3 = await startMemoryS3();
  onTestFinished(() => s3.stop());
  const root = storage === "S3" ? s3.root : cwd;
  await using vc = await VolleyContext.create({ master: "local[1]", ...s3.options() });
  const logs = fileSystem(vc).directory(`${root}/logs`);
  const calls = new CallLog(join(cwd, "calls"));
  const dayToText = new Map<string, string>();
  const write = (day: string, name: string, lines = linesOf(day)) => {
    dayToText.set(day, lines);
    return logs.write(name, name.endsWith(".gz") ? gzipSync(lines) : Buffer.from(lines));
  };
  let [script, gap, minutesPerDay] = [SCRIPT, 30, 1440];

  async function run(variables: object = {}) {
    writeFileSync(join(cwd, "job.mjs"), script);
    const env = { ...process.env, ...s3.env, ROOT: root, MASTER: master, SCRATCH: "scratch", ...variables };
    const child = spawn(process.execPath, ["job.mjs"], { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    // The executors have the same pipes, so these end only when no task can run any more.
    const [stdout, stderr, [, signal]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, "exit"),
    ]);
    return { stdout, stderr, signal, parsed: calls.take() };
  }

  /** Compares a run with plain arrays, and returns the days that it has parsed. */
  async function checkedRun(variables?: object) {
    const { stdout, stderr, parsed } = await run(variables);
    const lines = [...dayToText].sort().flatMap(([, all]) => all.trim().split("\n"));
    const records = lines.map((line) => line.split(",")).filter((fields) => fields.length > 1);
    const hits = records.map(([day, user, minute]) => [user, minutesPerDay * Number(day) + Number(minute)] as const);
    const report = Array.from(
      Map.groupBy(hits, ([user]) => user),
      ([user, own]) => {
        const times = own.map(([, at]) => at).sort((a, b) => a - b);
        return `${user} ${1 + times.slice(1).filter((at, i) => at - times[i]! > gap).length}`;
      },
    );
    expect(stdout, stderr).toBe(`${JSON.stringify({ report: report.sort(), skipped: dayToText.size, hits })}\n`);
    return { parsed, stderr };
  }

  const days = Array.from({ length: 61 }, (_, at) => String(100 + at)).filter((day) => day !== "130");
  for (const day of days) await write(day, `${day}.log.gz`);
  await write("170", "today.log");
  expect((await checkedRun()).parsed).toEqual([...days, "170"]);

  await write("161", "161.log.gz");
  expect(await checkedRun()).toEqual({
    parsed: ["161"],
    stderr: expect.stringMatching(/reuses 61 of 62 partitions .* the input \S+161\.log\.gz is new.*RESULTS_REUSED/),
  });

  await write("170", "today.log", linesOf("170", 14));
  expect(await checkedRun()).toEqual({ parsed: ["170"], stderr: expect.stringContaining("today.log has changed") });

  dayToText.delete("100");
  await logs.remove("100.log.gz");
  expect((await checkedRun()).parsed).toEqual([]);

  await write("130", "130.log.gz");
  expect((await checkedRun()).parsed).toEqual(["130"]);

  [script, gap] = [script.replace("GAP = 30", "GAP = 10"), 10];
  expect((await checkedRun()).parsed).toEqual([]);

  const all = [...dayToText.keys()].sort();
  [script, minutesPerDay] = [script.replace("1440 *", "150 *"), 150];
  expect(await checkedRun()).toEqual({ parsed: all, stderr: expect.stringContaining("RESULTS_NOT_REUSED") });

  const late = Array.from({ length: 40 }, (_, at) => String(200 + at));
  dayToText.delete("170");
  await logs.remove("today.log");
  for (const day of late) await write(day, `${day}.log.gz`);
  expect(await run({ KILL_AFTER: "30" })).toMatchObject({ signal: "SIGKILL", stdout: "" });
  await write("240", "240.log.gz");
  const { parsed } = await checkedRun();
  expect([...late, "240"]).toEqual(expect.arrayContaining(parsed));
  expect(parsed.length).toBeLessThan(late.length);

  expect((await checkedRun({ SCRATCH: "fresh" })).parsed).toEqual([...dayToText.keys()].sort());
});
