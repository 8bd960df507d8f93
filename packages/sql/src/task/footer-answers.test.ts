import { mkdtempSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { askFooters } from "./footer-answers.js";

function setUp() {
  const directory = mkdtempSync(join(tmpdir(), "footers-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "a.parquet");
  writeFileSync(path, "old");
  let asked = 0;
  return { path, ask: (sql: string) => askFooters(sql, [path], async () => ++asked) };
}

it("asks each question once, and again when the file is rewritten with the same size and time", async () => {
  const { path, ask } = setUp();
  expect([await ask("a"), await ask("b"), await ask("a")]).toEqual([1, 2, 1]);
  const { atime, mtime } = statSync(path);
  await setTimeout(20);
  writeFileSync(path, "new");
  utimesSync(path, atime, mtime);
  expect(await ask("a")).toBe(3);
});

it("forgets its answers beyond its bound", async () => {
  const { ask } = setUp();
  expect([await ask("a"), await ask("x".repeat(5 << 20)), await ask("a")]).toEqual([1, 2, 3]);
});
