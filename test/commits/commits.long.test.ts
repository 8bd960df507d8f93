import { describe } from "vitest";
import { CLOUD_SERVERS } from "../kit/cloud-servers.ts";
import { type OperationName, testCommits } from "./interrupt.ts";
import { OPERATIONS, type Operation } from "./operations.ts";
import { inCloud, onDisk } from "./places.ts";

const ALL = Object.keys(OPERATIONS) as OperationName[];
const WORST = ["errorIfExists", "overwrite", "overwrite, then append"] as const;
const runsOnDisk = (name: OperationName) => (OPERATIONS[name] as Operation).isCloudOnly !== true;

describe("memory", () => testCommits(async (gate) => inCloud(await CLOUD_SERVERS.memory(), gate), ALL));

describe("disk", () => testCommits(onDisk, ALL.filter(runsOnDisk)));

// A request that arrives late can do harm only if it changes something.
describe.each(["s3", "gcs", "azure"] as const)("%s", (name) =>
  testCommits(
    async (gate) => inCloud(await CLOUD_SERVERS[name](), gate),
    // fake-gcs-server ignores the precondition of a compose request, on which the save of one file relies.
    name === "gcs" ? WORST : [...WORST, "errorIfExists of one file"],
    /^(PUT|POST|DELETE)/,
  ),
);
