/**
 * Notices event times in the wrong unit or from the wrong field. That is an error only until a `withWatermark` has had a
 * plausible time. Later, it is the fault of a few rows, which must not stop the others.
 */

import type { Warn } from "volley/internal";
import type { BatchCommit } from "../core/log-records.js";
import type { WatermarkSettings } from "./watermark-options.js";

/** The years 2001 to 2286 in seconds, which as milliseconds are a few months of 1970. */
const UNIX_SECONDS = { from: 1e9, until: 1e10 } as const;
const NULL_TIMES_MIN = 100;

type Input = Pick<WatermarkSettings, "site" | "delayMs">;

export class EventTimeCheck {
  readonly #inputs: readonly Input[];
  readonly #warn: Warn;
  /** These have the indexes of inputs. */
  readonly #plausible = new Set<number>();
  readonly #warned = new Set<number>();
  readonly #nullRows: number[] = [];

  constructor(inputs: readonly Input[], warn: Warn) {
    this.#inputs = inputs;
    this.#warn = warn;
  }

  /** Takes the progress of the checkpoint's last commit. */
  resume(progress: BatchCommit["inputs"]): void {
    for (const [index, { delayMs }] of this.#inputs.entries()) {
      const watermark = progress[index]?.watermark ?? null;
      if (watermark !== null && !looksLikeSeconds(watermark + delayMs)) this.#plausible.add(index);
    }
  }

  /** `largest` is the latest time that a batch had in an input, or -Infinity. */
  check(index: number, largest: number, nullRows: number): void {
    const { site } = this.#inputs[index] as Input;
    const isPlausible = this.#plausible.has(index);
    const allNullRows = (this.#nullRows[index] ?? 0) + nullRows;
    this.#nullRows[index] = allNullRows;
    if (looksLikeSeconds(largest)) {
      this.#report(
        index,
        `got the event time ${largest} from ${site}, which is in 1970 and looks like seconds. Windows and joins would ` +
          "then cover a thousand times their duration. Event times are milliseconds, so multiply seconds by 1000",
      );
    } else if (Number.isFinite(largest)) {
      this.#plausible.add(index);
    } else if (!isPlausible && allNullRows >= NULL_TIMES_MIN) {
      this.#report(
        index,
        `got only null as the event time of ${allNullRows} rows from ${site}, so they would be in no window. Check the ` +
          "name and the format of the field that the time comes from. If such rows are expected, filter them out first",
      );
    }
  }

  #report(index: number, message: string): void {
    if (this.#warned.has(index)) return;
    this.#warn(this.#plausible.has(index) ? "EVENT_TIME_IMPLAUSIBLE" : "EVENT_TIME_INVALID", message);
    this.#warned.add(index);
  }
}

function looksLikeSeconds(time: number): boolean {
  return time >= UNIX_SECONDS.from && time < UNIX_SECONDS.until;
}
