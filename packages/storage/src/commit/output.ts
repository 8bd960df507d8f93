/** The commit protocol of a save, as `saveOutput` uses it. Each kind of target has its own implementation. */

import { randomBytes } from "node:crypto";

/** A file written by an accepted task attempt. */
export interface PartFile {
  /** Its name in the job's directory. */
  readonly file: string;
  /** Its name in the target: part-00000, part-00000.gz, year=2026/part-00000.csv. */
  readonly name: string;
  readonly bytes: number;
  readonly crc32: number;
  readonly rows: number;
}

/**
 * An overwrite calls this once no other save can commit to its target, and fails if it rejects. `isReplaced` tells whether
 * the overwrite would remove a file, given its path in the target.
 */
export type CheckReplaced = (isReplaced: (name: string) => boolean) => Promise<void>;

/** One save to one target, like Hadoop's OutputCommitter. It is begun, and then either committed or aborted. */
export interface Output {
  /** The absolute path or URL that tasks write to. It is known before `begin`. */
  readonly directory: string;
  /** Rejects with OUTPUT_EXISTS or OUTPUT_FAILED, and then leaves nothing behind. */
  begin(): Promise<void>;
  /**
   * Publishes the files. If it rejects, the caller must call `abort`. If only the removal of temporary files fails, the
   * output is complete and the error is returned as `leftover`.
   */
  commit(files: readonly PartFile[], check?: CheckReplaced): Promise<{ readonly leftover: unknown }>;
  /** Rejects if another save has taken over the target, which explains any other failure of this one. */
  confirmLease?(): Promise<void>;
  /** Removes everything that the save has created. */
  abort(): Promise<void>;
}

/** Returns the result of a commit whose output is complete, once its temporary files are removed or that has failed. */
export function leftoverOf(cleanup: Promise<void>): Promise<{ readonly leftover: unknown }> {
  return cleanup.then(
    () => ({ leftover: undefined }),
    (leftover: unknown) => ({ leftover }),
  );
}

/** Returns a unique name for a job. Later names sort after earlier ones. */
export function newJobTag(): string {
  return Date.now().toString(36) + randomBytes(5).toString("hex");
}
