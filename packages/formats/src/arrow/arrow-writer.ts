/** Writes the Arrow IPC file format. */

import type { StoredColumn } from "../write/column-buffers.js";
import { COLUMNAR_BATCH_BYTES, type FormatWriter, type WriteSettings } from "../write/format-writer.js";
import { recordBatchOf } from "./arrow-arrays.js";
import { arrowLeafTypes, arrowSchema } from "./arrow-types.js";
import { loadArrow } from "./load-arrow.js";
import { arrowRowBuffer } from "./row-buffer.js";

export function arrowWriter({ columns, partitionBy, compression }: WriteSettings): FormatWriter<StoredColumn> {
  const arrow = loadArrow();
  const { AsyncByteQueue, RecordBatchFileWriter, Utf8 } = arrow;
  const schema = arrowSchema(arrow, columns, arrowLeafTypes(arrow, new Utf8()));
  return {
    extension: ".arrow",
    compression: compression === "gzip" ? compression : undefined,
    batchBytes: COLUMNAR_BATCH_BYTES / 4,
    createBuffer: () => arrowRowBuffer(arrow, schema, columns, partitionBy),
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
          writer.write(recordBatchOf(arrow, schema, rows));
          file.write(new Uint8Array(0), rows.valid.length);
        },
        finish: () => void writer.finish(),
      };
    },
  };
}
