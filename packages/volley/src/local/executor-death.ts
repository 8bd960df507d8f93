/** Determines why an executor process exited, from its exit status and its crash report on memory use. */

import { closeSync, constants, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ExecutorExit } from "@volley/driver/runtime/executors/cluster-manager.js";
import { CRASH_REPORT_FILE, type CrashReport, CrashReportSchema } from "@volley/engine/wire/crash-report.js";
import { machineMiB } from "@volley/storage/host/machine-memory.js";

/** The signals with which V8 and Node end a process that is out of memory: an abort or a trap instruction. */
const FATAL_SIGNALS: ReadonlySet<NodeJS.Signals> = new Set(["SIGABRT", "SIGTRAP", "SIGILL"]);
/** Windows reports the same as exit codes: Node's own for an abort, a breakpoint, an illegal instruction and a fast fail. */
const FATAL_WINDOWS_CODES: ReadonlySet<number | null> = new Set([134, 0x80000003, 0xc000001d, 0xc0000409]);
/**
 * A killed process that used at least this share of the machine's memory is assumed to be a victim of the OOM killer.
 */
const KERNEL_KILL_SHARE = 0.8;

/** `localDir` is the executor's own directory, or undefined if it had not been configured yet. */
export function executorDeath(
  code: number | null,
  signal: NodeJS.Signals | null,
  localDir: string | undefined,
): ExecutorExit {
  const crashReport = localDir === undefined ? undefined : readCrashReport(localDir);
  const status = signal === null ? `exit code ${code}` : `signal ${signal}`;
  if (signal === null ? process.platform === "win32" && FATAL_WINDOWS_CODES.has(code) : FATAL_SIGNALS.has(signal))
    return { detail: `${status}: it ran out of memory, or user code aborted it`, isOutOfMemory: true, crashReport };
  const isOutOfMemory =
    signal === "SIGKILL" && (crashReport?.rssBytes ?? 0) >= KERNEL_KILL_SHARE * machineMiB() * 2 ** 20;
  const detail = isOutOfMemory
    ? "signal SIGKILL: most likely killed by the kernel because the machine ran out of memory"
    : status;
  return { detail, isOutOfMemory, crashReport };
}

function readCrashReport(localDir: string): CrashReport | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(join(localDir, CRASH_REPORT_FILE), constants.O_RDONLY | constants.O_NOFOLLOW);
    const parsed = CrashReportSchema.safeParse(JSON.parse(readFileSync(descriptor, "utf8")));
    return parsed.success ? parsed.data : undefined;
  } catch {
    // The executor wrote no crash report or removed its directory, so the exit is reported without one.
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
