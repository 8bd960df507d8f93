/** Files through which a test and its tasks signal each other across processes. */

import { appendFileSync, existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";

/** A directory that is removed after the current test. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "markers-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Counts calls in any process. Unlike an accumulator, it also counts those of a partition that is computed again. */
export class CallCounter {
  readonly path = join(temporaryDirectory(), "calls");

  constructor() {
    writeFileSync(this.path, "");
  }

  add(): void {
    appendFileSync(this.path, ".");
  }

  get value(): number {
    return statSync(this.path).size;
  }
}

/** Resolves when a task has created the file. */
export async function appears(path: string): Promise<void> {
  await vi.waitUntil(() => existsSync(path), { timeout: 30_000, interval: 10 });
}

/** Blocks the calling task until the file exists. */
export function blockUntil(path: string): void {
  while (!existsSync(path)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
}
