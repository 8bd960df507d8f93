/** Holds the rows that a task reads to infer their type, until it can write them. */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TaskContext, VolleyError } from "volley";
import { deserialize, serialize } from "volley/extend";
import { estimateSize } from "volley/internal";

/** Later batches are spilled. */
const HELD_BYTES_MAX = 8 << 20;

export class HeldBatches {
  /** The rows of each batch, or the path of its file. */
  readonly #batches: (readonly unknown[] | string)[] = [];
  #bytes = 0;

  add(rows: readonly unknown[]): void {
    this.#bytes += estimateSize(rows);
    this.#batches.push((this.#bytes > HELD_BYTES_MAX ? this.#spill(rows) : undefined) ?? rows);
  }

  /** Yields the batches in order, and releases each. */
  *take(): Generator<readonly unknown[]> {
    for (let batch = this.#batches.shift(); batch !== undefined; batch = this.#batches.shift()) {
      if (typeof batch !== "string") yield batch;
      else {
        yield deserialize(readFileSync(batch)) as unknown[];
        rmSync(batch);
      }
    }
  }

  /** Returns undefined for rows that cannot be serialized, such as instances of a class. They stay in memory. */
  #spill(rows: readonly unknown[]): string | undefined {
    const path = join((TaskContext.get() as TaskContext).scratchDirectory(), `held-rows-${this.#batches.length}`);
    try {
      writeFileSync(path, serialize(rows));
      return path;
    } catch (cause) {
      if (VolleyError.is(cause, "ROW_NOT_TRANSFERABLE")) return undefined;
      throw new VolleyError("OUTPUT_FAILED", `cannot spill the first rows: ${(cause as Error).message}`, { cause });
    }
  }
}
