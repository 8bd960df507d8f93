/** Estimates the most frequent key that a map task writes, so that the driver can name the cause of skew. */

import { describeRecord } from "../../lib/text/show-value.js";

export interface FrequentKey {
  /** The key in JavaScript notation. */
  readonly key: string;
  /** The estimated number of rows with this key. */
  readonly rows: number;
  /** The number of reduce partitions. */
  readonly partitions: number;
}

/** The mean gap between samples starts here and grows with the rows seen, so a billion rows need about 3,000 samples. */
const GAP_MIN = 32;
const GAP_GROWTH = 1 / 256;
const SAMPLES_MIN = 8;
const SHARE_MIN = 0.1;

export class KeySampler {
  readonly #rowsByKey = new Map<string, number>();
  #gap = GAP_MIN;
  #countdown = GAP_MIN;
  #rows = 0;
  #samples = 0;
  #random = 1;

  /** Called for every row, so it only counts down. */
  add(key: unknown): void {
    if (--this.#countdown === 0) this.#sample(key);
  }

  /** Returns undefined if there are too few samples, or if no key stands out. */
  mostFrequent(partitions: number): FrequentKey | undefined {
    if (this.#samples < SAMPLES_MIN || partitions < 2) return undefined;
    let top: FrequentKey | undefined;
    for (const [key, rows] of this.#rowsByKey) {
      if (rows > (top?.rows ?? 0)) top = { key, rows, partitions };
    }
    return top !== undefined && top.rows >= this.#rows * SHARE_MIN ? top : undefined;
  }

  #sample(key: unknown): void {
    const text = describeRecord(key);
    // An abbreviated description could stand for many different keys.
    if (!/\u2026| bytes\)/.test(text)) this.#rowsByKey.set(text, (this.#rowsByKey.get(text) ?? 0) + this.#gap);
    this.#rows += this.#gap;
    this.#samples++;
    // The gaps vary, because a fixed gap would see only one key of a periodic input.
    this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) >>> 0;
    const meanGap = Math.max(GAP_MIN, this.#rows * GAP_GROWTH);
    this.#gap = Math.ceil(meanGap * (0.5 + this.#random / 2 ** 32));
    this.#countdown = this.#gap;
  }
}
