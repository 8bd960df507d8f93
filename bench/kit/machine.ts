import { execFileSync } from "node:child_process";
import { cpus, totalmem } from "node:os";
import { javaVersion } from "../peers/setup.mjs";

/** Describes the commit, the machine and the runtimes for a page of results. */
export function commitAndMachine(): string {
  const commit = execFileSync("git", ["rev-parse", "--short=8", "HEAD"], { encoding: "utf8" }).trim();
  const hardware = `${cpus().length} cores (${cpus()[0]?.model}), ${Math.round(totalmem() / 2 ** 30)} GiB`;
  return `Commit ${commit} on ${hardware}, Node ${process.version}, Spark 4.3.0 on Java ${javaVersion()}`;
}
