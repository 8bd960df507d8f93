/**
 * `node scripts/run-tool.mjs <tool> [arguments]`: installs and builds if necessary, then runs a tool and exits with its
 * status. Every npm script goes through this, so that all of them work in a fresh clone.
 */
import { spawn } from "node:child_process";
import { join } from "node:path";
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
  // The libraries are listed here, so that adding one needs no reference in the root tsconfig.json.
  typecheck: {
    start: () => [commandOf("typescript", "tsc"), "-b", ".", ...LIBRARIES.map((name) => `packages/${name}`)],
    bundle: false,
  },
  "run-source": {
    start: () => ["--conditions=volley-source", "--import", "tsx", "--import", "./scripts/task-code/from-source.mjs"],
    bundle: false,
  },
};

const [name, ...args] = process.argv.slice(2);
const tool = TOOLS[name];
if (tool === undefined) throw new Error(`Unknown tool "${name}". Use one of: ${Object.keys(TOOLS).join(", ")}`);
await ensureReady({ build: tool.bundle });
process.exitCode = await run([...tool.start(), ...args]);

function commandOf(owner, command) {
  const folder = join(ROOT, "node_modules", owner);
  const { bin } = readJson(join(folder, "package.json"));
  return join(folder, typeof bin === "string" ? bin : bin[command]);
}

/** Resolves with the exit status. Ctrl-C reaches the whole process group, so this process just waits for the tool. */
async function run(argv) {
  const child = spawn(process.execPath, argv, { stdio: "inherit", cwd: ROOT });
  process.on("SIGINT", () => {});
  process.on("SIGTERM", () => child.kill("SIGTERM"));
  return new Promise((done, fail) => {
    child.on("error", fail);
    // The status is null if a signal killed the tool.
    child.on("exit", (status) => done(status ?? 1));
  });
}
