/** What a new user sees in Chromium when jobs hang, fail or end. The tests share one application and one page. */

import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { fileSource, foreachBatch, memorySink, memorySource, readStream } from "volley/streaming";
import { launchChromium, openPage } from "../../kit/browser.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { rowsOf, visit } from "../../kit/ui-pages.ts";
import { startVolley } from "../../kit/volley-command.ts";

const LONG_URL = `https://example.com/${"0123456789abcdef".repeat(14)}/end`;
const WIDE = { width: 1_200, height: 760 };
const NARROW = { width: 390, height: 760 };

const directory = mkdtempSync(join(tmpdir(), "volley-truths-"));
const logs = join(directory, "logs");
const gate = join(directory, "gate");
let browser: Browser;
let page: Page;
let problems: string[];
let vc: VolleyContext;
let session: SqlSession;
let stuck: Promise<unknown>;

const mainText = () => page.locator("main").textContent();
const rowWith = async (label: string, text: string) =>
  (await rowsOf(page, label)).find((row) => Object.values(row).join().includes(text));
const errorWith = (text: string) => page.locator("section", { hasText: text }).locator(".error");

/** Runs an action in a job group of its own. */
async function described<T>(description: string, action: () => Promise<T>): Promise<T> {
  await undefined;
  vc.setJobGroup("group", description);
  return action();
}

/** Partition 0 stops at its row 50, and partition 1 has a row every 300 ms, until the file `gate` exists. */
function runStuckJob(): Promise<unknown> {
  const orders = Array.from({ length: 200 }, (_, id) => ({ id, city: `city ${id}` }));
  return vc.parallelize(orders, 2).foreach(({ id }) => {
    const cell = new Int32Array(new SharedArrayBuffer(4));
    while (id === 50 && !existsSync(gate)) Atomics.wait(cell, 0, 0, 50);
    if (id >= 100 && !existsSync(gate)) Atomics.wait(cell, 0, 0, 300);
  });
}

// A stream is idle, and a row is slow, after ten seconds. Both begin here, and are checked after the other tests.
beforeAll(async () => {
  [browser, vc] = await Promise.all([
    launchChromium(),
    VolleyContext.create({
      ...{ master: "local[3]", appName: LONG_URL, logLevel: "silent", maxTaskAttempts: 1 },
      ...{ profile: true, uiPort: 0, eventLogDir: logs, optimize: { disable: ["workStealing"] } },
    }),
  ]);
  const source = memorySource<number>();
  const unique = readStream(vc, source).dropDuplicates((n) => n);
  const query = await unique.writeStream({ sink: memorySink(), queryName: "clicks" });
  for (const rows of [[1, 2], [3], [4], [5, 6]]) {
    source.addData(rows);
    await query.processAllAvailable();
  }
  ({ page, problems } = await openPage(browser, String(vc.uiWebUrl)));
  stuck = described("stuck", runStuckJob);
  session = await SqlSession.create(vc);
}, INSTALL_TIMEOUT_MS);

afterAll(async () => {
  writeFileSync(gate, "");
  await Promise.all([browser?.close(), vc?.stop()]);
  rmSync(directory, { recursive: true });
});

