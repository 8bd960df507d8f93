/** Runs a recorded example, in the same way for the recording and for the test. */

import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { startPostgres } from "../../kit/postgres.ts";
import { startBroker } from "../../streaming/kafka/broker.ts";

interface Server {
  stop(): unknown;
}

/** The examples that have no recorded output, with the reason. */
export const NOT_RUN: Readonly<Record<string, string>> = {
  "debezium-to-postgres": "it prints nothing, and mirrors a Debezium topic until it is stopped",
  embeddings: "it needs a model and a package that the project does not install",
};

const NPM_LOG = `0 verbose cli node npm
1 info using npm@10.8.2
2 info using node@v20.19.0
3 verbose title npm install
4 http fetch GET 200 http://localhost/a-b/-/a-b-1.2.3.tgz 10ms (cache miss)
5 http fetch GET 200 http://localhost/a-b/-/a-b-0.9.0.tgz 30ms (cache miss)
6 verbose exit 0
`;

/** Returns what `examples/<name>.ts` prints. The `node_modules` of the directory decides which build it runs on. */
export async function runExample(directory: string, name: string): Promise<string> {
  // The number of slots decides the number of partitions, and with it the order of rows and of additions.
  const env = { ...process.env, VOLLEY_MASTER: "local[2]", TZ: "UTC", FORCE_COLOR: "0" };
  const servers: Server[] = [];
  try {
    const args = ["--import", "tsx", `examples/${name}.ts`, ...(await argumentsOf(name, directory, servers))];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: directory, env, timeout: 300_000 });
    return stdout.replaceAll(realpathSync(join(directory, "node_modules")), "node_modules");
  } finally {
    for (const server of servers) await server.stop();
  }
}

/** Prepares the input of an example, and adds the servers that it starts to `servers`. */
async function argumentsOf(name: string, directory: string, servers: Server[]): Promise<string[]> {
  if (name === "npm-logs") {
    mkdirSync(join(directory, "npm"));
    writeFileSync(join(directory, "npm/install.log"), NPM_LOG);
    return ["npm/*.log"];
  }
  // By default it reads a package, whose version may change.
  if (name === "syntax-trees") return [writeScripts(directory)];
  // By default it prints absolute paths, and counts that depend on the version of Prettier.
  if (name === "format-check") {
    writeScripts(directory);
    writeFileSync(join(directory, "files.txt"), "scripts/small.js\nscripts/large.js");
    return ["files.txt"];
  }
  if (!name.endsWith("-postgres")) return [];
  const database = await startPostgres();
  servers.push(database);
  // The opening comment states the table.
  await database.sql(/CREATE TABLE .*;/.exec(readFileSync(join(directory, `examples/${name}.ts`), "utf8"))![0]);
  if (name === "airports-in-postgres") return [database.url, "airports"];
  const broker = await startBroker();
  servers.push(broker);
  await broker.run("create flights");
  return [broker.address, database.url, "checkpoint"];
}

function writeScripts(directory: string): string {
  const scripts = join(directory, "scripts");
  mkdirSync(scripts, { recursive: true });
  writeFileSync(join(scripts, "small.js"), "first();\n");
  writeFileSync(join(scripts, "large.js"), "second(third(1), [2, 3].map((x) => x * x));");
  return scripts;
}
