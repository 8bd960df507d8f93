/**
 * Decides which version of a file counts as read, if it has changed since its batch was planned. The version that the tasks
 * have read is logged before the sink is called. A sink that has the batch already skips it, and the log is then put back,
 * so that the changed file is new.
 */

import type { Offset } from "../core/log-records.js";
import type { ChangedInput, SourceReader } from "../sources/source.js";

export class InputChanges {
  readonly #warn: (message: string) => void;
  #changes: readonly ChangedInput[] = [];
  /** Whether the sink was called with the batch before the changes. */
  #wasSeen = false;
  /** The sink's first answer since the changes. A later one may be about the changed rows. */
  #sinkHadBatch: boolean | undefined;

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  async log(reads: readonly [reader: SourceReader<unknown>, end: Offset][], wasSeen: boolean): Promise<void> {
    const changes = await Promise.all(reads.map(([reader, end]) => reader.logRead?.(end)));
    this.#changes = changes.filter((change) => change !== undefined);
    this.#wasSeen = wasSeen;
    this.#sinkHadBatch = undefined;
  }

  /** See `SinkContext.reportBatch`. */
  readonly reportBatch = (hasBatch: boolean): void => {
    this.#sinkHadBatch ??= hasBatch;
  };

  /** Called after the sink, even if it has failed. */
  async settle(): Promise<void> {
    const changes = this.#changes;
    this.#changes = [];
    if (!this.#wasSeen || this.#sinkHadBatch === false) return;
    for (const { paths, undo } of changes) {
      if (this.#sinkHadBatch) await undo();
      const files = paths.length > 1 ? `${paths[0]}, like ${paths.length - 1} more,` : paths[0];
      const history = this.#sinkHadBatch ? "has received it, and is read again" : "may have received it";
      this.#warn(
        `repeats an unfinished batch, whose file ${files} has changed since the sink ${history}. ` +
          "Check the output for missing or repeated rows of that file",
      );
    }
  }
}
