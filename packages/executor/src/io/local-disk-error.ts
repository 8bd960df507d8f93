/** Reports that an executor's own disk has failed. The scheduler then tries another host. */

import { dirname } from "node:path";
import { type Failure, VolleyError } from "@volley/engine/lib/errors.js";

/** Node's codes, and the C library's messages that native code such as DuckDB passes on. */
const DISK_FAULT =
  /\b(ENOSPC|EDQUOT|EFBIG|EROFS|EIO)\b|No space left on device|Disk quota exceeded|File too large|Read-only file system/;

function adviceFor(directory: string): string {
  return `Free some space in ${directory}, or choose another disk with localDir (on a cluster host, --dir)`;
}

/** `directory` is the executor's own, or the root of the files that it has copied. */
export function localDiskError(what: string, directory: string, cause: unknown): VolleyError {
  const message = `cannot ${what}: ${(cause as Error).message}. ${adviceFor(dirname(directory))}`;
  return new VolleyError("OUTPUT_FAILED", message, { cause, details: { isHostFault: true } });
}

/** Marks the failure of other code, such as a query that spills, if it names the executor's directory and a fault of the disk. */
export function withLocalDiskFault(failure: Failure, directory: string): Failure {
  const { message, details } = failure;
  if (details.isHostFault === true || !message.includes(directory) || !DISK_FAULT.test(message)) return failure;
  const advised = `${message}. ${adviceFor(dirname(directory))}`;
  return { ...failure, message: advised, details: { ...details, isHostFault: true } };
}
