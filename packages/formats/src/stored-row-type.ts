/** Finds the column types of a file source, so that a copy of its rows can keep them. */

import { type FileFormat, type VolleyContext, VolleyError } from "volley";
import { createSource, type InputFile, type Planner } from "volley/extend";
import { commonType, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import { isTyped } from "./save/save-task.js";
import { type ReadSettings, readerOf } from "./scan/read-task.js";

const FILES_PER_TASK = 128;

/** Reads the footers of all files, because they may have different numeric types. */
export async function storedRowType(
  context: VolleyContext,
  planner: Planner,
  files: readonly InputFile[],
  { format, columns }: ReadSettings,
): Promise<ValueType> {
  if (!isTyped(format)) return UNKNOWN_TYPE;
  const groups = Array.from({ length: Math.ceil(files.length / FILES_PER_TASK) }, (_, index) =>
    files.slice(index * FILES_PER_TASK, (index + 1) * FILES_PER_TASK),
  );
  const types = await planner.collect(
    createSource(context, groups, distinctRowTypes.bind(undefined, format), { name: "readColumns" }),
  );
  return withColumns(types.length === 0 ? UNKNOWN_TYPE : types.reduce(commonType), columns);
}

/** Applies the option `columns` to the type of a source. */
export function withColumns(type: ValueType, columns: readonly string[] | undefined): ValueType {
  if (type.kind !== "struct" || columns === undefined) return type;
  return { ...type, fields: columns.flatMap((name) => type.fields.filter((field) => field.name === name)) };
}

/** Returns the types of the rows of these files, with their partition values as strings. */
function distinctRowTypes(format: FileFormat, files: readonly InputFile[]): ValueType[] {
  const textToType = new Map<string, ValueType>();
  for (const file of files) {
    try {
      const fields = readerOf({ format }).describe!(file, undefined)!.map(({ name, stored }) => ({
        name,
        type: stored!,
      }));
      if (fields.length === 0) continue;
      for (const [name] of file.partitionValues ?? []) {
        const position = fields.findIndex((field) => field.name === name);
        fields[position < 0 ? fields.length : position] = { name, type: { kind: "string" } };
      }
      textToType.set(JSON.stringify(fields), { kind: "struct", fields });
    } catch (error) {
      // Rows that are cached or checkpointed can outlive their files. Otherwise, reading the rows fails too.
      if (
        VolleyError.is(error, "FILE_NOT_FOUND") ||
        (VolleyError.is(error, "FILE_UNREADABLE") && error.details.isPermanent)
      )
        return [UNKNOWN_TYPE];
      throw error;
    }
  }
  return [...textToType.values()];
}
