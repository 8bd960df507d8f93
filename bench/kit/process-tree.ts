import { readdirSync, readFileSync } from "node:fs";

/** The unit of CPU time on Linux (USER_HZ), which is the same on every architecture that Node supports. */
const TICKS_PER_SECOND = 100;

export interface TreeUsage {
  /** Resident memory of all processes of the tree together, in bytes. */
  readonly residentBytes: number;
  /** Highest resident memory of each process, summed: an upper bound of the tree's peak, in bytes. */
  readonly peakBytes: number;
  /** CPU time of the running processes and of the children that they have waited for, in seconds. */
  readonly cpuSeconds: number;
}

/** Returns the current resource usage of a process and its descendants. Linux only. */
export function usageOfTree(root: number): TreeUsage {
  let residentBytes = 0;
  let peakBytes = 0;
  let ticks = 0;
  for (const pid of processTree(root)) {
    const status = readProc(pid, "status");
    const stat = readProc(pid, "stat");
    if (status === undefined || stat === undefined) continue;
    residentBytes += kibibytes(status, "VmRSS") * 1024;
    peakBytes += kibibytes(status, "VmHWM") * 1024;
    // Parse the fields after the command name, which can contain any character and ends at the last closing
    // parenthesis.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    for (const index of [11, 12, 13, 14]) ticks += Number(fields[index]);
  }
  return { residentBytes, peakBytes, cpuSeconds: ticks / TICKS_PER_SECOND };
}

/** Returns the CPU time of each running thread of a process. Linux only. */
export function cpuSecondsByThread(pid: number): { id: number; name: string; seconds: number }[] {
  return readdirSync(`/proc/${pid}/task`).flatMap((id) => {
    const stat = readProc(pid, `task/${id}/stat`);
    if (stat === undefined) return [];
    const nameEnd = stat.lastIndexOf(")");
    const fields = stat.slice(nameEnd + 2).split(" ");
    const seconds = (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
    return { id: Number(id), name: stat.slice(stat.indexOf("(") + 1, nameEnd), seconds };
  });
}

function processTree(root: number): number[] {
  const parents = new Map<number, number>();
  for (const name of readdirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    const status = readProc(Number(name), "status");
    if (status !== undefined) parents.set(Number(name), Number(/^PPid:\s+(\d+)$/m.exec(status)?.[1]));
  }
  const tree = [root];
  for (const parent of tree) for (const [pid, of] of parents) if (of === parent) tree.push(pid);
  return tree;
}

function kibibytes(status: string, field: string): number {
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, "m").exec(status)?.[1] ?? 0);
}

function readProc(pid: number, file: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    // The process exited while the list was being read.
    return undefined;
  }
}
