/** The checks of a release, in the order in which `npm run release verify` runs them. Each kind of suite runs once. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { BaseSequencer } from "vitest/node";
import { COMMANDS } from "../commands.mjs";
import { quickVariables, STRESS_SUITES } from "../stress-plan.mjs";
import { ROOT } from "../workspace.mjs";

/** The long tests run in shards, so that an interruption repeats only one of them. */
const LONG_SHARDS = [1, 2, 3, 4, 5, 6, 7, 8];
/** `coverage` only reports, and runs the other tests again to do so. `streaming-kafka` is one of the long tests. */
const NOT_IN_A_RELEASE = ["coverage", "streaming-kafka"];
/** The tests that read Markdown files. */
const TESTS_OF_DOCUMENTS = [
  "test/docs/docs.test",
  "test/docs/code-blocks",
  "test/docs/examples/port-pyspark-job",
  "test/docs/examples/programs",
  "test/data/schema/values.long",
  "test/operations/ui/site",
  "test/package/package.long",
  "test/package/tidy",
  "test/sql/spark/answers",
  "scripts/release/identity",
  "packages/driver/src/stored/transitions",
];

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string} command A shell command.
 * @property {string | undefined} [seeds]
 * @property {string} [node] The suite runs in a fresh clone, on this version of with-node.mjs.
 * @property {boolean} [needsRoot]
 * @property {boolean} [checksDocuments] It repeats tests of the others, so it runs only if their results are older than a document.
 * @property {string[] | undefined} [tests] Its result depends on the tests whose path contains one of these. Default: on all.
 * @property {string[]} [notTests] Exceptions to `tests`.
 * @property {boolean} [isShard] Its tests depend on which long tests exist.
 */

/** @type {Suite[]} */
export const SUITES = [
  // It lints and compiles every test, so it depends on all of them.
  { name: "ci", command: "bash .ci/run", node: "newest", needsRoot: true },
  // CI has run the fast tests on the oldest Node.
  { name: "node-oldest", command: "npm start", node: "oldest", tests: [] },
  ...["22", "24", "newest"].map((node) => ({
    name: `node-${node}`,
    command: "npm start && npm test",
    node,
    notTests: [".long.test.ts", ".limits.test.ts"],
  })),
  ...(await Promise.all(LONG_SHARDS.map(longSuite))),
  ...STRESS_SUITES.filter((name) => !NOT_IN_A_RELEASE.includes(name)).map((name) => ({
    name,
    command: `npm run stress all -- --quick ${name}`,
    seeds: quickVariables(name).SEEDS,
    tests: testsOfStressSuite(name),
  })),
  { name: "rehearsal", command: "npm run release rehearse", tests: [] },
  {
    name: "documents",
    command: `npm test -- ${TESTS_OF_DOCUMENTS.join(" ")}`,
    checksDocuments: true,
    tests: TESTS_OF_DOCUMENTS,
  },
];

/** The environment variables that replace the seeds or the size of a stress suite. */
export const SIZE_VARIABLES = Object.values(COMMANDS.stress).flatMap(({ env }) => Object.keys(env));

/** Vitest's own sequencer says which files are in the shard. It needs only the root, the shard and the paths. */
async function longSuite(index) {
  const files = globSync(["{packages/*/src,scripts,test,examples}/**/*.long.test.ts"], {
    cwd: ROOT,
    ignore: ["**/node_modules/**", "**/dist/**"],
  });
  const shard = { index, count: LONG_SHARDS.length };
  const sequencer = new BaseSequencer(/** @type {any} */ ({ config: { root: ROOT, shard } }));
  const specifications = /** @type {any[]} */ (files.map((path) => ({ path, moduleId: join(ROOT, path) })));
  const tests = /** @type {any[]} */ (await sequencer.shard(specifications)).map(({ path }) => path);
  const command = `npm run test:long -- --shard=${index}/${shard.count}`;
  return { name: `long-${index}`, command, isShard: true, tests: [...tests, ...tests.flatMap(testsStartedBy)] };
}

/** A test that starts Vitest names what it runs as `repeats: "<part of a path>"`. */
function testsStartedBy(path) {
  const source = readFileSync(join(ROOT, path), "utf8");
  if (!source.includes("vitest.mjs")) return [];
  const started = [...source.matchAll(/\brepeats: "([^"]+)"/g)].map(([, filter]) => filter);
  if (started.length === 0) throw new Error(`${path} starts Vitest, so it must name its tests as repeats: "<path>"`);
  return started;
}

/** A suite is a script, which runs no `*.test.ts`, or a call of Vitest. */
function testsOfStressSuite(name) {
  const [tool, ...args] = COMMANDS.stress[name].argv;
  if (tool !== "vitest") return [];
  if (args.includes("--project=limits-*")) return [".limits.test.ts"];
  const paths = args.filter((word) => word.startsWith("test/"));
  return paths.length > 0 ? paths : undefined;
}
