/** The spark-submit command line that runs the host script. */

import { join } from "node:path";
import type { ClusterApplication } from "@volley/driver/cluster/backend.js";
import { distDirectory } from "@volley/driver/cluster/program.js";
import { initialExecutors } from "@volley/driver/runtime/core-limits.js";
import { memoryLimitMiB } from "../memory-limit.js";

/** Returns the program and its arguments. `socket` is where the host script finds the driver. */
export function submitCommand(application: ClusterApplication, master: string, socket: string): [string, ...string[]] {
  const { spark, appName } = application.options;
  const home = process.env.SPARK_HOME;
  const program = spark?.submit ?? (home ? join(home, "bin/spark-submit") : "spark-submit");
  const conf = Object.entries(sparkProperties(application)).flatMap(([key, value]) => ["--conf", `${key}=${value}`]);
  const script = join(distDirectory(), "../deploy/spark/host.py");
  return [program, "--master", master, "--deploy-mode", "client", "--name", appName, ...conf, script, socket];
}

function sparkProperties({ options, master, executorMemoryMiB }: ClusterApplication) {
  return {
    // Spark's executors only supervise Volley's, so they get little more than the smallest heap that Spark accepts.
    "spark.executor.memory": "512m",
    "spark.executor.memoryOverhead": `${memoryLimitMiB(executorMemoryMiB)}m`,
    "spark.executor.cores": options.executorCores,
    // Spark then holds as many executors as Volley has asked for, and releases the others.
    "spark.dynamicAllocation.enabled": true,
    "spark.dynamicAllocation.shuffleTracking.enabled": true,
    "spark.dynamicAllocation.initialExecutors": initialExecutors(options, master),
    "spark.ui.showConsoleProgress": false,
    ...options.spark?.conf,
    // Volley replaces an executor under a new id, so Spark must never run a task twice.
    "spark.task.maxFailures": 1,
    "spark.speculation": false,
    "spark.task.cpus": options.executorCores,
  };
}
