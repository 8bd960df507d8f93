import { stripTerminalEscapes } from "@volley/engine/lib/text/terminal-text.js";
import { Command } from "commander";
import type { ClusterStatus } from "volley/cluster";
import { type ConnectionFlags, connectionOf, secretFileOption, standaloneMasterOption } from "../options.js";

export function statusCommand(): Command {
  return new Command("status")
    .description("list the workers and applications of a standalone cluster")
    .addOption(standaloneMasterOption())
    .addOption(secretFileOption().makeOptionMandatory())
    .option("--json", "print JSON")
    .action(async (flags: ConnectionFlags & { json?: boolean }) => {
      const { clusterStatus } = await import("volley/cluster");
      const status = await clusterStatus(connectionOf(flags));
      console.log(stripTerminalEscapes(flags.json ? JSON.stringify(status) : formatStatus(status)));
    });
}

function formatStatus({ leader, epoch, workers, applications }: ClusterStatus): string {
  const workerRows = workers.map(({ id, host, state, cores, coresUsed }) => [id, host, state, `${coresUsed}/${cores}`]);
  const applicationRows = applications.map(({ id, name, state, executors }) => [id, name, state, String(executors)]);
  return [
    `Leader: ${leader} (epoch ${epoch})`,
    formatTable([["WORKER", "HOST", "STATE", "CORES USED"], ...workerRows]),
    formatTable([["APPLICATION", "NAME", "STATE", "EXECUTORS"], ...applicationRows]),
  ].join("\n\n");
}

function formatTable(rows: readonly string[][]): string {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const padded = rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column]!)));
  return padded.map((row) => row.join("  ").trimEnd()).join("\n");
}
