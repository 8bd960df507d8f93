import { median } from "./median.ts";
import { usageOfTree } from "./process-tree.ts";

/** Runs `f` once to warm up and then `runs` times. Returns the median CPU time of a process and its descendants. */
export async function warmCpuSeconds(f: () => Promise<unknown>, runs = 3, pid = process.pid): Promise<number> {
  const times: number[] = [];
  for (let run = 0; run <= runs; run++) {
    const before = usageOfTree(pid).cpuSeconds;
    await f();
    times.push(usageOfTree(pid).cpuSeconds - before);
  }
  return median(times.slice(1));
}
