import { reportOfLog } from "@volley/driver/ui/history.js";
import { stripTerminalEscapes } from "@volley/engine/lib/text/terminal-text.js";
import { withCode } from "@volley/engine/lib/warning-codes.js";
import { Command } from "commander";

export function reportCommand(): Command {
  return new Command("report")
    .description("write a self-contained HTML report of a finished run")
    .argument("<log>", "an event log, or a directory whose newest log is used")
    .option("-o, --output <file>", "the file to write", "volley-report.html")
    .action(async (log: string, { output }: { output: string }) => {
      for (const notice of await reportOfLog(log, output))
        console.error(withCode("COMMAND_INCOMPLETE", `volley: warn: ${stripTerminalEscapes(notice)}`));
      console.log(output);
    });
}
