/**
 * Log analysis with an npm package: summarizes the debug logs that npm keeps of its last runs on this machine.
 *
 * Usage: `npm start -- npm-logs [pattern]`. The closure calls `semver`, which executors load from their own copy of the
 * package. Each file is one run, so the files are read whole; for large logs with independent lines, use `textFile`.
 */
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import semver from "semver";
import { VolleyContext } from "volley";

const DOWNLOAD = /^\d+ http (?:fetch GET 200|cache) \S*\/-\/\S*?-(\d+\.\S+)\.tgz (\d+)ms/gm;

function parseRun(text: string) {
  const field = (pattern: RegExp) => pattern.exec(text)?.[1];
  const downloads = Array.from(text.matchAll(DOWNLOAD), ([, version, milliseconds]) => ({
    isUnstable: semver.satisfies(version!, "<1.0.0") || semver.prerelease(version!) !== null,
    milliseconds: Number(milliseconds),
  }));
  return {
    command: field(/^\d+ verbose title npm (\S+)/m) ?? "(none)",
    node: semver.parse(field(/^\d+ info using node@(\S+)/m))?.major,
    // A run that is still going, such as the one that started this example, has no exit code yet.
    hasFailed: Number(field(/^\d+ verbose exit (-?\d+)/m) ?? 0) !== 0,
    downloads,
  };
}

export async function summarizeNpmLogs(vc: VolleyContext, pattern: string) {
  const runs = vc.wholeTextFiles(pattern).values().map(parseRun).cache();
  const commands = await runs
    .map(({ command, node, hasFailed }) => `npm ${command} on Node ${node}${hasFailed ? ", failed" : ""}`)
    .countByValue();
  const downloads = runs.flatMap((run) => run.downloads);
  const times = await downloads.map(({ milliseconds }) => milliseconds).stats();
  const unstable = await downloads.filter(({ isUnstable }) => isUnstable).count();
  await runs.unpersist();
  return { commands, times, unstable };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "npm logs" });
  const cache = process.env["npm_config_cache"] ?? join(homedir(), ".npm");
  const { commands, times, unstable } = await summarizeNpmLogs(vc, process.argv[2] ?? join(cache, "_logs/*.log"));
  for (const [command, count] of commands) console.log(`${String(count).padStart(4)}  ${command}`);
  if (times.count > 0)
    console.log(
      `${times.count} packages in ${times.mean.toFixed(0)} ms on average; ${unstable} have no stable version`,
    );
  await vc.stop();
}
