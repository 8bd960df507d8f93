import { homedir } from "node:os";

/** Returns undefined if the user has no home directory. */
export function homeDirectory(): string | undefined {
  try {
    return homedir() || undefined;
  } catch {
    // A container may run under a user id that the system does not know, and without HOME.
    return undefined;
  }
}
