/**
 * `npm start`: installs and builds if necessary, then runs the main example. `npm start -- word-count` runs another one.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { ensureReady } from "./setup.mjs";
import { ROOT } from "./workspace.mjs";

const name = process.argv[2] ?? "pagerank-wordnet";
const script = join(ROOT, "examples", `${name}.ts`);
if (!/^[a-z0-9-]+$/.test(name) || !existsSync(script)) {
  console.error(`start: there is no examples/${name}.ts`);
  process.exit(1);
}
try {
  await ensureReady();
} catch (error) {
  console.error(`start: ${error.message}`);
  process.exit(1);
}
// The example runs in this process, like a user's script.
process.argv.splice(1, 2, script);
await import(pathToFileURL(script).href);
