/**
 * Identifies the process that is writing an output, so that other processes can check whether it is still alive. The
 * identity is stored as the name of the job's directory in `_temporary` rather than in a file, because names are created
 * atomically.
 */

import { randomBytes } from "node:crypto";
import { hostKey, isProcessAlive, isStartKnown, processStart } from "../host/process-identity.js";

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

/** Returns "unknown" for a process on another host, or one whose id may have been reused. Its lease then decides. */
export function ownerState({ pid, start, host }: Owner): "alive" | "exited" | "unknown" {
  if (host !== hostKey()) return "unknown";
  if (!isProcessAlive(pid, start)) return "exited";
  return isStartKnown(start) ? "alive" : "unknown";
}

/** Returns another name of the same process. Renaming an owner's directory to it fences that owner. */
export function fencedName(name: OwnerName): OwnerName {
  return name.replace(/[0-9a-f]+$/, randomBytes(6).toString("hex"));
}
