import { inspect } from "node:util";
import { type BadRecordsOption, VolleyError } from "volley";
import type { FileRange } from "volley/extend";
import { describePosition, type InputPosition, warnIfTasksAgree, warnOnce, withoutSecrets } from "volley/internal";
import { mapRows, type PullRow } from "./pulled-rows.js";

/** A partition adds at most this many records to the accumulator, each with at most this many characters. */
const COLLECTED_MAX = 1000;
export const BAD_TEXT_LENGTH_MAX = 4096;

/**
 * Takes the place of a row whose record is not valid.
 *
 * @internal
 */
export class Rejection {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/**
 * Applies the `badRecords` option in one partition.
 *
 * @internal
 */
export class BadRecords {
  readonly #option: BadRecordsOption;
  /** A stream must get past every record, also one whose encoding or open quote makes other readers reject the file. */
  readonly isComplete: boolean;
  #collected = 0;
  /** The reason for the first bad record of the range that is being read. */
  #firstReason: string | undefined;
  #hasWarnedOfFile = false;

  /** With `isComplete`, the option gets every bad record, with all of its text. */
  constructor(option: BadRecordsOption, isComplete = false) {
    this.isComplete = isComplete;
    this.#option = option;
  }

  get areSkipped(): boolean {
    return this.#option !== "fail";
  }

  get areCollected(): boolean {
    return typeof this.#option !== "string";
  }

  /** Throws INVALID_DATA unless the record is to be skipped. `hint` returns further lines for the error. */
  report(
    position: InputPosition,
    { reason }: Rejection,
    textOf: () => string,
    hint?: (reason: string) => string,
  ): void {
    this.#firstReason ??= reason;
    if (this.#option === "skip") return;
    if (this.#option === "fail")
      throw invalidRecord(
        position,
        `${reason}${hint?.(reason) ?? ""}\nTo skip or collect such records, set the option badRecords.`,
      );
    if (!this.isComplete && this.#collected++ >= COLLECTED_MAX) return;
    // The copy does not retain the chunk that the text is a slice of.
    const text = Buffer.from(textOf().slice(0, this.isComplete ? undefined : BAD_TEXT_LENGTH_MAX)).toString();
    this.#option.add({ path: position.path, offset: position.offset, text, reason });
  }

  /** Returns the good rows of a range, and calls `finishRange` for it. */
  watch(range: FileRange, reader: Generator<PullRow>): Generator<PullRow> {
    // A file with `onlyRows` is read for its bad records alone.
    return this.#option === "fail" || range.file.onlyRows !== undefined ? reader : this.#watch(range, reader);
  }

  *#watch(range: FileRange, reader: Generator<PullRow>): Generator<PullRow> {
    let hasGoodRecord = false;
    try {
      yield* mapRows(reader, (row) => {
        hasGoodRecord = true;
        return row;
      });
    } finally {
      this.finishRange(range, hasGoodRecord);
    }
  }

  /** Warns of a file whose records are all bad. The fault is then in the schema or the options, and not in a record. */
  finishRange({ file, length }: FileRange, hasGoodRecord: boolean): void {
    const reason = this.#firstReason;
    this.#firstReason = undefined;
    const path = withoutSecrets(file.path);
    const warnings = new Map<string, string>();
    if (!hasGoodRecord) {
      if (reason === undefined) return;
      const outcome = this.areCollected ? "set aside" : "skipped";
      warnings.set(
        "allBad",
        `Every record that was read from ${path} is bad, and was ${outcome}. For example: ${reason}`,
      );
    }
    const code = this.areCollected ? "ALL_RECORDS_SET_ASIDE" : "FORMAT_MISMATCH";
    if (length !== file.size) warnIfTasksAgree(code, `records ${path}`, warnings);
    else if (!this.#hasWarnedOfFile) {
      // One example per task is enough, where a schema fits none of a thousand files.
      for (const warning of warnings.values()) warnOnce(code, warning);
      this.#hasWarnedOfFile = warnings.size > 0;
    }
  }
}

/** The text of a bad record that has none in its file. Unlike an error message, it shows every field. */
export function rowText(row: unknown): string {
  return inspect(row, { breakLength: Number.POSITIVE_INFINITY, compact: true, maxStringLength: BAD_TEXT_LENGTH_MAX });
}

/** The error must end the task, because the line of the position is counted. */
export function invalidRecord(position: InputPosition, reason: string): VolleyError {
  const { path } = position;
  return new VolleyError("INVALID_DATA", `${path}, ${describePosition(position)}: ${reason}`, { details: { path } });
}

/** Like `invalidRecord`, for one of the first lines of a file, whose number is known. */
export function invalidLine(path: string, line: number, reason: string): VolleyError {
  return new VolleyError("INVALID_DATA", `${path}, line ${line}: ${reason}`, { details: { path } });
}
