import { constants, mkdirSync, openSync } from "node:fs";
import { dirname } from "node:path";

/**
 * Creates a private file in the executor's temporary directory and returns its descriptor. The directory is created
 * again if it is missing, because tools such as systemd-tmpfiles delete it under a long-lived application.
 */
export function createTemporaryFile(path: string): number {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  return openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW, 0o600);
}
