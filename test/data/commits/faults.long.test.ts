/**
 * The long tier injects the faults in memory. With `SEEDS`, which `npm run stress commits` sets, the servers of the three
 * vendors are used too, at the points of the parts that the seeds select.
 */

import { describe } from "vitest";
import { CLOUD_SERVERS } from "../../kit/cloud-servers.ts";
import { hasChosenSeeds } from "../../kit/seeds.ts";
import { FAULTS, testFaults } from "./faults.ts";
import { chooseParts } from "./parts.ts";

const SERVERS = hasChosenSeeds() ? (["memory", "s3", "gcs", "azure"] as const) : (["memory"] as const);
const parts = chooseParts();
/** With the default delays, an outage takes up to 40 s at each point. faults.test.ts waits through one. */
const OPTIONS = { storageRetryMaxDelayMs: 5 };

describe.each(SERVERS)("%s", (name) => testFaults(CLOUD_SERVERS[name], FAULTS, { parts }, OPTIONS));