describe("a running application", () => {
  it("shows the progress of a job before any of its tasks has ended", async () => {
    const share = () =>
      page
        .locator("tr", { hasText: "stuck" })
        .locator("progress")
        .evaluate((bar) => bar.position);
    await expect.poll(share).toBeGreaterThan(0.2);
    await expect.poll(share).toBeGreaterThan(await share());
    expect((await rowWith("Jobs", "stuck"))?.["Tasks"]).toMatch(/^0\/2 \d\d%/);
  });

  it("lists each failure once, also of a stream, a query or an action that has run no job", async () => {
    await expect(vc.textFile(join(directory, "missing.txt")).count()).rejects.toThrow();
    await expect(vc.csvFile(join(directory, "missing.csv")).saveAsTextFile(join(directory, "out"))).rejects.toThrow();
    await expect(vc.range(1).saveAsTextFile(logs)).rejects.toThrow("exists");
    await expect(session.sql("select no_such_column").collect()).rejects.toThrow();
    const failing = vc.range(0, 1, 1, 1).map(() => JSON.parse("bad save"));
    await expect(failing.saveAsTextFile(join(directory, "saved"))).rejects.toThrow();
    const source = memorySource<number>();
    source.addData([1]);
    const refusing = { addBatch: () => Promise.reject(new Error("the sink is closed")) };
    const streams = [
      await readStream(vc, source).writeStream({ sink: refusing, queryName: "refused" }),
      await readStream(vc, source)
        .map(() => JSON.parse("bad batch"))
        .writeStream({ sink: memorySink(), queryName: "parsed" }),
    ];
    await Promise.all(streams.map((stream) => expect(stream.awaitTermination()).rejects.toThrow()));

    await page.getByRole("link", { name: /actions have failed without running a job/ }).click();
    const causes = [
      "missing.txt",
      "missing.csv",
      "exists",
      "Referenced column",
      "bad save",
      "sink is closed",
      "bad batch",
    ];
    await expect.poll(() => Promise.all(causes.map((cause) => errorWith(cause).count()))).toEqual(causes.map(() => 1));
    expect(await page.locator(".error").count()).toBe(causes.length);
    await page.getByText(/Part of parsed .*, which has failed/).waitFor();
  });

  it("says where the row of a failure is in its file", async () => {
    const path = join(directory, "prices.csv");
    writeFileSync(path, "id,price\n1,5\n2,x\n");
    await expect(
      vc
        .csvFile(path)
        .map(({ price }) => BigInt(price!))
        .collect(),
    ).rejects.toThrow();
    expect(await errorWith("prices.csv").textContent()).toMatch(/input file: .*prices\.csv, line 3\n/);
  });

  it("lists a stream that cannot start, and none that was stopped", async () => {
    const source = memorySource<number>();
    source.addData([1]);
    const waiting = foreachBatch<number>((rdd) =>
      rdd.foreachAsync((_, { signal }) => setTimeout(600_000, undefined, { signal })),
    );
    const query = await readStream(vc, source).writeStream({ sink: waiting, queryName: "halted" });
    await visit(page, "stages", "Stages");
    await expect.poll(() => rowWith("Stages", "foreachAsync")).toMatchObject({ State: "running" });
    await query.stop();
    const absent = readStream(vc, fileSource(join(directory, "no-inbox")));
    await expect(absent.writeStream({ sink: memorySink() })).rejects.toThrow("no-inbox");
    await visit(page, "failures", "Failures");
    await expect.poll(() => errorWith("no-inbox").count()).toBe(1);
    expect(await mainText()).not.toContain("was stopped");
  });

  it("keeps the focus on a job's link when another job appears above it", async () => {
    await described("the focused job", () => vc.range(1).count());
    await visit(page, "jobs", "Jobs");
    await page.getByRole("link", { name: /the focused job/ }).focus();
    await described("a later job", () => vc.range(1).count());
    await page.getByRole("link", { name: /a later job/ }).waitFor();
    expect(await page.evaluate("document.activeElement.textContent")).toContain("the focused job");
  });

  it("goes back to the position on a page that loads its details", async () => {
    await visit(page, "computations/0", "clicks");
    await page.getByText("Latest batches").waitFor();
    const link = page.locator("td a").last();
    await link.scrollIntoViewIfNeeded();
    const position = await page.evaluate("scrollY");
    await link.click();
    await page.getByText("Task timeline").waitFor();
    await page.goBack();
    await page.getByText("Latest batches").waitFor();
    await expect.poll(() => page.evaluate("scrollY")).toBe(position);
  });

  it("puts the description of the job group before the name of a query", async () => {
    await described("the nightly report", () => session.range(3).collect());
    for (const tab of ["Jobs", "SQL"]) {
      await visit(page, tab.toLowerCase(), tab);
      await expect.poll(() => page.getByRole("link", { name: "the nightly report: collect" }).count()).toBe(1);
    }
  });

  it("shows the size of a freed RDD, and no rows for each batch of a stream", async () => {
    const cached = vc.range(0, 10_000, 1, 2).cache().setName("numbers");
    await cached.count();
    await visit(page, "storage", "Storage");
    await expect.poll(() => rowWith("Storage", "numbers")).toMatchObject({ State: "cached", Partitions: "2" });
    const before = await rowWith("Storage", "numbers");
    expect(before?.["Memory"]).toMatch(/KiB/);
    await cached.unpersist();
    await expect.poll(() => rowWith("Storage", "numbers")).toEqual({ ...before, State: "freed" });
    const rows = await rowsOf(page, "Storage");
    expect(rows.map((row) => row["State"])).toContain("freed, like 3 before it");
    const kinds = rows.map((row) => `${row["Created by"]} ${row["Name"]} ${row["State"]?.split(",")[0]}`);
    expect(kinds.filter((kind, at) => kinds.indexOf(kind) < at && !kind.endsWith("cached"))).toEqual([]);
  });

  it("opens a stage at its top, and goes back to the filter, the order and the position", async () => {
    for (let job = 0; job < 25; job++) await vc.range(0, 1, 1, 1).sum();
    await visit(page, "stages", "Stages");
    await page.getByRole("searchbox").fill("sum at");
    await page.getByRole("button", { name: "Stage", exact: true }).click({ clickCount: 2 });
    // The page may still show the last stage as running, and its row would change.
    await expect
      .poll(async () => (await rowsOf(page, "Stages")).map((row) => row.State))
      .toEqual(Array(25).fill("succeeded"));
    const rows = await rowsOf(page, "Stages");
    const link = page.locator("td a").last();
    await link.scrollIntoViewIfNeeded();
    const position = await page.evaluate("scrollY");
    expect(position).toBeGreaterThan(200);
    await link.click();
    await page.getByText("Slowest tasks").waitFor();
    expect(await page.evaluate("scrollY")).toBe(0);
    await page.goBack();
    expect(await page.getByRole("searchbox").inputValue()).toBe("sum at");
    expect([await rowsOf(page, "Stages"), await page.evaluate("scrollY")]).toEqual([rows, position]);
  });

  it("serves more tabs than a browser has connections", async () => {
    const tabs: Page[] = [];
    for (let count = 0; count < 6; count++) {
      const [tab] = await Promise.all([page.waitForEvent("popup"), page.evaluate(`void open("./#/configuration")`)]);
      await tab.locator("table").waitFor({ timeout: 30_000 });
      tabs.push(tab);
    }
    expect(await tabs[5]!.locator("h1").textContent()).toBe("Configuration");
    await Promise.all(tabs.map((tab) => tab.close()));
  });

  it("marks a job with one stuck row while its other task moves, and shows that whole row", async () => {
    await visit(page, "jobs", "Jobs");
    await page
      .locator("tr", { hasText: "stuck" })
      .getByRole("link", { name: /s on one row$/ })
      .click();
    await page.getByRole("link", { name: /^Job \d+: stuck/ }).waitFor();
    await page.getByRole("button", { name: "Cancel job" }).waitFor();
    await page.getByRole("button", { name: "Show stack" }).first().click();
    await expect.poll(mainText).toContain('record: { id: 50, city: "city 50" }');
    writeFileSync(gate, "");
    await stuck;
  });

  it("shows a stream without input as idle", async () => {
    await visit(page, "streaming", "Streaming");
    await expect
      .poll(() => rowWith("Streaming", "clicks"))
      .toMatchObject({ State: "idle", "Input rows/s": "0", "Processed rows/s": "0" });
    const chart = page.locator(".chart", { hasText: "Rows per second" });
    await expect.poll(() => chart.locator(".swatch").allTextContents()).toEqual(["input: 0", "processed: 0"]);
  });

  it.each([WIDE, NARROW])("keeps long URLs, labels and graphs readable in a window of $width pixels", async (size) => {
    const failing = vc
      .range(0, 2, 1, 2)
      .repartition(1)
      .repartition(2)
      .foreach(() => {
        for (const end = Date.now() + 50; Date.now() < end;);
        throw new Error(`cannot fetch ${LONG_URL}`);
      });
    await expect(failing).rejects.toThrow();
    await described(LONG_URL, () => vc.range(0, 2, 1, 2).repartition(1).repartition(2).count());
    const check = async (name: string, waitFor: string) => {
      await page.locator(waitFor).first().waitFor();
      await expect.poll(() => page.evaluate(LAYOUT_FAULTS), { message: name, timeout: 10_000 }).toEqual([]);
      const screenshots = process.env["UI_SCREENSHOTS"];
      if (screenshots) await page.screenshot({ path: join(screenshots, `${size.width}-${name}.png`), fullPage: true });
    };
    // The window changes while the flame graph is open.
    await visit(page, "profile", "Profile");
    await page.locator(".d3-flame-graph").waitFor();
    await page.setViewportSize(size);
    onTestFinished(() => page.setViewportSize(WIDE));
    const widthOf = async (selector: string) =>
      Math.round((await page.locator(selector).first().boundingBox())?.width ?? 0);
    await expect.poll(() => widthOf(".d3-flame-graph rect")).toBeGreaterThan(size.width - 60);
    await check("profile", ".d3-flame-graph");
    await visit(page, "failures", "Failures");
    await check("failures", ".error:has-text('cannot fetch')");
    await visit(page, "streaming", "Streaming");
    await check("streaming", ".chart");
    await visit(page, "storage", "Storage");
    await check("storage", "table");
    await visit(page, "jobs", "Jobs");
    await check("jobs", "td:has-text('example.com')");
    const { x, width } = (await page.locator("td .state-succeeded").first().boundingBox())!;
    expect(x + width).toBeLessThanOrEqual(size.width);
    await page.getByRole("link", { name: LONG_URL }).first().click();
    await check("job", ".timeline");
    await page.locator("td a").first().click();
    await check("stage", "table[aria-label=Distribution]");
    expect(problems).toEqual([]);
  });
});

