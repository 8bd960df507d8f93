import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SaveMode } from "@volley/engine/rdd/rdd-context.js";
import { committedName } from "@volley/engine/runtime/files/output-name.js";
import { afterAll, afterEach, expect, it, vi } from "vitest";
import type { CloudStore } from "../cloud/cloud-store.js";
import type { FileStore } from "../local/file-store.js";
import { localFileStore } from "../local/local-file-store.js";
import { isOwnerAlive, LEASE_MS, RENEW_INTERVAL_MS } from "./lease.js";
import { openOutput } from "./open-output.js";
import type { Output } from "./output.js";
import { OutputJob } from "./output-job.js";
import { ReplaceJob } from "./replace-job.js";
import type { WaitTools } from "./wait.js";

const OTHER_HOST = "7-ab-00000000-0123456789ab";
const root = mkdtempSync(join(tmpdir(), "volley-lease-"));
afterAll(() => rmSync(root, { recursive: true }));
afterEach(() => void vi.useRealTimers());

const newTarget = () => join(mkdtempSync(join(root, "case-")), "table");
const open = (target: string, mode: SaveMode, tools: Partial<WaitTools> = {}) =>
  openOutput(target, mode, { cloud: {} as CloudStore, checkCancelled() {}, ...tools });
const onOtherHost = (target: string, store = localFileStore) =>
  ({ target, store, owner: OTHER_HOST, isAlive: isOwnerAlive, checkCancelled() {} }) as const;

/** Writes one file, and returns the function that commits it. */
async function prepare(output: Output, row: string): Promise<() => Promise<unknown>> {
  await output.begin();
  writeFileSync(join(output.directory, "attempt"), row);
  const name = committedName(output.directory, "part-00000");
  return () => output.commit([{ file: "attempt", name, bytes: row.length, crc32: 0, rows: 1 }]);
}

const save = async (output: Output, row: string) => (await prepare(output, row))();

function rowsOf(target: string): string[] {
  const names = readdirSync(target).filter((name) => name.startsWith("part-"));
  return names.map((name) => readFileSync(join(target, name), "utf8")).sort();
}

/** Makes everything in and beside the target look as if it was last changed this long ago. */
function age(target: string, ms = 2 * LEASE_MS): void {
  const time = new Date(Date.now() - ms);
  for (const name of readdirSync(join(target, ".."), { recursive: true, encoding: "utf8" }))
    utimesSync(join(target, "..", name), time, time);
}

/** Returns a store that runs `pause` after this many of the two renames of a commit. */
function pausing(renamesBefore: number, pause: () => Promise<unknown>): FileStore {
  return {
    ...localFileStore,
    async renameInSequence(renames) {
      await localFileStore.renameInSequence(renames.slice(0, renamesBefore));
      await pause();
      await localFileStore.renameInSequence(renames.slice(renamesBefore));
    },
  };
}

it.each<SaveMode>(["errorIfExists", "ignore", "overwrite", "append"])(
  "%s waits for the lease of a first save on another host to expire, and fences that save",
  async (mode) => {
    const target = newTarget();
    const first = new OutputJob(onOtherHost(target));
    const commitFirst = await prepare(first, "old");
    age(target, LEASE_MS - 500);
    const commitRetry = await prepare(open(target, mode), "new");

    await expect(commitFirst()).rejects.toMatchObject({ code: "OUTPUT_FAILED" });
    await first.abort();
    await commitRetry();
    expect(rowsOf(target)).toEqual(["new"]);
    expect(readdirSync(join(target, ".."))).toEqual(["table"]);
  },
);

it("stops waiting once the other host renews its lease", async () => {
  const target = newTarget();
  const first = new OutputJob(onOtherHost(target));
  const commitFirst = await prepare(first, "first");
  age(target, 10_000);
  const checkCancelled = () => utimesSync(first.directory, new Date(), new Date());

  await expect(open(target, "overwrite", { checkCancelled }).begin()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  await commitFirst();
  expect(rowsOf(target)).toEqual(["first"]);
});

it.each([0, 1])("an append that is paused after %i renames cannot undo the one that took over", async (renames) => {
  const target = newTarget();
  await save(open(target, "errorIfExists"), "a");
  const store = pausing(renames, () => {
    age(target);
    return save(open(target, "append"), "c");
  });
  const paused = new ReplaceJob({ ...onOtherHost(target, store), mode: "append" });

  await expect(save(paused, "b")).rejects.toMatchObject({ code: "OUTPUT_FAILED" });
  await paused.abort();
  expect(rowsOf(target)).toEqual(["a", "c"]);
});

it("a wait for a lock ends after lockTimeoutMs, and says what it was for", async () => {
  const target = newTarget();
  await save(open(target, "errorIfExists"), "a");
  const store = pausing(0, async () => {
    const waiting = open(target, "append", { lockTimeoutMs: 200 });
    await expect(save(waiting, "c")).rejects.toThrow(/waiting for another save to finish its commit.*lockTimeoutMs/);
    await waiting.abort();
  });

  await save(new ReplaceJob({ ...onOtherHost(target, store), mode: "append" }), "b");
  expect(rowsOf(target)).toEqual(["a", "b"]);
});

it("a running save renews its lease", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const target = newTarget();
  const output = open(target, "errorIfExists");
  await output.begin();
  age(target);
  vi.advanceTimersByTime(RENEW_INTERVAL_MS);

  await expect.poll(() => Date.now() - statSync(output.directory).mtimeMs).toBeLessThan(LEASE_MS);
  await output.abort();
  expect(vi.getTimerCount()).toBe(0);
});

it("a save whose temporary files were deleted commits nothing, and says that it can be repeated", async () => {
  const target = newTarget();
  await save(open(target, "errorIfExists"), "a");
  const output = open(target, "overwrite");
  const commit = await prepare(output, "b");
  rmSync(output.directory, { recursive: true });

  await expect(commit()).rejects.toThrow(/lost its lease.*safe to run it again/);
  await output.abort();
  expect(rowsOf(target)).toEqual(["a"]);
});
