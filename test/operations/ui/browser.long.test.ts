/** The live UI, the HTML report and the history server in Chromium, on the events of real jobs. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type RDD, VolleyContext } from "volley";
import { postEvent } from "volley/extend";
import { Graph } from "volley/graph";
import { logisticRegression } from "volley/ml";
import { SqlSession } from "volley/sql";
import { memorySink, memorySource, readStream } from "volley/streaming";
import { launchChromium, openPage, type WatchedPage } from "../../kit/browser.ts";
import { rowsOf, visit } from "../../kit/ui-pages.ts";
import { startVolley } from "../../kit/volley-command.ts";

const HOSTILE = `</script><img src=x onerror=alert(1)><!--<script>`;
const TABS =
  "Jobs Stages Failures Profile Storage Closures SQL Streaming Algorithms Executors Configuration Messages".split(" ");
const WAIT = { timeout: 60_000 };

const directory = mkdtempSync(join(tmpdir(), "volley-ui-"));
const logs = join(directory, "logs");
const reportFile = join(directory, "report.html");
let browser: Browser;
let vc: VolleyContext;
/** The partitions of an unreachable RDD are freed by any garbage collection, and the storage page must show them. */
let pairs: RDD<[number, number]>;

/** Job 0 writes a shuffle, job 1 reuses it, job 2 hits the cache, and job 3 fails. */
async function runJobs(): Promise<void> {
  const weights = new Float64Array(4_096).fill(1);
  pairs = vc
    .range(0, 1_000, 1, 4)
    .map((n): [number, number] => [n % 10, weights[n]!])
    .cache()
    .setName(HOSTILE);
  const sums = pairs.reduceByKey((a, b) => a + b, 2);
  await sums.collect();
  await sums.count();
  await pairs.count();
  const failing = vc.parallelize([HOSTILE], 1).map((row) => {
    throw new Error(`bad ${row}`);
  });
  await expect(failing.repartition(2).count()).rejects.toThrow("bad");
  postEvent(vc, { kind: "log", level: "info", message: HOSTILE });
}

async function runLibraries(): Promise<void> {
  const session = await SqlSession.create(vc, { distribute: "always", shufflePartitions: 2 });
  const orders = vc.range(0, 1_000, 1, 2).map((id) => ({ city: `city ${id % 7}`, total: id }));
  session.createDataFrame(orders).createOrReplaceTempView("orders");
  await session.sql("select city, sum(total * 2) as revenue from orders where total > 9 group by city").collect();
  await session.sql("select city, row_number() over () as position from orders").collect();
  await expect(session.sql(`select "${HOSTILE}" from orders`).collect()).rejects.toThrow();

  const source = memorySource<number>();
  const timed = readStream(vc, source).withWatermark((time) => time, 1_000);
  const query = await timed.writeStream({ sink: memorySink(), queryName: HOSTILE });
  for (const rows of [[1, 2, 3], [4], [5, 6]]) {
    source.addData(rows.map((n) => Date.now() + n));
    await query.processAllAvailable();
  }
  await query.stop();

  const points = vc
    .range(0, 100, 1, 2)
    .map((n) => ({ features: [n / 100, (n % 7) / 7], label: Number(n + (n % 9) > 54) }));
  await logisticRegression({ maxIter: 5, regParam: 0.01 }).fit(points);
  await Graph.fromEdges(
    vc.range(0, 4, 1, 2).map((n) => ({ srcId: n, dstId: n + 1, attr: 0 })),
    0,
  ).connectedComponents();
  await vc.range(0, 1, 1, 1).foreach(() => {
    console.log(HOSTILE);
    countPrimes(400_000);
  });
}

function countPrimes(end: number): number {
  let count = 0;
  for (let n = 2; n < end; n++) {
    let divisor = 2;
    while (divisor * divisor <= n && n % divisor !== 0) divisor++;
    if (divisor * divisor > n) count++;
  }
  return count;
}

