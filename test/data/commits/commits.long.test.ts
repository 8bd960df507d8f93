/**
 * The long tier tries the three riskiest operations in memory and on disk. With `SEEDS`, which `npm run stress commits`
 * sets, every operation and store is tried, at the points of the parts that the seeds select.
 */

import { describe } from "vitest";
import { CLOUD_SERVERS } from "../../kit/cloud-servers.ts";
import { hasChosenSeeds } from "../../kit/seeds.ts";
import { type OperationName, testCommits } from "./interrupt.ts";
import { OPERATIONS, type Operation } from "./operations.ts";
import { chooseParts } from "./parts.ts";
import { inCloud, onDisk } from "./places.ts";

const IS_FULL = hasChosenSeeds();
const parts = chooseParts();
const WORST = ["errorIfExists", "overwrite", "overwrite, then append"] as const;
const NAMES = IS_FULL ? (Object.keys(OPERATIONS) as OperationName[]) : WORST;
const SERVERS = IS_FULL ? (["s3", "gcs", "azure"] as const) : [];
const runsOnDisk = (name: OperationName) => (OPERATIONS[name] as Operation).isCloudOnly !== true;

describe("memory", () => testCommits(async (gate) => inCloud(await CLOUD_SERVERS.memory(), gate), NAMES, { parts }));

describe("disk", () => testCommits(onDisk, NAMES.filter(runsOnDisk), { parts }));

// With `SEEDS`, the tests above have these operations at every point.
if (!IS_FULL) {
  const names = ["Delta merge", "Delta replace", "Delta drop", "Delta drop, then insert"] as const;
  describe("statements in memory", () =>
    testCommits(async (gate) => inCloud(await CLOUD_SERVERS.memory(), gate), names, { points: /^(PUT|POST|DELETE)/ }));
  describe("statements on disk", () => testCommits(onDisk, names, { points: /^(link|unlink|rm) / }));
}

// A request that arrives late can do harm only if it changes something.
describe.each(SERVERS)("%s", (name) =>
  testCommits(
    async (gate) => inCloud(await CLOUD_SERVERS[name](), gate),
    // fake-gcs-server ignores the precondition of a compose request, on which the save of one file relies.
    name === "gcs" ? WORST : [...WORST, "errorIfExists of one file"],
    { points: /^(PUT|POST|DELETE)/, parts },
  ),
);
