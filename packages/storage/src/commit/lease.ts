/**
 * Leases on the directories that a save owns. Only its own host can tell whether a process has exited, so a save also
 * renews the modification time of its directories, and others may take over those that have not been renewed in time.
 *
 * A lease can expire while its owner is only paused, or because clocks differ. Safety therefore never depends on the
 * time: the save that takes over first renames the directory that the old owner would commit from.
 */

import { utimes } from "node:fs/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { errorCode } from "../local/file-store.js";
import { localFileStore as store } from "../local/local-file-store.js";
import { join } from "../paths.js";
import { SUCCESS_NAME, TEMPORARY_NAME } from "./manifest.js";
import type { Output } from "./output.js";
import { type Owner, ownerState, parseOwnerName } from "./owner.js";
import { isBetweenRenames, stagingDirectories } from "./staging.js";
import { startWait, type WaitTools } from "./wait.js";

export const RENEW_INTERVAL_MS = 15_000;
/** NFS clients cache a directory's attributes for up to 60 seconds. */
export const LEASE_MS = 120_000;
const POLL_MS = 250;

/** Completes "waiting for" while it is not known whether an earlier save is still running. */
export const LEASE_WAIT = `the lease of an unfinished save to be renewed or to expire, which takes at most ${LEASE_MS / 1000} s`;

/** Whether an owner that last renewed its lease at this time, in epoch milliseconds, must be assumed to be running. */
export function holdsLease(owner: Owner | undefined, renewedAtMs: number): boolean {
  const state = owner === undefined ? "unknown" : ownerState(owner);
  return state === "unknown" ? Date.now() - renewedAtMs < LEASE_MS : state === "alive";
}

/** `directory` is the one that has the owner's name. */
export async function isOwnerAlive(owner: Owner, directory: string): Promise<boolean> {
  return holdsLease(owner, (await renewedAt(directory)) ?? Date.now());
}

export function leaseLost(target: string): VolleyError {
  return new VolleyError(
    "OUTPUT_FAILED",
    `cannot write ${target}: this save has lost its lease, because its temporary files were deleted or it was paused ` +
      `for ${LEASE_MS / 1000} seconds while another save started. Nothing was committed, so it is safe to run it again`,
    { details: { path: target } },
  );
}

/** Renews the leases on the directories. Resolves with false if one of them no longer exists. */
export async function renewLeases(directories: readonly string[]): Promise<boolean> {
  const now = new Date();
  const results = await Promise.allSettled(directories.map((directory) => utimes(directory, now, now)));
  // Some network file systems reject `utimes`. That shortens the lease, but does not end it.
  return !results.some((result) => result.status === "rejected" && errorCode(result.reason) === "ENOENT");
}

/** Keeps renewing the leases on the directories that exist, until the returned function is called. */
function keepLeases(directories: readonly string[]): () => void {
  const timer = setInterval(() => void renewLeases(directories), RENEW_INTERVAL_MS).unref();
  return () => clearInterval(timer);
}

/**
 * Waits until it is known whether the saves that keep others from using the target are still running: those that are
 * creating it, and those that have moved it away. A retry on another host would otherwise fail until the lease expires.
 */
export async function awaitUnknownOwners(target: string, tools: WaitTools): Promise<void> {
  for (const { path, owner } of await blockingOwners(target)) {
    if (ownerState(owner) !== "unknown") continue;
    const pause = startWait(target, LEASE_WAIT, tools);
    const first = await renewedAt(path);
    while (first !== undefined && holdsLease(owner, first) && (await renewedAt(path)) === first) await pause(POLL_MS);
  }
}

/** Makes a save renew the leases on `directories` while it runs. */
export function withLeases(output: Output, target: string, directories: readonly string[], tools: WaitTools): Output {
  let stopRenewing: (() => void) | undefined;
  const confirmLease = async () => {
    if (!(await store.occupied(output.directory))) throw leaseLost(target);
  };
  return {
    directory: output.directory,
    confirmLease,
    async begin() {
      await awaitUnknownOwners(target, tools);
      await output.begin().catch((error: Error) => {
        // Another save may take over this one's directories while it is still creating them.
        const { code, path = "" } = (error.cause ?? {}) as NodeJS.ErrnoException;
        throw code === "ENOENT" && directories.some((directory) => path.startsWith(directory))
          ? leaseLost(target)
          : error;
      });
      stopRenewing = keepLeases(directories);
    },
    async commit(files, check) {
      await confirmLease();
      return output.commit(files, check).finally(stopRenewing);
    },
    abort: () => output.abort().finally(stopRenewing),
  };
}

async function blockingOwners(target: string): Promise<{ path: string; owner: Owner }[]> {
  const found: { path: string; owner: Owner }[] = [];
  try {
    for (const staging of await stagingDirectories(target, store)) {
      if (await isBetweenRenames(staging.path, store)) found.push(staging);
    }
    if (await store.occupied(join(target, SUCCESS_NAME))) return found;
    for (const name of await store.list(join(target, TEMPORARY_NAME))) {
      const owner = parseOwnerName(name);
      if (owner !== undefined) found.push({ path: join(target, TEMPORARY_NAME, name), owner });
    }
  } catch {
    // Usually there is no such directory. The save itself reports any other problem with the target.
  }
  return found;
}

async function renewedAt(directory: string): Promise<number | undefined> {
  return (await store.stat(directory))?.modifiedMs;
}
