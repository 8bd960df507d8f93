/** Assembles the result of `toArrow`: one Table whose record batches all have the same schema. */

import type { Data, Field, RecordBatch, Schema, Struct, Table } from "apache-arrow";
import { structEncoder } from "./column-encoders.js";
import { inferSchema } from "./infer-schema.js";
import type { Arrow } from "./load-arrow.js";
import { kindOf } from "./value-kinds.js";

/** Large partitions are split, because a batch holds at most 2 GiB of strings or bytes per column. */
const BATCH_ROWS_MAX = 65_536;

/** Returns the rows of each partition in order. Decoding on demand keeps only one partition's rows on the heap. */
export type ReadPartitions = () => Iterable<readonly unknown[]>;

/**
 * Returns the function that converts a job's result. An unsupported schema throws INVALID_ARGUMENT here,
 * before the job runs. Without a schema, the partitions are read twice: to infer the schema and to build the batches.
 */
export function tableBuilder(arrow: Arrow, schema: Schema | undefined): (read: ReadPartitions) => Table {
  if (schema === undefined) return (read) => tableBuilder(arrow, inferSchema(arrow, read()))(read);
  const { RecordBatch, Struct, Table } = arrow;
  const encode = structEncoder(arrow, new Struct(schema.fields), "");
  const [only] = schema.fields.length === 1 ? schema.fields : [];
  return (read) => {
    const batches: RecordBatch[] = [];
    for (const rows of read()) {
      for (let start = 0; start < rows.length; start += BATCH_ROWS_MAX) {
        const batch = rows.slice(start, start + BATCH_ROWS_MAX);
        const data = encode(only === undefined ? batch : batch.map((row) => (isCell(arrow, row, only) ? [row] : row)));
        batches.push(new RecordBatch(schema, data as Data<Struct>));
      }
    }
    // A Table without batches has no columns to get, and loses its schema when it is serialized.
    return new Table(schema, batches.length > 0 ? batches : [new RecordBatch(schema, encode([]) as Data<Struct>)]);
  };
}

/** Whether a row is itself the value of the only column, as opposed to a record or tuple that contains the value. */
function isCell(arrow: Arrow, row: unknown, { name, type }: Field): boolean {
  if (!Array.isArray(row)) return kindOf(row) !== "record";
  const { DataType: is } = arrow;
  return name !== "0" && (is.isList(type) || is.isLargeList(type) || is.isFixedSizeList(type));
}
