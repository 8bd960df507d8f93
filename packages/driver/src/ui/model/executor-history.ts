import type { EventOf } from "../../observe/events.js";
import type { ExecutorDetails, ExecutorSample } from "../page-data.js";

const SAMPLES_MAX = 240;
const OUTPUT_LENGTH_MAX = 32 << 10;

/** An executor's use of CPU and memory over its whole life, and the end of what its tasks have printed. */
export class ExecutorHistory {
  #samples: ExecutorSample[] = [];
  /** A sample covers this many heartbeats. It doubles whenever the list is full. */
  #stride = 1;
  #heartbeats = 0;
  /** The start of the time that the last sample covers, and the latest heartbeat. */
  #from: { readonly timeMs: number; readonly cpuMs: number | undefined };
  #latest: { readonly timeMs: number; readonly cpuMs: number | undefined };
  #output = "";

  constructor(timeMs: number) {
    this.#from = this.#latest = { timeMs, cpuMs: 0 };
  }

  /** A sample has the mean CPU use and the peak memory of the time that it covers. */
  addStatus({ timeMs, cpuMs, rssBytes, memoryUsedBytes }: EventOf<"executorStatus">): void {
    const isNewSample = this.#heartbeats++ % this.#stride === 0;
    if (isNewSample) this.#from = this.#latest;
    this.#latest = { timeMs, cpuMs };
    const elapsedMs = Math.max(1, timeMs - this.#from.timeMs);
    const cores = cpuMs === undefined ? undefined : Math.max(0, cpuMs - (this.#from.cpuMs ?? 0)) / elapsedMs;
    const sample = { timeMs, cores, rssBytes, memoryUsedBytes };
    this.#samples.push(isNewSample ? sample : { ...merge(this.#samples.pop()!, sample), cores });
    if (this.#samples.length < SAMPLES_MAX || this.#heartbeats % this.#stride !== 0) return;
    this.#samples = this.#samples.flatMap((one, at, all) => (at % 2 === 0 ? [] : merge(all[at - 1]!, one)));
    this.#stride *= 2;
  }

  addOutput(text: string): void {
    this.#output = (this.#output + text).slice(-OUTPUT_LENGTH_MAX);
  }

  details(): ExecutorDetails {
    return { samples: this.#samples, output: this.#output };
  }
}

function merge(earlier: ExecutorSample, later: ExecutorSample): ExecutorSample {
  return {
    timeMs: later.timeMs,
    cores: later.cores === undefined ? undefined : ((earlier.cores ?? 0) + later.cores) / 2,
    rssBytes: Math.max(earlier.rssBytes, later.rssBytes),
    memoryUsedBytes: Math.max(earlier.memoryUsedBytes, later.memoryUsedBytes),
  };
}
