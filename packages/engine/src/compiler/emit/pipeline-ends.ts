/** The ends of a pipeline that are not an action or a shuffle: a block of all rows, or rows for another pipeline. */

import { ESCAPES, UNUSED, type Use } from "../../analysis/uses.js";
import { CHUNK_ROWS } from "../../runtime/rows/chunked-rows.js";
import { tuple } from "../ir/expression.js";
import type { SinkFragments } from "../operator.js";
import { repeatedPartOf } from "../operator-registry.js";
import type { OperatorEmitter } from "./operator-emitter.js";

export type EndFragments = Omit<SinkFragments, "end"> & { end?(): string | undefined };

/** Writes all rows to one block. */
export function writeBlock<P>(e: OperatorEmitter<P>): SinkFragments {
  const writer = e.let("writer", e.blockWriter());
  return {
    use: UNUSED,
    capabilities: ["copiesRows", "writesFields", "releasesArrays"],
    releasesArrays: (pool) => `if (${writer}.isEmpty) ${pool}.release();`,
    row(row) {
      e.mark(row);
      e.writeRow(writer, row);
    },
    end: () => `${writer}.finish()`,
  };
}

/** Yields each row when the consumer asks for it. */
export function yieldRows<P>(e: OperatorEmitter<P>): EndFragments {
  return { row: (row) => e.w.line(`yield ${e.code(row)};`) };
}

/** Runs the steps of a sink that drops its rows, and yields undefined for each row that reaches it. */
export function yieldNothing<P>(e: OperatorEmitter<P>, { lower }: SinkFragments): EndFragments {
  return { use: UNUSED, ...(lower && { lower }), row: () => e.w.line("yield;") };
}

/** Yields arrays of rows, for `ChunkedRows`. Rows are produced ahead of the consumer, so no user code may run here. */
export function yieldChunks<P>(e: OperatorEmitter<P>): EndFragments {
  const chunk = e.let("chunk", "t.rows.emptyChunk()");
  const count = e.let("n", "0");
  return {
    row(row) {
      e.w.line(`${chunk}[${count}++] = ${e.code(row)};`);
      e.w.line(`if (${count} === ${CHUNK_ROWS}) { yield ${chunk}; ${chunk} = t.rows.emptyChunk(); ${count} = 0; }`);
    },
    end: () => void e.w.line(`if (${count} > 0) yield ${chunk}.slice(0, ${count});`),
  };
}

/** Wraps the source of a pipeline that ends in `yieldChunks`, so that it yields single rows. */
export function flattenChunks(source: string): string {
  return `((chunks) => (t, b, p) => t.rows.oneByOne(chunks(t, b, p)))${source}`;
}

/** Yields batches of pairs, for a join or an aggregate that reads them without a shuffle. */
export function yieldPairBatches<P>(e: OperatorEmitter<P>, use: Use = ESCAPES): EndFragments {
  const keys = e.let("keys", "[]");
  const values = e.let("values", "[]");
  const yieldBatch = `yield t.batches.pairs(${keys}, ${values});`;
  return {
    // A join copies the rows that it makes of these pairs.
    use: repeatedPartOf(e.node) === "row" ? UNUSED : ESCAPES,
    lower: (ir, row) => tuple(...ir.unpair(ir.prune(row, use))),
    row(row) {
      const [key, value] = e.pair(row).map((part) => e.code(part));
      e.w.line(`${keys}.push(${key});`);
      e.w.line(`if (${values}.push(${value}) === ${CHUNK_ROWS}) { ${yieldBatch} ${keys} = []; ${values} = []; }`);
    },
    end: () => void e.w.line(`if (${keys}.length > 0) ${yieldBatch}`),
  };
}

/** Yields cached batches as they are, after checking that their rows are pairs. `e` belongs to the consumer. */
export function yieldCachedPairBatches<P>(e: OperatorEmitter<P>, batches: string): void {
  const batch = e.fresh("batch");
  const row = e.fresh("row");
  e.w.block(e.forOf(batch, batches), () => {
    e.w.block(`if (!t.batches.hasPairs(${batch}))`, () =>
      e.loop(`for (const ${row} of ${batch}.rows())`, () => void e.pair(e.assign(row))),
    );
    e.w.line(`yield ${batch};`);
  });
}
