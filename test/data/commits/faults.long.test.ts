/** The long tier injects the faults in memory. `npm run stress commits` also uses the servers of the three vendors. */

import { describe } from "vitest";
import { CLOUD_SERVERS } from "../../kit/cloud-servers.ts";
import { FAULTS, testFaults } from "./faults.ts";

const SERVERS = process.env["COMMITS"] === "all" ? (["memory", "s3", "gcs", "azure"] as const) : (["memory"] as const);

describe.each(SERVERS)("%s", (name) => testFaults(CLOUD_SERVERS[name], FAULTS));