beforeAll(async () => {
  [browser, vc] = await Promise.all([
    launchChromium(),
    VolleyContext.create({
      ...{ master: "local[2]", appName: HOSTILE, logLevel: "silent", executorEnv: { TOKEN: "hunter2" } },
      ...{ profile: true, heartbeatIntervalMs: 200, uiPort: 0, eventLogDir: logs, reportFile },
    }),
  ]);
  await runJobs();
  await runLibraries();
}, 300_000);

afterAll(async () => {
  await Promise.all([browser?.close(), vc?.stop()]);
  rmSync(directory, { recursive: true });
});

/** Follows the link of a query or an algorithm on a list page. */
async function openEntry(page: Page, tab: string, row: string | RegExp): Promise<void> {
  await visit(page, tab.toLowerCase(), tab);
  await page.locator("tr", { hasText: row }).first().getByRole("link").click();
  await page.locator("h2", { hasText: "Jobs" }).waitFor();
}

const chartsOf = (page: Page) => page.locator(".chart strong").allTextContents();

async function expectLibraries(page: Page): Promise<void> {
  await visit(page, "jobs", "Jobs");
  const actions = (await rowsOf(page, "Jobs")).map((row) => row["Action"]!);
  for (const library of ["streaming", "ml", "graph"])
    expect(actions.filter((text) => text.endsWith(` ${library}`))).toHaveLength(1);

  await visit(page, "sql", "SQL");
  expect(await rowsOf(page, "SQL")).toMatchObject([
    { Text: `select "${HOSTILE}" from orders`, State: "failed" },
    { Text: expect.stringMatching(/row_number.* fallback$/), State: "succeeded" },
    { Name: expect.stringMatching(/^collect at browser\.long\.test\.ts:\d+$/), State: "succeeded" },
  ]);
  await openEntry(page, "SQL", "revenue");
  await page.locator(".node").first().waitFor();
  const plan = (await page.locator(".node title").allTextContents()).join("\n");
  expect(plan).toMatch(/total > 9[\s\S]*AS revenue by city[\s\S]*hash of city/);
  expect(plan).not.toMatch(/\b_\d/);
  // Each of the two tasks has all seven cities.
  expect(await page.locator(".edge").allTextContents()).toEqual([expect.stringMatching(/^14 rows, [\d.]+ \w*B$/)]);

  await openEntry(page, "Streaming", "img src");
  await expect
    .poll(() => chartsOf(page), WAIT)
    .toEqual(expect.arrayContaining(["Rows per second", "Batch duration", "Watermark delay", "State size"]));
  expect((await rowsOf(page, "Batches")).map((row) => row["Input rows"]).filter((rows) => rows !== "0")).toEqual([
    "2",
    "1",
    "3",
  ]);
  await page.getByRole("link", { name: /batch 1: count$/ }).click();
  expect(await page.locator(".node title").textContent()).toMatch(/ at browser\.long\.test\.ts:\d+\n/);

  await visit(page, "algorithms", "Algorithms");
  expect(await rowsOf(page, "Algorithms")).toMatchObject([
    { Name: expect.stringMatching(/^connectedComponents at /), State: "succeeded" },
    { Name: expect.stringMatching(/^logisticRegression.fit at /), Iterations: "5" },
  ]);
  await expect.poll(() => chartsOf(page), WAIT).toEqual(["Active vertices", "Loss"]);

  await visit(page, "executors", "Executors");
  await expect.poll(() => chartsOf(page), WAIT).toEqual(["CPU", "Memory"]);
  expect(await page.locator(".output").textContent()).toBe(`${HOSTILE}\n`);
}

async function expectProfile(page: Page): Promise<void> {
  const line =
    readFileSync(import.meta.filename, "utf8")
      .split("\n")
      .findIndex((text) => text.startsWith("function countPrimes")) + 1;
  const frame = `countPrimes browser.long.test.ts:${line}`;
  await visit(page, "stages", "Stages");
  await page.getByRole("link", { name: /^foreach at/ }).click();
  await page.locator(".d3-flame-graph-label", { hasText: frame }).waitFor();
  expect((await rowsOf(page, "Hottest functions"))[0]).toMatchObject({ Function: frame, "Part of": "Your code" });

  await visit(page, "profile", "Profile");
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Save as" }).click(),
  ]);
  expect(readFileSync(await download.path(), "utf8")).toContain('"functionName":"countPrimes"');
}

