import { runExecutor } from "@volley/driver/cluster/boot.js";
import { Command } from "commander";
import { advertiseHostOption, advertisePortOption, port, positiveInteger, secretFileOption } from "../options.js";

interface Flags {
  readonly driver: string;
  readonly secretFile: string;
  readonly cores?: number;
  readonly memory?: number;
  readonly host?: string;
  readonly port?: number;
  readonly advertiseHost?: string;
  readonly advertisePort?: number;
  readonly dir?: string;
  readonly wait?: number;
  readonly insecure?: boolean;
  readonly tlsKey?: string;
  readonly tlsCert?: string;
  readonly tlsCa?: string;
}

export function executorCommand(): Command {
  return new Command("executor")
    .description("run one executor for a driver with the master external, until its application ends")
    .requiredOption("--driver <host:port>", "the driver's address")
    .addOption(secretFileOption().makeOptionMandatory())
    .option("--cores <n>", "the number of slots (default: the driver's executorCores)", positiveInteger)
    .option("--memory <mib>", "the memory budget in MiB (default: the driver's executorMemoryMiB)", positiveInteger)
    .option("--host <host>", "the address to listen on (default: the one that leads to the driver)")
    .option("--port <port>", "the port to listen on (default: a free one)", port)
    .addOption(advertiseHostOption("the executor"))
    .addOption(advertisePortOption())
    .option("--dir <directory>", "where to keep temporary files (default: the system's temporary directory)")
    .option("--wait <seconds>", "how long to wait for the driver (default: 60)", positiveInteger)
    .option("--insecure", "connect without TLS, to a driver with the option insecure")
    .option("--tls-key <file>", "this host's private key, for a driver with the option tls")
    .option("--tls-cert <file>", "this host's certificate")
    .option("--tls-ca <file>", "the certificate authority")
    .action(run);
}

async function run(flags: Flags, command: Command): Promise<void> {
  const { memory, wait, tlsKey: key, tlsCert: cert, tlsCa: ca, ...options } = flags;
  const tls = key !== undefined && cert !== undefined && ca !== undefined ? { key, cert, ca } : undefined;
  if (tls === undefined && (key ?? cert ?? ca) !== undefined)
    command.error("error: --tls-key, --tls-cert and --tls-ca must be given together");
  if (options.advertisePort !== undefined && !options.port) command.error("error: --advertise-port needs --port");
  await runExecutor({ ...options, memoryMiB: memory, waitMs: wait && wait * 1000, tls });
}
