/** `inputFileName()` reads a column that no frame has, until a step that uses it has that column added from its scan upwards. */

import { VolleyError } from "volley";
import type { InputListing } from "volley/internal";
import { FILE_NAME_ID, GENERATED_PREFIX, quoteString } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { footprintOf } from "../expression/footprint.js";
import { type Bound, template } from "../expression/node.js";
import { columnNode, findColumn } from "../frame/columns.js";
import type { Frame, FrameColumn, ScanFrame } from "../frame/node.js";

export const FILE_NAME: FrameColumn = { name: `${GENERATED_PREFIX}file`, id: FILE_NAME_ID, isHidden: true };

/** The printable characters that `java.net.URI` escapes in a path. The percent sign has to be replaced first. */
const ESCAPED = [...'% "#<>?[\\]^`{|}'];

const scanToNamed = new WeakMap<ScanFrame, Frame>();

export function readsFileName(values: readonly Bound[]): boolean {
  return values.some((value) => footprintOf(value).columns.has(FILE_NAME_ID));
}

/** Returns the input of some expressions, with the file's name if they read it. The other columns keep their ids. */
export async function withFileNameFor(values: readonly Bound[], input: Frame, builder: QueryBuilder): Promise<Frame> {
  if (!readsFileName(values)) return input;
  const wider = input.wider && (await withFileName(input.wider(), builder));
  return { ...(await withFileName(input, builder)), wider: wider && (() => wider) };
}

/**
 * Appends the column `FILE_NAME`.
 *
 * @throws SQL_UNSUPPORTED unless each row comes from one row of a file
 */
export async function withFileName(frame: Frame, builder: QueryBuilder): Promise<Frame> {
  if (frame.columns.some(({ id }) => id === FILE_NAME_ID)) return frame;
  if (frame.kind === "scan") return scanToNamed.get(frame) ?? namedScan(frame, builder);
  if (frame.kind !== "select" && frame.kind !== "sort" && frame.kind !== "limit") throw unknownFile();
  const input = await withFileName(frame.input, builder);
  const own = { input, columns: [...frame.columns, FILE_NAME], wider: undefined };
  if (frame.kind !== "select") return { ...frame, ...own };
  return { ...frame, ...own, values: [...frame.values, columnNode(FILE_NAME)] };
}

async function namedScan(scan: ScanFrame, builder: QueryBuilder): Promise<Frame> {
  const { withPaths } = builder.tableOf(scan);
  if (withPaths === undefined) throw unknownFile();
  const { table, pathColumn } = await withPaths();
  const input = await builder.table(table);
  const uri = template([columnNode(findColumn(input.columns, pathColumn))], uriOf);
  const values = [...scan.columns.map((column) => columnNode(column)), uri];
  const named: Frame = { kind: "select", input, columns: [...scan.columns, FILE_NAME], values, conditions: [] };
  scanToNamed.set(scan, named);
  return named;
}

/** Returns the files of some listings, each once and as `uriOf` writes it. */
export function inputFilesOf(listings: readonly InputListing[]): string[] {
  const paths = new Set(listings.flatMap(({ files }) => files.map(({ path }) => path)));
  return Array.from(paths, (path) => {
    if (/^https?:\/\//.test(path)) return path;
    const forward = process.platform === "win32" ? path.replaceAll("\\", "/") : path;
    const escaped = ESCAPED.reduce(
      (text, character) => text.replaceAll(character, encodeURIComponent(character)),
      forward,
    );
    return path.includes("://") ? escaped : `file:///${escaped.replace(/^\//, "")}`;
  });
}

/** Writes a path as Spark does: `/old data/a.csv` is `file:///old%20data/a.csv`. A web address is escaped already. */
function uriOf(path: string): string {
  const isWindows = process.platform === "win32";
  const escaped = ESCAPED.reduce(
    (sql, character) => `replace(${sql}, ${quoteString(character)}, '${encodeURIComponent(character)}')`,
    isWindows ? `replace(${path}, '\\', '/')` : path,
  );
  const scheme = `CASE WHEN contains(${path}, '://') THEN '' ELSE '${isWindows ? "file:///" : "file://"}' END`;
  return `CASE WHEN regexp_matches(${path}, '^https?://') THEN ${path} ELSE ${scheme} || ${escaped} END`;
}

function unknownFile(): VolleyError {
  return new VolleyError(
    "SQL_UNSUPPORTED",
    "the file of these rows is not known. inputFileName works on the rows of read.csv, read.json and read.parquet, before " +
      'any join, union, grouping, cache or SQL query. Add it there, as in withColumn("file", () => inputFileName()). ' +
      "For a stream, pass the option pathColumn to fileSource",
  );
}
