/**
 * Measures the two commands of docs/guide/getting-started.md, from the tarball to a first answer, and the installed size. The
 * goals are 15 seconds and 45 MB. The baseline installs the same tarball with npm and counts words in plain Node, so the
 * ratio depends little on the machine. Each measurement starts with an empty npm cache.
 */
import { execFileSync } from "node:child_process";
import { lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT, readJson } from "../../scripts/workspace.mjs";

const TEXT = "to be or not to be, to see";
const ANSWER = "3 to\n";
const PLAIN_SCRIPT = `const counts = new Map();
for (const word of fs.readFileSync("../words.txt", "utf8").match(/\\w+/g)) counts.set(word, (counts.get(word) ?? 0) + 1);
for (const [word, count] of counts) console.log(count, word);`;

const root = mkdtempSync(join(tmpdir(), "volley-first-answer-"));
// npm passes this repository's .npmrc to scripts through the environment. Only the registry applies to a new user.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_(?!config_registry$)/.test(name)));

/** Runs a command in `directory`, and returns its wall time in seconds. Throws if its output lacks `expected`. */
function seconds(directory: string, cache: string, [command, ...args]: [string, ...string[]], expected = ""): number {
  const options = { cwd: join(root, directory), env: { ...env, npm_config_cache: join(root, cache) } };
  const start = performance.now();
  const output = execFileSync(command, args, { ...options, encoding: "utf8" });
  if (!output.includes(expected)) throw new Error(`${command} printed a wrong answer:\n${output}`);
  return (performance.now() - start) / 1000;
}

function installedSize(): string {
  const modules = join(root, "my-app/node_modules");
  if (lstatSync(join(modules, "volley")).isSymbolicLink()) throw new Error("volley was linked instead of installed");
  const paths = readdirSync(modules, { recursive: true, encoding: "utf8" });
  const entries = paths.map((path) => lstatSync(join(modules, path)));
  const fileMB = entries.reduce((sum, entry) => sum + (entry.isFile() ? entry.size : 0), 0) / 1e6;
  const diskMB = entries.reduce((sum, entry) => sum + entry.blocks * 512, 0) / 1e6;
  return `${fileMB.toFixed(1)} MB (${diskMB.toFixed(1)} MB on disk)`;
}

try {
  const tarball = `volley-${readJson<{ version: string }>("packages/volley/package.json").version}.tgz`;
  execFileSync("npm", ["run", "--silent", "build"], { cwd: ROOT });
  execFileSync("npm", ["pack", "--silent", "-w", "packages/volley", "--pack-destination", root], { cwd: ROOT });
  writeFileSync(join(root, "words.txt"), TEXT);

  const init = seconds(".", "cache", ["npx", "--yes", "--package", `./${tarball}`, "volley", "init", "my-app"]);
  const installed = installedSize();
  const start = seconds("my-app", "cache", ["npm", "start", "--", "../words.txt"], ANSWER);

  mkdirSync(join(root, "plain"));
  writeFileSync(join(root, "plain/package.json"), "{}");
  const baseline =
    seconds("plain", "plain-cache", ["npm", "install", "--no-audit", "--no-fund", `../${tarball}`]) +
    seconds("plain", "plain-cache", ["node", "--eval", PLAIN_SCRIPT], ANSWER);

  const total = init + start;
  console.log(
    `first answer: ${total.toFixed(1)} s (init ${init.toFixed(1)} s, start ${start.toFixed(1)} s); goal 15 s`,
  );
  console.log(`npm install and plain Node: ${baseline.toFixed(1)} s; ratio ${(total / baseline).toFixed(1)}`);
  console.log(`installed: ${installed}; goal 45 MB`);
  console.log(`with the code cache that the first run writes: ${installedSize()}`);
} finally {
  rmSync(root, { recursive: true, force: true });
}
