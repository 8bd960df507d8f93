/**
 * Checks whether the process that left files behind is still alive. Process ids are reused, so the start time is
 * compared too.
 */

import { createHash } from "node:crypto";
import { readFileSync, readlinkSync } from "node:fs";
import { hostname } from "node:os";

/** The placeholder used when the system does not report a start time. */
const UNKNOWN_START = "0";

/**
 * Returns eight hexadecimal digits that are the same for the processes that can see each other's ids. Containers may share
 * a host name, and so may machines.
 */
export function hostKey(): string {
  return createHash("sha256").update(`${hostname()} ${processNamespace()}`).digest("hex").slice(0, 8);
}

function processNamespace(): string {
  try {
    return `${readFileSync("/proc/sys/kernel/random/boot_id", "latin1")} ${readlinkSync("/proc/self/ns/pid")}`;
  } catch {
    // Only Linux has these files, and the host name must then suffice.
    return "";
  }
}

/** Returns the boot id and the process's start time in hexadecimal, or "0" if unavailable (only Linux reports them). */
export function processStart(pid: number): string {
  return knownStart(pid) ?? UNKNOWN_START;
}

/** Returns false only if the process with this id and start time has certainly exited. */
export function isProcessAlive(pid: number, start: string): boolean {
  if (!processExists(pid)) return false;
  return start === UNKNOWN_START || (knownStart(pid) ?? start) === start;
}

/** Whether `isProcessAlive` can tell this process from a later one with the same id. */
export function isStartKnown(start: string): boolean {
  return start !== UNKNOWN_START;
}

function processExists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** Returns the boot id followed by the process's start time in clock ticks since boot. */
function knownStart(pid: number): string | undefined {
  if (process.platform !== "linux") return undefined;
  try {
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "latin1").slice(0, 8);
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    // Field 2 is the program name in parentheses and may contain anything, so count from its end. Field 22 is the start
    // time.
    const ticks = Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19]);
    return Number.isSafeInteger(ticks) ? boot + ticks.toString(16) : undefined;
  } catch {
    // There is no /proc, or the process has just exited. The caller falls back to the process id alone.
    return undefined;
  }
}
