/** Measures the peak memory of an executor process (Linux). */
import { readFileSync, writeFileSync } from "node:fs";
import type { VolleyContext } from "volley";

/** The first executor's peak of resident memory since the last call, in MiB. */
export function takePeakMiB(vc: VolleyContext): number {
  const directory = `/proc/${vc.driver.executors()[0]?.pid}`;
  const peak = Number(/VmHWM:\s+(\d+) kB/.exec(readFileSync(`${directory}/status`, "utf8"))?.[1]) / 1024;
  writeFileSync(`${directory}/clear_refs`, "5");
  return peak;
}
