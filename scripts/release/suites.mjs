/** The checks of a release, in the order in which `npm run release verify` runs them. */
import { execFileSync } from "node:child_process";
import { COMMANDS } from "../commands.mjs";
import { ROOT } from "../workspace.mjs";

/** The long tests run in shards, so that an interruption repeats only one of them. */
const LONG_SHARDS = [1, 2, 3, 4];
const NODES = ["oldest", "22", "24", "newest"];

const stress = JSON.parse(
  execFileSync(process.execPath, ["scripts/stress-all.mjs", "--list"], { cwd: ROOT, encoding: "utf8" }),
);

/**
 * Each suite is a shell command. One with a `node` runs in a fresh clone, on that version of with-node.mjs.
 *
 * @type {{ name: string, command: string, node?: string }[]}
 */
export const SUITES = [
  { name: "ci", command: "bash .ci/run", node: "newest" },
  ...NODES.map((node) => ({ name: `node-${node}`, command: "npm start && npm test", node })),
  ...LONG_SHARDS.map((shard) => ({
    name: `long-${shard}`,
    command: `npm run test:long -- --shard=${shard}/${LONG_SHARDS.length}`,
  })),
  ...stress.map((name) => ({ name, command: `npm run stress all -- ${name}` })),
  { name: "rehearsal", command: "npm run release rehearse" },
];

/** The environment variables that replace the seeds or the size of a stress suite. */
export const SIZE_VARIABLES = Object.values(COMMANDS.stress).flatMap(({ env }) => Object.keys(env));
