/** The wall clock may jump by hours in either direction, so each file that reads it needs a reason. */

import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

/** The files that read the wall clock, and why. */
const READERS: Readonly<Record<string, string>> = {
  "consensus/src/replica/storage/storage.ts":
    "a lower bound for the incarnation number, which increases regardless of the clock",
  "driver/src/durable/durable-target.ts": "which earlier run a warning names",
  "driver/src/net/read-tls.ts": "certificates are valid until a date",
  "driver/src/observe/job-log.ts": "how long jobs have run, as the log shows it",
  "driver/src/observe/observers.ts": "the times in the event log",
  "driver/src/observe/progress-line.ts": "the terminal display",
  "driver/src/observe/prometheus.ts": "the age of a streaming step, as the metrics show it",
  "streaming/src/query/watch-step.ts": "the start of a long step, for the metrics",
  "driver/src/ui/server.ts": "how long jobs have run, as pages show it",
  "volley/src/local/start-driver.ts": "a part of an application's id",
  "cli/src/daemon.ts": "the times in the log",
  "cluster/src/standalone/leader.ts": "the submission time of an application",
  "storage/src/commit/output.ts": "a part of the names of appended files",
  "storage/src/commit/cloud-claim.ts": "the modification time of an object if the server omits it",
  "storage/src/cloud/cloud-store.ts": "the modification time of an object if the server omits it",
  "storage/src/cloud/azure-settings.ts": "a signature is valid until a date",
  "storage/src/cloud/connection.ts": "credentials are valid until a date",
  "storage/src/claim-directory.ts": "the start time recorded with an epoch",
  "formats/src/delta/new-columns.ts": "the creation time of a table",
  "formats/src/delta/commit.ts": "the modification time of added files",
  "formats/src/delta/commit-loop.ts": "the time of a commit",
  "sql/src/delta/constraints.ts": "the value of current_timestamp",
  "sql/src/delta/insert.ts": "the value of current_timestamp",
  "sql/src/delta/merge.ts": "the value of current_timestamp",
  "sql/src/delta/update.ts": "the value of current_timestamp",
  "sql/src/delta/upsert.ts": "the value of current_timestamp",
  "streaming/src/kafka/record-batch.ts": "the timestamp of a record that has none",
  // These do decide by the wall clock, because they compare times across processes or hosts.
  "cluster/src/kubernetes/cleanup.ts": "the age of an abandoned application's resources",
  "executor/src/calls/task-calls.ts": "the date in a Retry-After header",
  "formats/src/delta/checkpoint.ts": "the age of tombstones",
  "formats/src/delta/log-cleanup.ts": "the age of log files",
  "formats/src/delta/vacuum.ts": "the age of removed files",
  "storage/src/cloud/vended-credentials.ts": "credentials are valid until a date",
  "storage/src/local/leftovers.ts": "the age of a draft that another host has abandoned",
  "storage/src/commit/lease.ts": "the lease of another host on an output",
  "streaming/src/query/query-execution.ts": "processing time, which triggers and timeouts are defined by",
};

it("the wall clock is read only in the listed files", () => {
  const root = fileURLToPath(new URL("../../packages/", import.meta.url));
  const sources = readdirSync(root, { recursive: true, encoding: "utf8" }).filter(
    (path) => /^[a-z]+\/src\/.*\.ts$/.test(path) && !path.endsWith(".test.ts") && !path.startsWith("testkit/"),
  );
  expect(sources.length).toBeGreaterThan(300);
  const readers = sources.filter((path) => /\bDate\.now\b|\bnew Date\(\)/.test(readFileSync(root + path, "utf8")));
  expect(readers.sort()).toEqual(Object.keys(READERS).sort());
});
