import { BoundedMap } from "../../lib/bounded-map.js";

/** Only the latest series can still grow, so older ones are forgotten. */
const ENDS_MAX = 65_536;

/** Measures runs of failed rows at consecutive positions. Calls may end in any order. */
export class FailureSeries {
  /** Maps the first position of each series to its last, and the last to its first. */
  readonly #otherEnd = new BoundedMap<number, number>(ENDS_MAX);

  /** The length of the series that starts at the first row. */
  get leadingLength(): number {
    return (this.#otherEnd.get(0) ?? -1) + 1;
  }

  /** Returns the length of the series that the failed row belongs to. */
  add(position: number): number {
    const ends = this.#otherEnd;
    const first = ends.get(position - 1) ?? position;
    const last = ends.get(position + 1) ?? position;
    ends.delete(position - 1);
    ends.delete(position + 1);
    ends.set(first, last).set(last, first);
    return last - first + 1;
  }
}
