import { inspect } from "node:util";
import { type BadRecordsOption, VolleyError } from "volley";

/** A partition adds at most this many records to the accumulator, each with at most this many characters. */
const COLLECTED_MAX = 1000;
export const BAD_TEXT_LENGTH_MAX = 4096;

/** Takes the place of a row whose record is not valid. */
export class Rejection {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/** The position of a record: a byte offset in the decompressed text, or the index of a row, both starting at 0. */
export interface RecordPosition {
  readonly path: string;
  readonly unit: "byte" | "row";
  readonly offset: number;
}

/** Applies the `badRecords` option in one partition. */
export class BadRecords {
  readonly #option: BadRecordsOption;
  /** A stream must get past every record, also one whose encoding or open quote makes other readers reject the file. */
  readonly isComplete: boolean;
  #collected = 0;

  /** With `isComplete`, the option gets every bad record, with all of its text. */
  constructor(option: BadRecordsOption, isComplete = false) {
    this.isComplete = isComplete;
    this.#option = option;
  }

  get areCollected(): boolean {
    return typeof this.#option !== "string";
  }

  /** Throws INVALID_DATA unless the record is to be skipped. `hint` returns further lines for the error. */
  report(
    position: RecordPosition,
    { reason }: Rejection,
    textOf: () => string,
    hint?: (reason: string) => string,
  ): void {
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
}

/** The text of a bad record that has none in its file. Unlike an error message, it shows every field. */
export function rowText(row: unknown): string {
  return inspect(row, { breakLength: Number.POSITIVE_INFINITY, compact: true, maxStringLength: BAD_TEXT_LENGTH_MAX });
}

export function invalidRecord({ path, unit, offset }: RecordPosition, reason: string): VolleyError {
  return new VolleyError("INVALID_DATA", `${path}, ${unit} ${offset}: ${reason}`, { details: { path } });
}