/** Lists what is cut off or too small. Only a table or a graph may scroll sideways, and only in a narrow window. */
const LAYOUT_FAULTS = `(() => {
  const all = (selector) => [...document.querySelectorAll(selector)];
  const boxes = all("html, pre, h1, .name, .profile, .timeline" + (innerWidth > 1000 ? ", .card" : ""));
  const sizeOf = (text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a;
  return [
    ...boxes.filter((box) => box.scrollWidth > box.clientWidth + 1).map((box) => "cut off: " + box.outerHTML.slice(0, 80)),
    ...all("svg text").filter((text) => sizeOf(text) < 10).map((text) => "too small: " + text.textContent),
  ];
})()`;

describe("an application that has ended", () => {
  it("leaves a notice, and pages that claim nothing that they do not know", async () => {
    await (await readStream(vc, memorySource()).writeStream({ sink: memorySink(), queryName: "brief" })).stop();
    const running = vc.range(0, 1, 1, 1).foreachAsync((_, { signal }) => setTimeout(600_000, undefined, { signal }));
    const cancelled = expect(running).rejects.toMatchObject({ code: "CANCELLED" });
    await visit(page, "jobs", "Jobs");
    await expect.poll(() => rowWith("Jobs", "foreachAsync")).toMatchObject({ State: "running" });
    // The page must not see the job being cancelled, just as it does not when a process exits.
    await page.route("**/overview", (route) => route.abort());
    await Promise.all([vc.stop(), cancelled]);
    await page.getByRole("status").getByText("The application has ended").waitFor();
    expect(await rowWith("Jobs", "foreachAsync")).toMatchObject({ State: "unknown" });
    for (const [path, heading] of [
      ["stages/0", "Stage 0"],
      ["jobs/0", "Job 0"],
      ["profile", "Profile"],
      ["executors", "Executors"],
      ["computations/0", "clicks"],
    ] as const) {
      await visit(page, path, heading);
      await expect.poll(mainText).toContain("The details cannot be loaded. The application has ended");
      expect(await mainText()).not.toMatch(/No task|No batch|printed nothing|Loading/);
    }
  });

  it("has stopped streams in the history, which names a log that is missing", async () => {
    const history = startVolley(["history", logs, "--port", "0"]);
    onTestFinished(() => void history.child.kill("SIGKILL"));
    await page.goto((await history.printed(/http:\S+/))[0]);
    await page.locator("td a").click();
    await page.getByRole("link", { name: "Streaming", exact: true }).click();
    await expect.poll(() => rowWith("Streaming", "clicks")).toMatchObject({ State: "stopped" });
    expect(await rowWith("Streaming", "brief")).toMatchObject({ State: "succeeded" });

    const [log] = readdirSync(logs);
    rmSync(join(logs, log!));
    await page.reload();
    await expect.poll(mainText).toContain(`The directory has no event log named "${log}"`);
    await page.getByRole("link", { name: "All runs" }).click();
    await page.getByText("This directory has no event logs").waitFor();
  });
});
