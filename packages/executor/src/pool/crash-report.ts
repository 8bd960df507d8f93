/** Keeps a crash report on disk up to date, in case the executor dies (see engine/wire/crash-report.ts). */

import { closeSync, fstatSync, writeSync } from "node:fs";
import { join } from "node:path";
import {
  CRASH_REPORT_BYTES,
  CRASH_REPORT_FILE,
  CRASH_REPORT_SLOTS_MAX,
  type CrashReport,
} from "@volley/engine/wire/crash-report.js";
import type { ExecutorConfig } from "@volley/engine/wire/executor-config.js";
import { createTemporaryFile } from "../io/create-temporary-file.js";
import type { GarbageTracker } from "../shared/garbage-tracker.js";
import { ProcessMemory } from "../shared/process-memory.js";
import { MEMORY } from "../shared/slot-messages.js";
import type { SlotPool } from "./slot-pool.js";

const INTERVAL_MS = 100;
const { rss } = process.memoryUsage;

interface CrashReportSource {
  readonly config: ExecutorConfig;
  readonly memoryCells: Int32Array;
  readonly pool: SlotPool;
}

/** Returns a crash report for the executor's current state. */
export function createCrashReport({ config, memoryCells, pool }: CrashReportSource): CrashReport {
  return {
    rssBytes: rss(),
    budgetBytes: config.memoryBytes,
    storageBytes: Atomics.load(memoryCells, MEMORY.storageKib) * 1024,
    executionBytes: Atomics.load(memoryCells, MEMORY.executionKib) * 1024,
    heapLimitBytes: pool.heapLimitBytes,
    slots: pool.samples(),
  };
}

export class CrashReportWriter {
  readonly #path: string;
  #descriptor: number;
  readonly #timer: NodeJS.Timeout;

  #wasBusy = false;

  /**
   * While RSS exceeds `rssLimitBytes`, also asks the pool to kill a task, because V8's heap limit does not cover
   * buffers.
   */
  constructor(source: CrashReportSource & { readonly rssLimitBytes: number; readonly garbage: GarbageTracker }) {
    this.#path = join(source.config.localDir, CRASH_REPORT_FILE);
    this.#descriptor = createTemporaryFile(this.#path);
    const processMemory = new ProcessMemory(source.memoryCells);
    this.#timer = setInterval(() => {
      const report = createCrashReport(source);
      processMemory.recordRss(report.rssBytes);
      source.garbage.pass();
      if (report.rssBytes > source.rssLimitBytes) source.pool.killForMemory(report);
      const isBusy = report.slots.length > 0;
      if (isBusy || this.#wasBusy) this.#write(report);
      this.#wasBusy = isBusy;
    }, INTERVAL_MS);
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    closeSync(this.#descriptor);
  }

  #write(report: CrashReport): void {
    const slots = [...report.slots].sort(
      (a, b) => b.heapUsedBytes + b.externalBytes - a.heapUsedBytes - a.externalBytes,
    );
    const text = JSON.stringify({ ...report, slots: slots.slice(0, CRASH_REPORT_SLOTS_MAX) }).padEnd(
      CRASH_REPORT_BYTES,
    );
    try {
      // The directory may have been deleted. An idle executor does not create it again, which would make the deletion fail.
      if (slots.length > 0 && fstatSync(this.#descriptor).nlink === 0) {
        const deleted = this.#descriptor;
        this.#descriptor = createTemporaryFile(this.#path);
        closeSync(deleted);
      }
      writeSync(this.#descriptor, text, 0, "latin1");
    } catch {
      // A full disk is not fatal. At worst, there is no crash report later.
    }
  }
}
