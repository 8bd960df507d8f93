import { parseMaster } from "@volley/driver/config/master.js";
import { Command, InvalidArgumentError } from "commander";
import { masterOption } from "../options.js";
import { runScript } from "../run-script.js";

export function runCommand(): Command {
  return new Command("run")
    .description("run a TypeScript or JavaScript script; TypeScript may use top-level await in any package")
    .addOption(masterOption())
    .option("--profile", "sample the tasks, and write flame graphs to volley-report.html or show them in the web UI")
    .option("--inspect", "let a debugger attach, and stop at breakpoints in tasks")
    .option("--inspect-brk", "like --inspect, but wait for the debugger before the script starts")
    .option("--inspect-port <port>", "the debugger's port on 127.0.0.1 (default: 9229)", parsePort)
    .option("--watch", "run the script again when one of its files changes")
    .option("--env-file <path>", "read environment variables from a file; can be repeated", append)
    .argument("<script>", "the script, which calls VolleyContext.create()")
    .argument("[args...]", "the script's own arguments")
    .passThroughOptions()
    .action(run);
}

interface RunOptions {
  master?: string;
  profile?: true;
  inspect?: true;
  inspectBrk?: true;
  inspectPort?: string;
  watch?: true;
  envFile?: string[];
}

/** Node would also accept a host, and so open the inspector beyond loopback. */
function parsePort(text: string): string {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("It must be a number.");
  return text;
}

function append(value: string, earlier: string[] = []): string[] {
  return [...earlier, value];
}

function nodeFlags({ inspect, inspectBrk, inspectPort, watch, envFile = [] }: RunOptions): string[] {
  const flags = envFile.map((path) => `--env-file=${path}`);
  if (inspect || inspectBrk) flags.push(`--inspect${inspectBrk ? "-brk" : ""}=127.0.0.1:${inspectPort ?? 9229}`);
  if (watch) flags.push("--watch");
  return flags;
}

async function run(script: string, args: string[], options: RunOptions): Promise<void> {
  const { master, profile } = options;
  if (master !== undefined) parseMaster(master);
  const env = { ...(master !== undefined && { VOLLEY_MASTER: master }), ...(profile && { VOLLEY_PROFILE: "true" }) };
  await runScript(script, args, { env, nodeFlags: nodeFlags(options) });
}
