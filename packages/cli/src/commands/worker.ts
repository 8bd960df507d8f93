import { Command } from "commander";
import { log, serve } from "../daemon.js";
import {
  advertiseHostOption,
  advertisePortOption,
  type ConnectionFlags,
  connectionOf,
  port,
  positiveInteger,
  secretFileOption,
  standaloneMasterOption,
} from "../options.js";

interface Flags extends ConnectionFlags {
  readonly cores?: number;
  readonly memory?: number;
  readonly host?: string;
  readonly port?: number;
  readonly advertiseHost?: string;
  readonly advertisePort?: number;
  readonly dir?: string;
}

export function workerCommand(): Command {
  return new Command("worker")
    .description("offer this host's cores and memory to a standalone cluster")
    .addOption(standaloneMasterOption())
    .addOption(secretFileOption().makeOptionMandatory())
    .option("--cores <n>", "the cores to offer (default: all)", positiveInteger)
    .option("--memory <mib>", "the memory to offer in MiB (default: all but 1024)", positiveInteger)
    .option("--host <host>", "the address that executors listen on (default: the one that leads to their driver)")
    .option("--port <port>", "the first of the ports that executors listen on, one each (default: free ones)", port)
    .addOption(advertiseHostOption("the executors"))
    .addOption(advertisePortOption())
    .option("--dir <directory>", "where executors keep temporary files (default: the system's temporary directory)")
    .action(run);
}

async function run(flags: Flags): Promise<void> {
  const { startWorker } = await import("volley/cluster");
  const { master, secretFile, memory: memoryMiB, ...options } = flags;
  const worker = await startWorker({ ...connectionOf({ master, secretFile }), ...options, memoryMiB, log });
  log(`joined the cluster as ${worker.id}`);
  // A worker listens on no port, so it names the master that has accepted it.
  await serve(worker.master, worker);
}
