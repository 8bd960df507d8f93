/** Lets a reader see a consistent state of a directory whose overwrite or append was interrupted, or is just committing. */

import { setTimeout as delay } from "node:timers/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isCloudUrl, isHttpUrl } from "@volley/engine/lib/files/locations.js";
import type { CloudStore } from "../cloud/cloud-store.js";
import { CloudListing } from "../listing/cloud-listing.js";
import { localFileStore as store } from "../local/local-file-store.js";
import { dirname } from "../paths.js";
import { readJournals } from "./cloud-commit.js";
import { recoverCloudTarget } from "./cloud-output-job.js";
import { awaitUnknownOwners, isOwnerAlive, LEASE_MS } from "./lease.js";
import { discardStaging, isBetweenRenames, stagingDirectories } from "./staging.js";
import type { WaitTools } from "./wait.js";

/** Ample time for the second of two consecutive renames. */
const RENAME_WAIT_MS = 100;

/** Takes the error of a failed listing, and returns whether listing again may now succeed. */
export async function recoverInput(error: unknown, cloud: CloudStore, warn: WaitTools["warn"]): Promise<boolean> {
  if (!VolleyError.is(error)) return false;
  const { path } = error.details;
  if (path === undefined || isHttpUrl(path)) return false;
  if (!isCloudUrl(path)) return error.code === "FILE_NOT_FOUND" && restoreMissing(path, warn);
  return (
    error.code === "INPUT_INCOMPLETE" &&
    (await readJournals(path, new CloudListing(cloud))).length > 0 &&
    recoverCloudTarget(cloud, path)
  );
}

async function restoreMissing(path: string, warn: WaitTools["warn"]): Promise<boolean> {
  let missing = path;
  while (missing !== dirname(missing) && !(await store.occupied(dirname(missing)))) missing = dirname(missing);
  await awaitUnknownOwners(missing, { warn, checkCancelled() {}, lockTimeoutMs: 2 * LEASE_MS });
  for (const staging of await stagingDirectories(missing, store)) {
    if (await isOwnerAlive(staging.owner, staging.path)) await delay(RENAME_WAIT_MS);
    else if (await isBetweenRenames(staging.path, store)) await discardStaging(staging.path, missing, store);
  }
  return store.occupied(missing);
}
