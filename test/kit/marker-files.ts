/** Files through which a test and its tasks signal each other across processes. */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";

/** A directory that is removed after the current test. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "markers-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Resolves when a task has created the file. */
export async function appears(path: string): Promise<void> {
  await vi.waitUntil(() => existsSync(path), { timeout: 30_000, interval: 10 });
}

/** Blocks the calling task until the file exists. */
export function blockUntil(path: string): void {
  while (!existsSync(path)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
}
