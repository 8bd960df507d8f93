import { parseMaster } from "@volley/driver/config/master.js";
import { Command } from "commander";
import { masterOption } from "../options.js";
import { runScript } from "../run-script.js";

export function runCommand(): Command {
  return new Command("run")
    .description("run a TypeScript or JavaScript script; TypeScript may use top-level await in any package")
    .addOption(masterOption())
    .option("--profile", "sample the tasks, and write flame graphs to volley-report.html or show them in the web UI")
    .argument("<script>", "the script, which calls VolleyContext.create()")
    .argument("[args...]", "the script's own arguments")
    .passThroughOptions()
    .action(run);
}

async function run(
  script: string,
  args: string[],
  { master, profile }: { master?: string; profile?: true },
): Promise<void> {
  if (master !== undefined) parseMaster(master);
  const env = { ...(master !== undefined && { VOLLEY_MASTER: master }), ...(profile && { VOLLEY_PROFILE: "true" }) };
  process.exitCode = await runScript(script, args, env);
}
