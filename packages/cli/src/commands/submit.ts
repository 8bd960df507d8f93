import { resolve } from "node:path";
import { parseMaster } from "@volley/driver/config/master.js";
import { Command, Option } from "commander";
import { advertiseHostOption, advertisePortOption, port, positiveInteger, secretFileOption } from "../options.js";
import { runScript } from "../run-script.js";

interface Flags {
  readonly master: string;
  readonly executors?: number;
  readonly executorCores?: number;
  readonly executorMemory?: number;
  readonly secretFile?: string;
  readonly port?: number;
  readonly advertiseHost?: string;
  readonly advertisePort?: number;
  readonly image?: string;
  readonly namespace?: string;
  readonly serviceAccount?: string;
  readonly podTemplate?: string;
  readonly dynamicAllocation?: boolean;
  readonly minExecutors?: number;
  readonly maxExecutors?: number;
}

export function submitCommand(): Command {
  const master = new Option("--master <url>", "local[n], external, k8s, spark://host:port, yarn or volley://host:port");
  return new Command("submit")
    .description("run a JavaScript or TypeScript script here, with its executors on a cluster")
    .addOption(master.env("VOLLEY_MASTER").makeOptionMandatory())
    .option("--executors <n>", "the number of executors (default: 2)", positiveInteger)
    .option("--executor-cores <n>", "the slots of each executor (default: 1)", positiveInteger)
    .option("--executor-memory <mib>", "the memory of each executor in MiB (default: 1024)", positiveInteger)
    .option("--dynamic-allocation", "add and remove executors with the load")
    .option("--min-executors <n>", "turns dynamic allocation on, with this minimum (default: 0)", Number)
    .option(
      "--max-executors <n>",
      "turns dynamic allocation on, with this maximum (default: --executors)",
      positiveInteger,
    )
    .addOption(secretFileOption())
    .option("--port <port>", "the port that the driver listens on (default: a free one)", port)
    .addOption(advertiseHostOption("the driver"))
    .addOption(advertisePortOption())
    .option("--image <image>", "k8s: the executors' image (default: node with the driver's major version)")
    .option("--namespace <namespace>", "k8s: the executors' namespace (default: that of the current context)")
    .option("--service-account <name>", "k8s: the executors' service account (default: none)")
    .option("--pod-template <file>", "k8s: a YAML or JSON file with a template for the executors' pods")
    .argument("<script>", "the script, which calls VolleyContext.create()")
    .argument("[args...]", "the script's own arguments")
    .passThroughOptions()
    .action(submit);
}

async function submit(script: string, args: string[], flags: Flags): Promise<void> {
  parseMaster(flags.master);
  const { minExecutors, maxExecutors } = flags;
  const isDynamic = (flags.dynamicAllocation ?? minExecutors ?? maxExecutors) !== undefined;
  const variables = Object.entries({
    VOLLEY_MASTER: flags.master,
    // Without a terminal there is no progress line, and the log is all that is left of the job.
    VOLLEY_LOG_LEVEL: process.env["VOLLEY_LOG_LEVEL"] || (process.stderr.isTTY ? undefined : "info"),
    VOLLEY_EXECUTORS: flags.executors,
    VOLLEY_EXECUTOR_CORES: flags.executorCores,
    VOLLEY_EXECUTOR_MEMORY_MIB: flags.executorMemory,
    VOLLEY_SECRET_FILE: flags.secretFile && resolve(flags.secretFile),
    VOLLEY_DRIVER_PORT: flags.port,
    VOLLEY_DRIVER_HOST: flags.advertiseHost,
    VOLLEY_DRIVER_BIND_HOST: flags.advertiseHost && (process.env["VOLLEY_DRIVER_BIND_HOST"] ?? "0.0.0.0"),
    VOLLEY_DRIVER_ADVERTISE_PORT: flags.advertisePort,
    VOLLEY_KUBERNETES_IMAGE: flags.image,
    VOLLEY_KUBERNETES_NAMESPACE: flags.namespace,
    VOLLEY_KUBERNETES_SERVICE_ACCOUNT: flags.serviceAccount,
    VOLLEY_KUBERNETES_POD_TEMPLATE: flags.podTemplate && resolve(flags.podTemplate),
    VOLLEY_DYNAMIC_ALLOCATION: isDynamic ? JSON.stringify({ minExecutors, maxExecutors }) : undefined,
  }).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
  await runScript(script, args, { env: Object.fromEntries(variables), outlivesScript: true });
}
