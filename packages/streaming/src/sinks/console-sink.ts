import { inspect } from "node:util";
import { checkOptions } from "volley/extend";
import { formatRows } from "volley/internal";
import { requireCount, requireOneOf } from "../core/arguments.js";
import type { Sink } from "./sink.js";

/** The options of `consoleSink`. */
export interface ConsoleSinkOptions {
  /** How many rows of each batch are printed. The default is 20. */
  readonly numRows?: number | undefined;
  /** Whether a value is cut to 40 characters, as in `show`. The default is true. */
  readonly truncate?: boolean | undefined;
}

const RULE = "-".repeat(43);

/**
 * Creates a sink that prints the id and the first rows of each batch on the driver, as a table.
 *
 * @example consoleSink({ numRows: 5, truncate: false })
 * @see Spark's console sink
 */
export function consoleSink(options: ConsoleSinkOptions = {}): Sink<unknown> {
  checkOptions(options, "consoleSink", ["numRows", "truncate"]);
  const { numRows = 20, truncate = true } = options;
  requireCount(numRows, "consoleSink: numRows");
  requireOneOf(truncate, "consoleSink: truncate", [true, false]);
  return {
    storesExactValues: true,
    async addBatch(rdd, batchId) {
      // As in Spark, all rows are computed, so that an error in a later one is not committed unseen.
      const isEmpty = (await rdd.count()) === 0;
      const table = isEmpty
        ? "no rows"
        : await formatRows(await rdd.take(numRows + 1), numRows, truncate ? undefined : describeWhole);
      console.log([RULE, `Batch: ${batchId}`, RULE, table].join("\n"));
    },
  };
}

function describeWhole(value: unknown): string {
  const limits = { depth: null, maxArrayLength: null, maxStringLength: null };
  return inspect(value, { ...limits, compact: true, breakLength: Number.POSITIVE_INFINITY });
}
