/** Prepares a part of a JSON file for DuckDB, which reads JSON Lines in place, and otherwise a copy in that form. */

import { truncateSync } from "node:fs";
import type { InputFile } from "volley/extend";
import {
  arrayLines,
  type DeclaredField,
  describeJson,
  FieldSearch,
  type OpenRange,
  openRange,
  RECORD_BYTES_MAX,
} from "volley/formats";
import { childType, type SqlType, structType } from "../types/sql-type.js";
import type { JsonLayout, Reader, Staging } from "./file-scan.js";
import { PLAIN_VALUES } from "./known-lines.js";
import { keepLongNumbers } from "./long-numbers.js";
import { readChunks, writeChunks } from "./pieces.js";
import { refuseQuotedScalars } from "./quoted-scalars.js";
import { skipBadRecords } from "./skip-bad-records.js";
import { columnsArgument, textConversions } from "./text-conversions.js";
import { placeOf, RecordTooLong, readLinesInRange, wholeLines } from "./text-file.js";
import { requireKnownFields } from "./unknown-fields.js";

const SEARCH_BYTES = 2 ** 16;
const LINE_FEED = 10;
/** DuckDB's default. */
const USUAL_LINE_BYTES_MAX = 2 ** 24;

/** Stages the whole part, or its lines within about `maxBytes`. Returns undefined if an earlier part has them all. */
export async function stageJson(
  layout: JsonLayout,
  staging: Staging,
  { text, isFirst, readFrom }: OpenRange,
  maxBytes: number,
): Promise<(Reader & { isComplete: boolean }) | undefined> {
  const { file } = staging;
  const { part } = file;
  const shape = describeJson(text, part.file, layout.multiLine, "objects");
  file.isMultiLine = shape !== "lines";
  if (file.isMultiLine && !isFirst) return undefined;
  let isComplete = true;
  let startOffset = part.start;
  // DuckDB rejects a byte order mark in JSON.
  if (!staging.isInPlace || file.isMultiLine || text.isTranscoded || text.start > 0) {
    const isWhole = part.start + part.length === part.file.size || file.isMultiLine || text.isTranscoded;
    const range = {
      start: part.start,
      end: isWhole ? Number.POSITIVE_INFINITY : part.start + part.length,
      firstLine: text.start,
    };
    const bytes = readLinesInRange(readFrom, range, (offset) => {
      startOffset = offset;
    });
    const array = { isOneArray: shape === "array", rowsAt: layout.rowsAt };
    const chunks = file.isMultiLine ? arrayLines(bytes, part.file.path, array) : bytes;
    file.localPath = staging.scratchPath("json");
    isComplete = copyLines(file.localPath, chunks, maxBytes);
  }
  checkJsonFields(layout, staging);
  if (!layout.isInferred && !layout.badRecords) refuseQuotedScalars(staging);
  const create = () => jsonReader(layout, staging);
  const reader = layout.badRecords
    ? await skipBadRecords(layout, staging, { startOffset, numFields: 0 }, create)
    : create();
  return { ...reader, isComplete };
}

/** Yields the lines of the rows at `rowsAt`, until they have reached one of the limits. The last may be cut short. */
export function* firstNestedRows(
  rowsAt: readonly string[],
  limits: { readonly rows: number; readonly bytes: number },
  file: InputFile,
): Generator<Uint8Array> {
  const { text, readFrom, close } = openRange({ file, start: 0, length: file.size });
  let rows = 0;
  let bytes = 0;
  try {
    for (const chunk of arrayLines(readFrom(text.start), file.path, { rowsAt })) {
      for (let at = chunk.indexOf(LINE_FEED); at >= 0; at = chunk.indexOf(LINE_FEED, at + 1)) rows++;
      bytes += chunk.length;
      yield chunk.slice();
      if (rows > limits.rows || bytes > limits.bytes) return;
    }
  } finally {
    close();
  }
}

/** Returns whether it has copied all lines, and not only those within about `maxBytes`. */
function copyLines(path: string, chunks: Iterable<Uint8Array>, maxBytes: number): boolean {
  let length = 0;
  let lastLineEnd = 0;
  writeChunks(path, chunks, (chunk) => {
    const end = chunk.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) lastLineEnd = length + end;
    length += chunk.length;
    if (length - lastLineEnd > RECORD_BYTES_MAX) throw new RecordTooLong();
    return lastLineEnd < maxBytes;
  });
  if (lastLineEnd >= maxBytes) truncateSync(path, lastLineEnd);
  return lastLineEnd < maxBytes;
}

/** Returns the argument that lets DuckDB read the longest line of a file, if it needs one. */
function lineLimit(path: string): string {
  let longest = 0;
  for (const lines of wholeLines(readChunks(path))) longest = Math.max(longest, lines.length);
  return longest > USUAL_LINE_BYTES_MAX ? `, maximum_object_size = ${longest}` : "";
}

/** Files share a scan only if they are read alike, so after one file that is not plain, a task treats none as plain. */
const checkedTasks = new WeakSet<Staging["staged"]>();

/** Warns of declared fields that no record has. */
function checkJsonFields({ isInferred }: JsonLayout, { spec, file: { localPath, part } }: Staging): void {
  const search = new FieldSearch(part.file, isInferred ? [] : declaredFields(structType(spec.stored)), true);
  for (const chunk of wholeLines(readChunks(localPath, SEARCH_BYTES))) {
    search.search(chunk);
    if (search.isDone) break;
  }
  search.report();
}

function declaredFields(type: SqlType): DeclaredField[] {
  if (type.id === "LIST") return declaredFields(childType(type));
  return type.id === "STRUCT"
    ? type.children.map((field) => ({ name: field.name, fields: declaredFields(field.type) }))
    : [];
}

function jsonReader(layout: JsonLayout, staging: Staging): Reader {
  const { stored, selected } = staging.spec;
  const { localPath, part } = staging.file;
  const { isInferred } = layout;
  const used = selected.flatMap(({ column, isUnused }) => (isUnused ? [] : column.name));
  // A scan without columns only counts rows.
  const isPlain =
    isInferred &&
    selected.length > 0 &&
    requireKnownFields(localPath, stored, used, part.file, (line) => placeOf(staging.file, line)).isPlain;
  if (!isPlain) {
    checkedTasks.add(staging.staged);
    keepLongNumbers(staging, isInferred);
  }
  const exactIds = checkedTasks.has(staging.staged) ? [] : Object.keys(PLAIN_VALUES);
  const { columns, ...checked } = textConversions(stored, { formats: {}, isInferred, exactIds });
  const limit = staging.hasLongLines ? lineLimit(staging.file.localPath) : "";
  return { options: `, format = 'newline_delimited', records = true${limit}, ${columnsArgument(columns)}`, ...checked };
}