/** Checks everything that the live UI, the report and the history server must show alike. */
async function expectRun({ page, problems }: WatchedPage): Promise<void> {
  const main = () => page.locator("main").textContent();
  await visit(page, "jobs", "Jobs");
  expect(await page.locator(".name").textContent()).toBe(HOSTILE);
  expect((await rowsOf(page, "Jobs")).reverse().slice(0, 4)).toMatchObject([
    { State: "succeeded", Stages: "2/2", Tasks: "6/6" },
    { State: "succeeded", Stages: "1/1, 1 skipped", Tasks: "2/2" },
    { State: "succeeded", Stages: "1/1", Tasks: "4/4" },
    { State: "failed", Stages: "0/2, 1 failed", Tasks: "0/3" },
  ]);

  await visit(page, "jobs/0", "Job 0");
  const [map, reduce] = await rowsOf(page, "Stages");
  // Each of the four map tasks writes one row for each of the ten keys.
  expect(reduce).toMatchObject({ "Rows read": "40", "Shuffle read": map?.["Shuffle write"] });
  expect(await page.locator(".edge").allTextContents()).toEqual([map?.["Shuffle write"]]);
  expect(await page.locator(".node title").first().textContent()).toMatch(/^range at browser.*:\d+\nmap at .*:\d+\n/);
  await expect.poll(() => page.locator(".bar").count(), WAIT).toBe(6);

  await visit(page, "jobs/1", "Job 1");
  expect(await page.locator(".node .state").allTextContents()).toEqual(["skipped", "succeeded"]);
  await expect.poll(() => page.locator(".bar").count(), WAIT).toBe(2);
  await visit(page, "jobs/3", "Job 3");
  expect(await page.locator(".node .state").allTextContents()).toEqual(["failed", "not run"]);

  await visit(page, "failures", "Failures");
  expect(await main()).toMatch(/record: .*<img src=x[\s\S]*\d+ \| +throw new Error/);
  await visit(page, "storage", "Storage");
  expect((await rowsOf(page, "Storage"))[0]).toMatchObject({
    ...{ Name: HOSTILE, Level: "MEMORY_ONLY", Partitions: "4" },
    ...{ Hits: "4", Misses: "4", "Hit rate": "50%", Evictions: "0" },
  });
  await visit(page, "closures", "Closures");
  expect(await rowsOf(page, "Variables of map")).toEqual([
    { Variable: "weights", Type: "Float64Array", Size: expect.stringMatching(/^32\.\d KiB$/) },
  ]);
  await expectLibraries(page);
  await expectProfile(page);
  await visit(page, "configuration", "Configuration");
  expect(await rowsOf(page, "Options")).toContainEqual({ Option: "executorEnv", Value: "(hidden)", Source: "call" });
  await visit(page, "messages", "Messages");
  expect(await main()).toContain(HOSTILE);
  expect(await page.locator("img").count()).toBe(0);
  expect(problems).toEqual([]);
}

