/** The checks of a release, in the order in which `npm run release verify` runs them. Each kind of suite runs once. */
import { COMMANDS } from "../commands.mjs";
import { quickVariables, STRESS_SUITES } from "../stress-plan.mjs";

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
 * Each suite is a shell command. One with a `node` runs in a fresh clone, on that version of with-node.mjs. The one that
 * `checksDocuments` repeats tests of the others, so it runs only after a commit that changes nothing but documents.
 *
 * @type {{ name: string, command: string, seeds?: string | undefined, node?: string, needsRoot?: boolean, checksDocuments?: boolean }[]}
 */
export const SUITES = [
  { name: "ci", command: "bash .ci/run", node: "newest", needsRoot: true },
  // CI has run the fast tests on the oldest and the newest Node.
  ...["oldest", "newest"].map((node) => ({ name: `node-${node}`, command: "npm start", node })),
  ...["22", "24"].map((node) => ({ name: `node-${node}`, command: "npm start && npm test", node })),
  ...LONG_SHARDS.map((shard) => ({
    name: `long-${shard}`,
    command: `npm run test:long -- --shard=${shard}/${LONG_SHARDS.length}`,
  })),
  ...STRESS_SUITES.filter((name) => !NOT_IN_A_RELEASE.includes(name)).map((name) => ({
    name,
    command: `npm run stress all -- --quick ${name}`,
    seeds: quickVariables(name).SEEDS,
  })),
  { name: "rehearsal", command: "npm run release rehearse" },
  { name: "documents", command: `npm test -- ${TESTS_OF_DOCUMENTS.join(" ")}`, checksDocuments: true },
];

/** The environment variables that replace the seeds or the size of a stress suite. */
export const SIZE_VARIABLES = Object.values(COMMANDS.stress).flatMap(({ env }) => Object.keys(env));
