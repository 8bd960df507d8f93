import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, it, onTestFinished } from "vitest";
import { removeDirectorySync } from "./remove-directory.js";

const REMOVE_FILES = `const { parentPort, workerData } = require("node:worker_threads");
  parentPort.postMessage("started");
  for (const path of workerData) require("node:fs").rmSync(path, { force: true });`;

it.each([1, 2, 3])("removes a directory while another thread removes some of its files, round %i", async () => {
  const directory = mkdtempSync(join(tmpdir(), "volley-remove-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  mkdirSync(join(directory, "blocks"));
  const files = Array.from({ length: 2000 }, (_, index) => join(directory, "blocks", String(index)));
  for (const path of files) writeFileSync(path, "");
  const worker = new Worker(REMOVE_FILES, { eval: true, workerData: files.slice(500) });
  const exited = once(worker, "exit");
  await once(worker, "message");
  removeDirectorySync(directory);
  await exited;
  expect(existsSync(directory)).toBe(false);
});
