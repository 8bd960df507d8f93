/** Runs an action that saves files: it opens the output, runs the job, and commits the files of the accepted tasks. */

import { withCallSite } from "@volley/engine/lib/call-sites/call-site-errors.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { JobServices, SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import type { SaveResult } from "@volley/engine/rdd/save-result.js";
import { withStorageSignal } from "@volley/storage/cloud/outage.js";
import { saveOutput } from "@volley/storage/commit/save-output.js";
import type { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import { asCancellation } from "../errors/job-errors.js";
import { formatBytes, formatCount } from "../observe/units.js";
import type { Driver } from "../runtime/driver.js";
import { completeShufflesOfTarget } from "./replaced-inputs.js";

export async function runSave(
  request: SaveRequest,
  jobs: Pick<JobServices, "runJob">,
  driver: Driver,
  fileSystem: DriverFileSystem,
  prunedShuffles: () => readonly RddNode[],
): Promise<SaveResult> {
  driver.assertRunning();
  const { path, site } = request;
  const signal = request.options?.signal;
  let hasBegunCommit = false;
  try {
    const checkCancelled = () => {
      driver.assertRunning();
      if (signal?.aborted) throw new VolleyError("CANCELLED", "the save was cancelled");
    };
    const output =
      request.log === undefined
        ? fileSystem.openOutput(path, request.mode, checkCancelled, request.singleFile)
        : fileSystem.openTableOutput(path, request.log);
    const { cluster } = driver.config;
    const withdraw = cluster?.files.allowOutput(output.directory);
    const save = () =>
      saveOutput(request, (job) => jobs.runJob(job), output, {
        isOnCluster: cluster !== undefined,
        listAgain: (listed, listing) => fileSystem.listAgain(listed, listing),
        warn: driver.warn,
        runCommit: async (files, commit) => {
          await completeShufflesOfTarget(request, prunedShuffles, jobs);
          await driver.commit(path, async () => {
            hasBegunCommit = true;
            await commit();
            const size = formatBytes(files.reduce((sum, { bytes }) => sum + bytes, 0));
            const message = `${site} committed ${formatCount(files.length)} files (${size}) to ${path}`;
            driver.events.append({ kind: "log", level: "info", message });
          });
        },
      });
    return await withStorageSignal(signal, save).finally(withdraw);
  } catch (error) {
    // The error of a commit says what has become of the output.
    const isCancelled = signal?.aborted === true || driver.isStopped;
    throw withCallSite(isCancelled && !hasBegunCommit ? asCancellation(error, site) : error, site);
  }
}
