/**
 * `npm run bench startup fixed-costs`: small scripts and scripts of many rounds, from the start of Node to its exit, in a project
 * like that of `volley init`. The figures are median seconds of wall time, and those in brackets of CPU time.
 * `npm run bench peers` installs piscina.
 *
 * - `--baseline DIRECTORY` adds a built checkout of another version.
 * - `--runs 7`: how often each small script runs. The rounds run a third as often.
 * - `--only REGEX` selects scripts by their titles.
 */

import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../../scripts/workspace.mjs";
import { inDirectory } from "../kit/in-directory.ts";
import { type Programs, ScriptTable } from "../kit/script-table.ts";

const { values } = parseArgs({
  options: {
    baseline: { type: "string" },
    runs: { type: "string", default: "7" },
    only: { type: "string", default: "" },
  },
});

const README_PROGRAM = /```ts\n(.*?)```/s.exec(readFileSync(join(ROOT, "README.md"), "utf8"))![1]!;
const FIVE_ROWS =
  "SELECT n % 2 AS k, sum(n)::INTEGER AS total FROM (VALUES (1), (2), (3), (4), (5)) t(n) GROUP BY k ORDER BY k";
const SCRIPTS = {
  // It prints no JSON, so the last line stands for its answer.
  "main.ts": `${README_PROGRAM.replace("node_modules/volley/LICENSE", join(ROOT, "LICENSE")).replaceAll("console.log", "console.error")}console.log(0);`,
  "sql.mjs": `import { VolleyContext } from "volley"; import { SqlSession } from "volley/sql";
const vc = await VolleyContext.create();
const session = await SqlSession.create(vc);
session.createDataFrame([1, 2, 3, 4, 5].map((n) => ({ n }))).createOrReplaceTempView("t");
console.log(JSON.stringify(await session.sql("${FIVE_ROWS.replace(/\(VALUES.*t\(n\)/, "t")}").collect()));
await vc.stop();`,
  "duckdb.mjs": `import { DuckDBInstance } from "${import.meta.resolve("@duckdb/node-api")}";
const connection = await (await DuckDBInstance.create()).connect();
console.log(JSON.stringify((await connection.runAndReadAll("${FIVE_ROWS}")).getRowObjectsJS()));`,
  "reduce.mjs": `import { VolleyContext } from "volley";
const vc = await VolleyContext.create();
const cached = vc.range(0, 1000, 1, 2).cache();
let total = 0;
for (let round = 0; round < 500; round++) {
  const weights = [round, 1];
  total += await cached.map((n) => n * weights[n % 2]).reduce((a, b) => a + b);
}
console.log(total);
await vc.stop();`,
};

function createProject(directory: string, checkout: string): string {
  mkdirSync(join(directory, "node_modules"), { recursive: true });
  symlinkSync(join(checkout, "packages/volley"), join(directory, "node_modules/volley"));
  const start = "node node_modules/volley/bin/volley.js run main.ts";
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module", scripts: { start } }));
  for (const [name, text] of Object.entries(SCRIPTS)) writeFileSync(join(directory, name), text);
  copyFileSync(join(import.meta.dirname, "ratings.mjs"), join(directory, "ratings.mjs"));
  return directory;
}

/** A million games of 5,000 players, of whom those with higher numbers win more often. */
function writeGames(path: string): void {
  let state = 1;
  const random = () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const lines = Array.from({ length: 1e6 }, () => {
    const [a, b] = [Math.floor(random() * 5_000), Math.floor(random() * 5_000)];
    return random() < (a + 1_000) / (a + b + 2_000) ? `${a},${b}\n` : `${b},${a}\n`;
  });
  writeFileSync(path, lines.join(""));
}

await inDirectory(async (root) => {
  const own = createProject(join(root, "own"), ROOT);
  const baseline = values.baseline === undefined ? undefined : createProject(join(root, "baseline"), values.baseline);
  const games = join(root, "games.csv");
  writeGames(games);
  const node = (...args: string[]) => [process.execPath, ...args];
  const volley = (command: (project: string) => string[]): Programs => ({
    Volley: command(own),
    baseline: baseline === undefined ? undefined : command(baseline),
  });
  const script = (name: string, ...args: string[]) => volley((project) => node(join(project, name), ...args));
  const ratings = (engine: string) => node(join(import.meta.dirname, "ratings.mjs"), engine, games);
  const jobs: Record<string, Programs> = {
    "The README's program, with node": script("main.ts"),
    "The same with volley run": volley((project) =>
      node(join(project, "node_modules/volley/bin/volley.js"), "run", join(project, "main.ts")),
    ),
    "The same with npm start": volley((project) => ["npm", "start", "--silent", "--prefix", project]),
    "Five rows of SQL": { ...script("sql.mjs"), DuckDB: node(join(own, "duckdb.mjs")) },
    "500 rounds of reduce over a tiny cache": script("reduce.mjs"),
    "300 rounds over a million games": {
      ...script("ratings.mjs", "Volley", games),
      loop: ratings("loop"),
      piscina: ratings("piscina"),
    },
  };
  const engines = ["Volley", "baseline", "loop", "piscina", "DuckDB"];
  const tableOf = (runs: number) => new ScriptTable(runs, () => Promise.resolve(undefined));
  tableOf(1).printHeadings(engines);
  for (const [title, programs] of Object.entries(jobs).filter(([each]) => new RegExp(values.only).test(each))) {
    const runs = Math.ceil(Number(values.runs) / (title.includes("rounds") ? 3 : 1));
    await tableOf(runs).compare(title, Object.fromEntries(engines.map((name) => [name, programs[name]])), () => []);
  }
});
