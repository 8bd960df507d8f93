import type { Sink, SinkOperator } from "../../compiler/operator.js";

interface SaveObjectsParams {
  readonly directory: string;
  readonly keepsClasses: boolean;
  readonly label?: string;
}

const saveObjectsOperator: SinkOperator<SaveObjectsParams> = {
  kind: "saveObjects",
  shape: "sink",
  bindings: ({ directory, label }) => [directory, label],
  codeParams: ({ keepsClasses }) => keepsClasses,
  emit(e) {
    const writer = e.let("writer");
    e.w.line(`${writer} = t.files.objectOutput(${e.binding(0)}, ${e.params.keepsClasses}, ${e.binding(1)});`);
    return {
      row(row) {
        e.mark(row);
        e.w.line(`${writer}.push(${e.code(row)});`);
      },
      end: () => `t.block([${writer}.finish()])`,
    };
  },
};

/**
 * Writes a partition as a file of blocks and returns one row: `[file name, bytes, crc32, rows]`. Checkpoints set
 * `keepsClasses` to allow class instances.
 */
export function saveObjects(directory: string, keepsClasses = false): Sink<SaveObjectsParams> {
  return { operator: saveObjectsOperator, params: { directory, keepsClasses } };
}

/** Like `saveObjects`, for files that can be read only with the same `label`, and under the name of their partition. */
export function saveDurableObjects(directory: string, label: string): Sink<SaveObjectsParams> {
  return { operator: saveObjectsOperator, params: { directory, keepsClasses: false, label } };
}
