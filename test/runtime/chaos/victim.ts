/**
 * The script that faults are injected into. It takes its options as a JSON argument, runs one workload, and reports
 * events on stdout as JSON lines.
 */

import { VolleyContext, VolleyError } from "volley";
import { digestOf, type VictimLine, type VictimOptions } from "./victim-lines.js";
import { WORKLOADS } from "./workloads.js";

function report(line: VictimLine): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

async function main(options: VictimOptions): Promise<void> {
  const { workload, directory, ...rest } = options;
  const vc = await VolleyContext.create({ ...rest, progress: false, logLevel: "error" });
  let executors = 0;
  const wanted = Number(/\[(\d+)/.exec(options.master)?.[1]);
  const keepAlive = setInterval(() => {}, 1e6);
  await new Promise<void>((resolve) => {
    vc.addListener({
      onExecutorAdded() {
        report({ kind: "executors", pids: vc.driver.executors().map(({ pid }) => pid) });
        if (++executors === wanted) resolve();
      },
      onTaskStart: () => report({ kind: "tick" }),
      onTaskEnd: () => report({ kind: "tick" }),
      onEvent: (event) =>
        event.kind === "mapOutputLost" && report({ kind: "outputsLost", count: event.mapPartitions.length }),
      onExecutorRemoved: ({ executorId, reason }) => report({ kind: "lost", executorId, reason }),
    });
  });
  clearInterval(keepAlive);
  try {
    report({ kind: "answer", digest: digestOf(await WORKLOADS[workload].run(vc, directory)) });
  } catch (error) {
    report({
      kind: "error",
      code: VolleyError.is(error) ? error.code : undefined,
      message: error instanceof Error ? error.message : String(error),
    });
  }
  await vc.stop();
}

await main(JSON.parse(process.argv[2]!) as VictimOptions);