describe("the live UI", { timeout: 300_000 }, () => {
  let live: WatchedPage;
  beforeAll(async () => {
    live = await openPage(browser, vc.uiWebUrl as string);
  }, 300_000);
  afterAll(() => live.page.close());

  it("explains the jobs, and shows hostile names as text", () => expectRun(live));

  it.each(["light", "dark"] as const)("renders every page in %s mode", async (colorScheme) => {
    const { page, problems } = live;
    await page.emulateMedia({ colorScheme });
    const pages = [...TABS.map((tab) => [tab.toLowerCase(), tab]), ["jobs/1", "Job 1"], ["stages/0", "Stage 0"]];
    const check = async (name: string) => {
      expect([name, await page.evaluate("document.documentElement.scrollWidth")]).toEqual([name, 1_200]);
      const screenshots = process.env["UI_SCREENSHOTS"];
      if (!screenshots) return;
      // The details of a page arrive after its heading.
      await page.evaluate("fetch('/overview').then(() => new Promise(requestAnimationFrame))");
      await page.screenshot({ path: join(screenshots, `${colorScheme}-${name}.png`), fullPage: true });
    };
    for (const [path, heading] of pages as [string, string][]) {
      await visit(page, path, heading);
      await check(heading);
    }
    for (const [tab, row] of [
      ["SQL", "revenue"],
      ["SQL", "fallback"],
      ["SQL", "failed"],
      ["Streaming", "img"],
      ["Algorithms", "fit"],
    ] as const) {
      await openEntry(page, tab, row);
      await check(`${tab} ${row}`);
    }
    const red = await page.evaluate("getComputedStyle(document.body).backgroundColor.match(/\\d+/)[0]");
    expect(Number(red) < 128 ? "dark" : "light").toBe(colorScheme);
    expect(problems).toEqual([]);
  });

  it("updates itself, shows running tasks, and cancels a job", async () => {
    const { page } = live;
    await visit(page, "jobs", "Jobs");
    const blocked = vc.range(0, 2, 1, 2).foreachAsync(() => new Promise<void>(() => setInterval(() => {}, 1_000)));
    const outcome = blocked.catch((error: unknown) => error);
    await page.getByRole("link", { name: "foreachAsync" }).click();
    await expect.poll(() => page.locator(".bar.state-running").count(), WAIT).toBe(2);
    await page.getByRole("button", { name: "Cancel job" }).click();
    expect(await outcome).toMatchObject({ code: "CANCELLED" });
    await expect.poll(() => page.locator(".badge").allTextContents(), WAIT).toEqual(["cancelled", "cancelled"]);
  });
});

it("shows only the tasks that run, the rows that are known, and the tabs that a plain job has", WAIT, async () => {
  await using plain = await VolleyContext.create({
    master: "local[2]",
    uiPort: 0,
    heartbeatIntervalMs: 200,
    logLevel: "silent",
  });
  const cancel = new AbortController();
  const job = plain
    .range(0, 800, 1, 8)
    .mapAsync(async (id, { signal }) => (id % 100 < 50 ? id : setTimeout(600_000, id, { signal })))
    .count({ signal: cancel.signal })
    .catch((error: unknown) => error);
  const { page } = await openPage(browser, String(plain.uiWebUrl));
  await visit(page, "jobs/0", "Job 0");
  await expect
    .poll(async () => (await rowsOf(page, "Stages"))[0]?.["Tasks"], WAIT)
    .toMatch(/, 2 runningRows: 12%, 100 done/);
  expect(await page.locator("main").textContent()).toContain("8 tasks · 100 rows");
  expect(await page.locator("header .title").textContent()).not.toMatch(/volley\s*volley/i);
  expect(await page.locator("nav a").allTextContents()).toEqual(
    TABS.filter((tab) => !/SQL|Streaming|Algorithms/.test(tab)),
  );
  await visit(page, "stages/0", "Stage 0");
  await page.getByText("Show stack").first().click();
  await page.getByText("waiting for a promise after 50 of its rows").waitFor();
  expect((await rowsOf(page, "Running tasks")).map((row) => row["Rows done"])).toEqual(["50", "50"]);
  cancel.abort();
  expect(await job).toMatchObject({ code: "CANCELLED" });
});

