/**
 * Identifies the process that is writing an output, so that other processes can check whether it is still alive. The
 * identity is stored as the name of the job's directory in `_temporary` rather than in a file, because names are created
 * atomically.
 */

import { createHash, randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { isProcessAlive, processStart } from "../process-identity.js";

/** Letters, digits and "-" only: `<pid>-<start>-<host>-<nonce>`. */
export type OwnerName = string;

const OWNER_NAME = /^(\d+)-([0-9a-f]+)-([0-9a-f]{8})-([0-9a-f]{12})$/;

export interface Owner {
  readonly pid: number;
  /**
   * The boot id and process start time, which disambiguate reused process ids. "0" if the system does not report them.
   */
  readonly start: string;
  readonly host: string;
}

/** Returns a unique name for an output job of this process. */
export function newOwnerName(): OwnerName {
  return `${process.pid}-${processStart(process.pid)}-${hostKey()}-${randomBytes(6).toString("hex")}`;
}

export function parseOwnerName(name: string): Owner | undefined {
  const found = OWNER_NAME.exec(name);
  if (found === null) return undefined;
  return { pid: Number(found[1]), start: found[2]!, host: found[3]! };
}

/** Returns false only if the process has certainly exited. A process on another host is assumed to be alive. */
export function isOwnerAlive({ pid, start, host }: Owner): boolean {
  if (host !== hostKey()) return true;
  return isProcessAlive(pid, start);
}

function hostKey(): string {
  return createHash("sha256").update(hostname()).digest("hex").slice(0, 8);
}
