/** Reads JSON Lines, in which blank lines are skipped. Other JSON is first turned into lines. */

import type { FileRange, InputFile } from "volley/extend";
import type { OpenText } from "volley/internal";
import type { ValueType } from "volley/schema";
import { isDirectoryColumn } from "../read/directory-columns.js";
import type { FormatReader } from "../read/format-reader.js";
import { openRange, restOfFile } from "../read/open-range.js";
import { END } from "../read/pulled-rows.js";
import { TextWindow } from "../read/text-window.js";
import { arrayLines, MULTI_LINE_ADVICE } from "./array-lines.js";
import { describeJson, type JsonShape } from "./describe-json.js";
import { type DeclaredField, FieldSearch } from "./field-search.js";
import { JsonRows, NO_ROW } from "./json-rows.js";

interface JsonSettings {
  readonly encoding: string | undefined;
  readonly isMultiLineJson?: boolean;
  /** Whether `multiLine: false` is stated. */
  readonly isJsonLines?: boolean;
  readonly rowsAt?: readonly string[];
}

/** Describes a file by the settings of a reader. */
export function shapeOfJson(
  text: OpenText,
  file: InputFile,
  type: ValueType | undefined,
  settings: JsonSettings,
): JsonShape {
  const multiLine = settings.isMultiLineJson || (settings.isJsonLines ? false : undefined);
  if (type?.kind !== "struct" && type?.kind !== "list") return describeJson(text, file, multiLine, undefined);
  return describeJson(text, file, multiLine, type.kind === "list" || type.isTuple ? "arrays" : "objects");
}

/** Returns undefined if an earlier range reads the whole file. */
function openLines(given: FileRange, type: ValueType | undefined, settings: JsonSettings) {
  const { file } = given;
  const { encoding, rowsAt } = settings;
  const opened = openRange(given, encoding);
  try {
    const { text } = opened;
    const shape = shapeOfJson(text, file, type, settings);
    const isSplittable = shape === "lines" && !text.isTranscoded;
    if (!isSplittable && !opened.isFirst) return void opened.close();
    const range = isSplittable ? given : restOfFile(file);
    const readFrom = (start: number) => {
      const chunks = opened.readFrom(start);
      if (shape === "lines") return chunks;
      return arrayLines(chunks, file.path, { isOneArray: shape === "array", rowsAt, encoding, keepsOffsets: true });
    };
    const window = new TextWindow(range, { encoding, readFrom, firstRecord: text.start, isLocal: opened.isLocal });
    window.showProgress(range);
    return { window, shape, close: opened.close };
  } catch (error) {
    opened.close();
    throw error;
  }
}

export const jsonReader: FormatReader<JsonSettings> = {
  *read(range, context, settings) {
    const lines = openLines(range, context.type, settings);
    if (lines === undefined) return;
    const { window, shape } = lines;
    const declared = requiredFields(context.type).filter(({ name }) => !isDirectoryColumn(range.file, name));
    const search = new FieldSearch(range.file, declared);
    let searched: Uint8Array | undefined;
    let start = 0;
    context.showPosition?.(() => window.positionAfterSpaces(start));
    try {
      const rows = new JsonRows(range.file, window, context, (line) => (shape === "lines" ? fragmentHint(line) : ""));
      yield () => {
        while (window.hasRecord()) {
          start = window.at;
          if (window.bytes !== searched) {
            searched = window.bytes;
            if (!search.isDone) search.search(window.bytes, (from, until) => window.excerpt(from, until));
          }
          const row = rows.next();
          if (row !== NO_ROW) return row;
        }
        return END;
      };
      search.report();
    } finally {
      if (search.isDone) search.report();
      window.close();
      lines.close();
    }
  },
};

/** Returns the fields that are not marked optional, at any depth. */
function requiredFields(type: ValueType | undefined): DeclaredField[] {
  if (type?.kind === "list") return requiredFields(type.item);
  if (type?.kind !== "struct" || type.isTuple === true) return [];
  const required = type.fields.filter((field) => field.type.isOptional !== true);
  return required.map((field) => ({ name: field.name, fields: requiredFields(field.type) }));
}

/** The start of a file does not show every way in which values span lines. */
function fragmentHint(line: string): string {
  return /^[\s\]}]|[,[{]$/.test(line) ? `. ${MULTI_LINE_ADVICE}.` : "";
}
