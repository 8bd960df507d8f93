/** Writes the Arrow IPC file format. */

import { columnValuesEncoder } from "../write/column-values.js";
import { COLUMNAR_BATCH_BYTES, type FormatWriter, type WriteSettings } from "../write/format-writer.js";
import { arrowLeafTypes, arrowSchema } from "./arrow-types.js";
import { batchBuilder } from "./build-batch.js";
import { loadArrow } from "./load-arrow.js";

export function arrowWriter({ columns, partitionBy, compression }: WriteSettings): FormatWriter<unknown[]> {
  const arrow = loadArrow();
  const { AsyncByteQueue, RecordBatchFileWriter, Utf8 } = arrow;
  const schema = arrowSchema(arrow, columns, arrowLeafTypes(arrow, new Utf8()));
  const build = batchBuilder(arrow, schema);
  return {
    extension: ".arrow",
    compression: compression === "gzip" ? compression : undefined,
    batchBytes: COLUMNAR_BATCH_BYTES / 4,
    encode: columnValuesEncoder(columns, partitionBy),
    open(file) {
      // Arrow's writer accepts only its own queue as a synchronous sink.
      const sink = new (class extends AsyncByteQueue {
        override write(bytes: Uint8Array): void {
          file.write(bytes);
        }
      })();
      const writer = new RecordBatchFileWriter().reset(sink, schema);
      return {
        write(rows) {
          writer.write(build(rows));
          file.write(new Uint8Array(0), rows.length);
        },
        finish: () => void writer.finish(),
      };
    },
  };
}
