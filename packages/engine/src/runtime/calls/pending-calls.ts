import { describeRecord } from "../../lib/text/show-value.js";

const NAMED_MAX = 8;

/** The calls of a task that have begun and not ended. They are on no stack, so the inspection of a stuck task asks here. */
export class PendingCalls {
  /** The rows of each call, oldest first. */
  readonly rows = new Set<readonly unknown[]>();

  /** Names the first row of each of the oldest calls. Returns undefined if there is no call. */
  describe(): string | undefined {
    const names: string[] = [];
    for (const [row] of this.rows) {
      if (names.length === NAMED_MAX) return `${names.join(", ")} and ${this.rows.size - NAMED_MAX} more`;
      names.push(describeRecord(row));
    }
    return names.length === 0 ? undefined : names.join(", ");
  }
}
