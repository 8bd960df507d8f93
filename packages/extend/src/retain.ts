/** Persistence for RDDs that several objects share. Such an RDD stays persisted until its last user has released it. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";

const rddToUsers = new WeakMap<object, Set<object>>();

/** Persists an RDD on behalf of `user`. Partitions that do not fit in memory go to disk. */
export function retainRdd<T>(rdd: RDD<T>, user: object): void {
  rdd.persist(StorageLevel.MEMORY_AND_DISK);
  rddToUsers.set(rdd, (rddToUsers.get(rdd) ?? new Set()).add(user));
}

/** Undoes `retainRdd`, and unpersists the RDD if it has no other user. */
export async function releaseRdd<T>(rdd: RDD<T>, user: object): Promise<void> {
  const users = rddToUsers.get(rdd);
  if (!users?.delete(user) || users.size > 0) return;
  try {
    await rdd.unpersist();
  } catch (error) {
    // A stopped context has released its blocks, and this error must not hide the one that led to the cleanup.
    if (!VolleyError.is(error, "CONTEXT_STOPPED")) throw error;
  }
}
