/**
 * Measures the web UI on one large job: the time that it adds, and how long pages take to paint. `npm run bench ui profiler` measures the profiler.
 *
 * Usage: npm run bench ui -- [tasks] [rounds]
 */

import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { VolleyContext, type VolleyOptions } from "volley";
import { median } from "../kit/median.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const [tasks = 100_000, rounds = 3] = process.argv.slice(2).map(Number);

/**
 * Makes the requests of an open job page once a second, and returns a function that stops them. A browser's own CPU time
 * would distort the measurement.
 */
async function watch(link: string): Promise<() => Promise<unknown>> {
  const headers = { cookie: (await fetch(link)).headers.get("set-cookie")?.split(";")[0] ?? "" };
  const get = async (path: string) => (await fetch(new URL(path, link), { headers })).arrayBuffer();
  const refresh = () => Promise.all([get("/overview"), get("/jobs/1")]);
  let latest = refresh();
  await latest;
  const timer = setInterval(() => {
    latest = refresh();
  }, 1_000);
  return () => {
    clearInterval(timer);
    return latest;
  };
}

async function timeJob(count: number, options: VolleyOptions, afterJob?: (vc: VolleyContext) => Promise<void>) {
  const vc = await VolleyContext.create({ master: "local[2]", progress: false, logLevel: "silent", ...options });
  await vc.range(0, 100, 1, 100).count();
  const link = vc.uiWebUrl;
  const stopWatching = link === undefined ? undefined : await watch(link);
  const [cpuBefore, start] = [usageOfTree(process.pid).cpuSeconds, performance.now()];
  await vc.range(0, count, 1, count).count();
  const seconds = {
    elapsed: (performance.now() - start) / 1_000,
    CPU: usageOfTree(process.pid).cpuSeconds - cpuBefore,
  };
  await stopWatching?.();
  await afterJob?.(vc);
  await vc.stop();
  return seconds;
}

async function measurePaint(vc: VolleyContext): Promise<void> {
  const browser = await chromium.launch({ executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium" });
  const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
  const page = await browser.newPage();
  const link = vc.uiWebUrl as string;
  await page.goto(link);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Download report").click()]);
  const report = join(directory, "report.html");
  await download.saveAs(report);
  for (const [name, url] of Object.entries({ live: new URL("/", link), report: pathToFileURL(report) })) {
    await page.goto("about:blank");
    const start = performance.now();
    await page.goto(`${url}#/jobs/1`);
    await page.locator(".bar").first().waitFor();
    const ms = Math.round(performance.now() - start);
    console.log(`${name}: the job page painted ${await page.locator(".bar").count()} bars in ${ms} ms (target: 2000)`);
  }
  console.log(`report: ${Math.round(statSync(report).size / 1_024)} KiB`);
  await browser.close();
  rmSync(directory, { recursive: true });
}

// Otherwise the first measured job would also pay for compiling the driver's code.
await timeJob(Math.min(tasks, 5_000), { uiPort: 0 });
const runs = [];
for (let round = 1; round <= rounds; round++) {
  const off = await timeJob(tasks, {});
  runs.push({ off, on: await timeJob(tasks, { uiPort: 0 }, round === rounds ? measurePaint : undefined) });
}
const format = (seconds: number[]) => seconds.map((value) => value.toFixed(2)).join(", ");
for (const measure of ["elapsed", "CPU"] as const) {
  const [off, on] = [runs.map((run) => run.off[measure]), runs.map((run) => run.on[measure])];
  console.log(`${tasks} tasks, ${measure} seconds without the UI: ${format(off)}; with an open page: ${format(on)}`);
  console.log(`ratio of the medians: ${(median(on) / median(off)).toFixed(3)} (target: below 1.05)`);
}
