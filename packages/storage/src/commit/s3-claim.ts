/**
 * Gives one save at a time ownership of a target in S3, through conditional writes of one object. A claim can be taken
 * over if its process has exited or, since that is known only on the same host, if it has not been renewed in time.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { S3Store } from "../s3/s3-store.js";
import { SAVE_STATE } from "../s3/uploads.js";
import { isOwnerAlive, newOwnerName, parseOwnerName } from "./owner.js";

const RENEW_INTERVAL_MS = 15_000;
const LEASE_MS = 120_000;

export function claimPath(target: string): string {
  return `${target}/${SAVE_STATE}/claim`;
}

export class S3Claim {
  readonly #store: S3Store;
  readonly #target: string;
  readonly #owner = Buffer.from(newOwnerName());
  #version: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #renewing: Promise<unknown> = Promise.resolve();

  constructor(store: S3Store, target: string) {
    this.#store = store;
    this.#target = target;
  }

  /** Returns false if a running save owns the target. */
  async tryAcquire(): Promise<boolean> {
    const path = claimPath(this.#target);
    const held = await this.#store.readWithVersion(path);
    if (held !== undefined && isValid(Buffer.from(held.bytes).toString(), held.modifiedAt)) return false;
    this.#version = await this.#store.replace(path, held?.version, this.#owner);
    if (this.#version === undefined) return false;
    // A failed renewal needs no handling here, because every change of the target is preceded by `confirm`.
    this.#timer = setInterval(() => this.#renew().catch(() => {}), RENEW_INTERVAL_MS).unref();
    return true;
  }

  /** Rejects with OUTPUT_FAILED if another save has taken over the target. */
  async confirm(): Promise<void> {
    if (await this.#renew()) return;
    throw new VolleyError(
      "OUTPUT_FAILED",
      `cannot write ${this.#target}: this save has lost its claim, because the claim was deleted or was not renewed ` +
        `for ${LEASE_MS / 1000} seconds`,
    );
  }

  /** Runs `cleanUp` and removes the claim, unless it has been lost. */
  async release(cleanUp: () => Promise<void>): Promise<void> {
    try {
      if (!(await this.#renew())) return;
      try {
        await cleanUp();
      } finally {
        clearInterval(this.#timer);
        await this.#renewing;
        this.#version = undefined;
        await this.#store.removeObjects([claimPath(this.#target)]);
      }
    } finally {
      clearInterval(this.#timer);
    }
  }

  /** Renewals run one after another, because each needs the version that the previous one wrote. */
  #renew(): Promise<boolean> {
    const renewed = this.#renewing.then(async () => {
      this.#version &&= await this.#store.replace(claimPath(this.#target), this.#version, this.#owner);
      return this.#version !== undefined;
    });
    this.#renewing = Promise.allSettled([renewed]);
    return renewed;
  }
}

function isValid(ownerName: string, renewedAt: Date): boolean {
  const owner = parseOwnerName(ownerName);
  if (owner !== undefined && !isOwnerAlive(owner)) return false;
  return Date.now() - renewedAt.getTime() < LEASE_MS;
}