describe("a finished run", { timeout: 300_000 }, () => {
  beforeAll(() => vc.stop());

  it("has a report that works without any other file or request", async () => {
    const report = await openPage(browser, pathToFileURL(reportFile).href);
    await expectRun(report);
    expect(await report.page.locator(".notice").count()).toBe(0);
    expect(report.requests).toEqual([pathToFileURL(reportFile).href]);
    expect(readFileSync(reportFile, "utf8")).not.toContain("hunter2");
  });

  it("is served by volley history, even if its log is truncated and from another version", async () => {
    const log = readFileSync(join(logs, readdirSync(logs)[0]!), "utf8");
    const advice = { kind: "advice", seq: 0, timeMs: 0, rule: "skew", message: HOSTILE, site: "a.ts:1", stageId: 0 };
    // Advice about code has no stage, and belongs to the jobs that contain its operator.
    const [site] = /range at [^"]+/.exec(log) ?? [];
    const codeAdvice = [site, "b.ts:1", "c.ts:1"].map((site) => ({ ...advice, site, stageId: undefined }));
    const adviceLines = [advice, ...codeAdvice].map((event) => `${JSON.stringify(event)}\n`).join("");
    const cut = log.slice(0, log.indexOf('{"kind":"jobEnd"') + 10).replace('"version":1', '"version":99');
    writeFileSync(join(logs, "damaged #1.jsonl"), adviceLines + cut);
    const history = startVolley(["history", logs, "--port", "0"]);
    onTestFinished(() => void history.child.kill("SIGKILL"));
    const watched = await openPage(browser, (await history.printed(/http:\S+/))[0]);
    const { page } = watched;

    await page
      .locator("tr", { hasText: /app-.*jsonl/ })
      .getByRole("link")
      .click();
    await page.locator("nav").waitFor();
    await expectRun(watched);

    await page.getByRole("link", { name: "All runs" }).click();
    await page.locator("tr", { hasText: "damaged" }).getByRole("link").click();
    await page.locator("nav").waitFor();
    expect(await page.locator(".notice").allTextContents()).toEqual([
      expect.stringContaining("format version 99"),
      expect.stringContaining("1 line was skipped"),
      expect.stringContaining("ends before the application does"),
    ]);
    expect(await rowsOf(page, "Jobs")).toMatchObject([{ State: "unfinished", Tasks: "6/6" }]);
    expect(await page.locator(".advice").first().textContent()).toContain(HOSTILE);
    expect([await page.locator(".advice").count(), await page.locator(".advice:visible").count()]).toEqual([4, 3]);
    await visit(page, "jobs/0", "Job 0");
    expect(await page.locator(".advice code").allTextContents()).toEqual(["a.ts:1", site]);

    // Logs from before computations existed have plans and progress without a start, and no CPU times.
    const events = log
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    const earlier = events
      .filter(({ kind }) => !/^computation|^stageProfile|^taskOutput/.test(kind))
      .map(
        ({ computationId: _id, cpuMs: _cpu, stages: _stages, ...event }, seq) =>
          `${JSON.stringify({ ...event, seq })}\n`,
      );
    writeFileSync(join(logs, "earlier.jsonl"), earlier.join(""));
    await page.getByRole("link", { name: "All runs" }).click();
    await page.locator("tr", { hasText: "earlier" }).getByRole("link").click();
    await page.locator("nav").waitFor();
    expect(await page.locator(".notice").count()).toBe(0);
    await openEntry(page, "SQL", "collect at");
    await page.locator("details pre", { hasText: "Result" }).waitFor();
    await visit(page, "streaming", "Streaming");
    await expect.poll(() => chartsOf(page), WAIT).toContain("Batch duration");
    expect(watched.problems).toEqual([]);
    await page.close();
    history.child.kill("SIGINT");
    expect(await history.ended).toMatchObject({ status: 0, stderr: "" });
  });
});

it("fits six stages, in a row or side by side, into a window of 1,300 pixels", async () => {
  const file = join(directory, "wide.html");
  const context = await VolleyContext.create({ master: "local[1]", reportFile: file });
  const shuffled = (times: number): RDD<number> =>
    times === 0 ? context.range(4) : shuffled(times - 1).repartition(1);
  await shuffled(5).count();
  await context.union(Array.from({ length: 6 }, () => shuffled(1))).count();
  await context.stop();
  const { page } = await openPage(browser, pathToFileURL(file).href);
  await page.setViewportSize({ width: 1_300, height: 900 });
  for (const job of [0, 1]) {
    await visit(page, `jobs/${job}`, `Job ${job}`);
    expect(await page.locator(".graph .node").count()).toBe(6 + job);
    expect(await page.locator(".card:has(.graph)").evaluate((card) => card.scrollWidth - card.clientWidth)).toBe(0);
  }
  await page.close();
});
