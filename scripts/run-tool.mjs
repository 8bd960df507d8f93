/**
 * `node scripts/run-tool.mjs <tool> [arguments]`: installs and builds if necessary, then runs a tool and exits with its
 * status. In place of a tool, it takes a script and a name from commands.mjs. Every npm script goes through this, so that
 * all of them work in a fresh clone.
 */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { COMMANDS, DEFAULTS } from "./commands.mjs";
import { hideCloudCredentials } from "./offline/environment.mjs";
import { ensureReady } from "./setup.mjs";
import { LIBRARIES, ROOT, readJson } from "./workspace.mjs";

/**
 * Node's arguments for each tool, and whether the tool needs the bundles. `run` runs a TypeScript file against the built
 * package, like a user's script. `run-source` runs it against the sources.
 */
const TOOLS = {
  vitest: { start: () => [commandOf("vitest", "vitest")], bundle: false },
  biome: { start: () => [commandOf("@biomejs/biome", "biome")], bundle: false },
  knip: { start: () => [commandOf("knip", "knip")], bundle: false },
  run: { start: () => ["--import", "tsx"], bundle: true },
  node: { start: () => [], bundle: true },
  // The libraries are listed here, so that adding one needs no reference in the root tsconfig.json.
  typecheck: {
    start: () => [commandOf("typescript", "tsc"), "-b", ".", ...LIBRARIES.map((name) => `packages/${name}`)],
    bundle: false,
  },
  "run-source": {
    start: () => [
      "--conditions=volley-source",
      "--import",
      "tsx",
      "--import",
      import.meta.resolve("./task-code/from-source.mjs"),
    ],
    bundle: false,
  },
};

/** The tests and benchmarks start Spark, which would otherwise listen on an address that other machines can reach. */
const DEFAULT_VARIABLES = { SPARK_LOCAL_IP: "127.0.0.1" };

const [first, ...rest] = process.argv.slice(2);
process.exitCode = Object.hasOwn(COMMANDS, first) ? await runCommands(first, rest) : await runTool([first, ...rest]);

/** Runs the named command of a script, or all of its default commands even if one fails. Returns the exit status. */
async function runCommands(script, words) {
  const [name, ...args] = words;
  const commands = COMMANDS[script];
  const names = name === undefined ? DEFAULTS[script] : [name];
  if (names === undefined || !Object.hasOwn(commands, names[0])) {
    if (name !== undefined) console.error(`There is no command "${name}".`);
    console.error(`Usage: npm run ${script} <name> [-- options]\n`);
    for (const [known, { parts = { "": commands[known] } }] of Object.entries(commands)) {
      for (const [part, { about }] of Object.entries(parts))
        console.error(`  ${`${known} ${part}`.padEnd(22)}${about}`);
    }
    return name === undefined ? 0 : 2;
  }
  if (script === "stress") hideCloudCredentials();
  let status = 0;
  for (const command of names.map((each) => commands[each])) {
    const isPart = Object.hasOwn(command.parts ?? {}, args[0]);
    const { argv, env } = isPart ? command.parts[args[0]] : command;
    status = (await runTool([...argv, ...args.slice(isPart ? 1 : 0)], env)) || status;
  }
  return status;
}

async function runTool(words, env = {}) {
  const [name, ...args] = words;
  const tool = TOOLS[name];
  if (tool === undefined) throw new Error(`Unknown tool "${name}". Use one of: ${Object.keys(TOOLS).join(", ")}`);
  await ensureReady({ build: tool.bundle });
  return run([...tool.start(), ...args], env);
}

function commandOf(owner, command) {
  const directory = join(ROOT, "node_modules", owner);
  const { bin } = readJson(join(directory, "package.json"));
  return join(directory, typeof bin === "string" ? bin : bin[command]);
}

/** Resolves with the exit status. Ctrl-C reaches the whole process group, so this process just waits for the tool. */
async function run(argv, env) {
  const variables = { ...DEFAULT_VARIABLES, ...env, ...process.env };
  const child = spawn(process.execPath, argv, { stdio: "inherit", cwd: ROOT, env: variables });
  process.on("SIGINT", () => {});
  process.on("SIGTERM", () => child.kill("SIGTERM"));
  return new Promise((done, fail) => {
    child.on("error", fail);
    // The status is null if a signal killed the tool.
    child.on("exit", (status) => done(status ?? 1));
  });
}
