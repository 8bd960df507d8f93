import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";
import type { MemorySink, MemorySource, StreamingQuery } from "volley/streaming";

export const AVAILABLE_NOW = { availableNow: true } as const;

/** Creates one context for the tests of a file. */
export function sharedContext(options: VolleyOptions = {}): () => VolleyContext {
  let vc: VolleyContext;
  beforeAll(async () => {
    vc = await VolleyContext.create({ master: "local[2]", defaultParallelism: 2, logLevel: "silent", ...options });
  });
  afterAll(() => vc.stop());
  return () => vc;
}

/** Returns a function that creates empty directories, which are removed after the tests of the file. */
export function temporaryDirectories(): () => string {
  // It is created on first use, because the hooks of a file whose tests are all skipped do not run.
  let root: string | undefined;
  afterAll(() => root && rmSync(root, { recursive: true, force: true }));
  return () => mkdtempSync(join((root ??= mkdtempSync(join(tmpdir(), "volley-streaming-"))), "directory-"));
}

/** Adds each array as a batch of its own. */
export async function feed<T>(query: StreamingQuery, source: MemorySource<T>, ...batches: T[][]): Promise<void> {
  for (const rows of batches) {
    source.addData(rows);
    await query.processAllAvailable();
  }
}

export function sorted<T>(rows: readonly T[]): T[] {
  const keyed = rows.map((row) => [JSON.stringify(row), row] as const);
  return keyed.sort(([a], [b]) => (a < b ? -1 : Number(a > b))).map(([, row]) => row);
}

export function allRows<T>(sink: MemorySink<T>): T[] {
  return sink.batches.flatMap((batch) => batch.rows);
}

export function addFile(directory: string, name: string, lines: readonly unknown[]): void {
  writeFileSync(join(directory, ".draft"), lines.map((line) => `${line}\n`).join(""));
  renameSync(join(directory, ".draft"), join(directory, name));
}

/** Returns the lines of all batches that a file sink has written, or of the one with the name `batch`. */
export function savedLines(directory: string, batch = ""): string[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => /^batch-\d{8}\/part-\d+$/.test(path) && path.startsWith(batch))
    .sort()
    .flatMap((path) => readFileSync(join(directory, path), "utf8").split("\n").slice(0, -1));
}

/** A promise that the test resolves. */
export function gate(): { opened: Promise<void>; open: () => void } {
  let open = () => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}
