/** Slow functions that leave a record of their calls in a file, which does not depend on the engine's accumulators. */

import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import { onTestFinished } from "vitest";

/** Occupies the thread without using a core, so that a test can have more slots than the machine has cores. */
export function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

export function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "slow-rows-"));
  onTestFinished(() => rmSync(directory, { recursive: true, maxRetries: 5 }));
  return directory;
}

export const upTo = (length: number) => Array.from({ length }, (_, id) => id);

export function callLog() {
  const path = join(newDirectory(), "calls");
  writeFileSync(path, "");
  const calls = () =>
    readFileSync(path, "utf8")
      .split("\n")
      .slice(0, -1)
      .map((line) => line.split(" "));
  const threads = () => [...new Set(calls().map(([thread]) => thread))];
  const record = (id: number) => appendFileSync(path, `${process.pid}.${threadId} ${id}\n`);
  return {
    threads,
    ids: () =>
      calls()
        .map(([, id]) => Number(id))
        .sort((a, b) => a - b),
    isOwner: () => threads()[0] === `${process.pid}.${threadId}`,
    slow(id: number, ms = 2): number {
      record(id);
      block(ms);
      return id;
    },
    /** Stays very slow until a second thread has made a call, however long a loaded machine takes to start one. */
    shared(id: number): number {
      record(id);
      block(threads().length > 1 ? 2 : 100);
      return id;
    },
  };
}
