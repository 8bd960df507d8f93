/**
 * Decides which version of a file counts as read, if it has changed since its batch was planned. Before the sink is called,
 * the log gets the version that the tasks have read, and keeps the one that the sink was offered earlier. The sink's answer
 * decides between them. If the process dies before that answer, the next run still finds both.
 */

import type { Warn } from "volley/internal";
import type { Offset } from "../core/log-records.js";
import type { ChangedInput, SourceReader } from "../sources/source.js";

export class InputChanges {
  readonly #warn: Warn;
  #changes: readonly ChangedInput[] = [];
  /** Logs the sink's first answer since the changes. A later one may be about the changed rows. */
  #decision: Promise<unknown> | undefined;

  constructor(warn: Warn) {
    this.#warn = warn;
  }

  /** `wasOffered` tells whether the sink may have been called with this batch before. */
  async log(reads: readonly [reader: SourceReader<unknown>, end: Offset][], wasOffered: boolean): Promise<void> {
    const changes = await Promise.all(reads.map(([reader, end]) => reader.logRead?.(end, wasOffered)));
    this.#changes = changes.filter((change) => change !== undefined);
    this.#decision = undefined;
  }

  /** See `SinkContext.reportBatch`. The answer is logged at once, because the process may die while the sink writes. */
  readonly reportBatch = (hasBatch: boolean): void => {
    if (this.#decision !== undefined) return;
    if (hasBatch) this.#warnOfChanges("has received it, and is read again");
    this.#decision = Promise.all(this.#changes.map((change) => change.keep(hasBatch ? "offered" : "read")));
    // `settle` throws this error.
    this.#decision.catch(() => undefined);
  };

  /** Called after the sink, even if it has failed. */
  async settle(): Promise<void> {
    if (this.#decision === undefined) this.#warnOfChanges("may have received it");
    this.#changes = [];
    await this.#decision;
  }

  #warnOfChanges(history: string): void {
    for (const { paths } of this.#changes) {
      const files = paths.length > 1 ? `${paths[0]}, like ${paths.length - 1} more,` : paths[0];
      this.#warn(
        "STREAM_OUTPUT_NEEDS_REVIEW",
        `repeats an unfinished batch, whose file ${files} has changed since the sink ${history}. ` +
          "Check the output for missing or repeated rows of that file",
      );
    }
  }
}
