/** Builds the documentation site, which fails on a dead link, and uses it in Chromium. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { promisify } from "node:util";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { launchChromium, openPage } from "../../kit/browser.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";

const TYPES: Record<string, string> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};

const root = mkdtempSync(join(tmpdir(), "volley-site-"));
const server = createServer((request, response) => {
  const path = new URL(request.url!, "http://site").pathname.replace(/\/$/, "/index.html");
  readFile(join(root, path)).then(
    (body) => response.setHeader("content-type", TYPES[extname(path)] ?? "application/octet-stream").end(body),
    () => response.writeHead(path === "/favicon.ico" ? 204 : 404).end(),
  );
});
let browser: Browser;
/** GitHub Pages serves a project's site below a path. */
let home: string;

beforeAll(async () => {
  const env = { ...process.env, SITE_BASE: "/volley/" };
  await promisify(execFile)("npm", ["run", "docs", "site", "--", join(root, "volley")], { cwd: ROOT, env });
  await once(server.listen(0, "127.0.0.1"), "listening");
  home = `http://127.0.0.1:${(server.address() as AddressInfo).port}/volley/`;
  browser = await launchChromium();
}, INSTALL_TIMEOUT_MS);

afterAll(async () => {
  await browser?.close();
  server.close();
  rmSync(root, { recursive: true });
});

it.each(["light", "dark"] as const)("renders in %s mode without requests to other hosts", async (colorScheme) => {
  const { page, problems, requests } = await openPage(browser, home);
  await page.emulateMedia({ colorScheme });
  for (const path of ["index", "recipes/daily-table", "reference/methods", "guide/web-ui", "api/volley/classes/RDD"]) {
    await page.goto(`${home}${path}.html`, { waitUntil: "networkidle" });
    expect(await page.evaluate("document.documentElement.classList.contains('dark')")).toBe(colorScheme === "dark");
    const screenshots = process.env["UI_SCREENSHOTS"];
    if (screenshots)
      await page.screenshot({ path: join(screenshots, `${colorScheme}-site-${path.split("/").at(-1)}.png`) });
  }
  expect([problems, requests.filter((url) => !url.startsWith(new URL(home).origin))]).toEqual([[], []]);
  await page.close();
});

it("finds a method by searching, and links to the API reference", async () => {
  const { page, problems } = await openPage(browser, home);
  await page.getByRole("button", { name: "Search" }).click();
  await page.locator("#localsearch-input").fill("aggregateByKey");
  await page.locator("a.result", { hasText: "rdd.aggregateByKey" }).click();
  await page.waitForURL(`${home}reference/methods.html#rdd-aggregatebykey`);
  await page.locator("#rdd-aggregatebykey").click();
  await page.waitForURL(`${home}api/volley/classes/RDD.html#aggregatebykey`);
  await page.locator(".vp-doc #aggregatebykey").waitFor();
  await page.goBack();
  await page.getByRole("link", { name: "API reference" }).first().click();
  await page.getByRole("link", { name: "volley/sql" }).first().waitFor();
  expect(problems).toEqual([]);
});

it.each([
  ["openai", "(guide/calls|recipes/calling-an-api)"],
  ["breakpoint", "guide/debugging"],
  ["debug", "guide/debugging"],
  ["pnpm", "guide/troubleshooting"],
  ["proxy", "guide/storage"],
  ["out of memory", "guide/troubleshooting"],
])("a search for %s finds %s first", async (words, path) => {
  const { page } = await openPage(browser, home);
  await page.getByRole("button", { name: "Search" }).click();
  await page.locator("#localsearch-input").fill(words);
  expect(await page.locator("a.result").first().getAttribute("href")).toMatch(new RegExp(`^/volley/${path}\\.html`));
  await page.close();
});

it.each([375, 1_300])("the home page has a program, commands and pictures, and fits %i pixels", async (width) => {
  const { page } = await openPage(browser, home);
  await page.setViewportSize({ width, height: 800 });
  expect(await page.locator(".vp-doc").textContent()).toMatch(/VolleyContext.*volley init.*Choose DuckDB/s);
  expect(await page.evaluate("[...document.images].map((image) => image.naturalWidth > 0)")).toEqual(
    Array(4).fill(true),
  );
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width);
  const screenshots = process.env["UI_SCREENSHOTS"];
  if (screenshots) await page.screenshot({ path: join(screenshots, `site-home-${width}.png`), fullPage: true });
  await page.close();
});
