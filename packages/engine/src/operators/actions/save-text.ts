import { UNUSED } from "../../analysis/uses.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";

interface SaveTextParams {
  readonly directory: string;
  readonly codec: "gzip" | undefined;
}

const saveTextOperator: SinkOperator<SaveTextParams> = {
  kind: "saveText",
  shape: "sink",
  bindings: ({ directory, codec }) => [directory, codec],
  emit(e) {
    const writer = e.let("writer");
    e.w.line(`${writer} = t.files.textOutput(${e.binding(0)}, ${e.binding(1)});`);
    return {
      use: UNUSED,
      row(row) {
        const value = e.code(row);
        e.mark(row);
        e.w.line(`${writer}.push(${value});`);
      },
      end: () => `t.block([${writer}.finish()])`,
    };
  },
};

/** Writes a partition as lines of text and returns one row: `[file name, bytes, crc32, rows]`. */
export function saveText(directory: string, codec: "gzip" | undefined): Sink<SaveTextParams> {
  return { operator: saveTextOperator, params: { directory, codec } };
}
