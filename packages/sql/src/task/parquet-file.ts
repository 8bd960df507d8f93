/**
 * Stages parts of a remote Parquet file for DuckDB, which reads only local files.
 *
 * The local copy is a sparse file of the original's size. It has the footer, the indexes, the bloom filters and the
 * column chunks that the query reads, at their original offsets, and holes in place of the other column chunks.
 */

import { appendFileSync, closeSync, openSync, truncateSync, writeFileSync, writeSync } from "node:fs";
import type { DuckDBValue } from "@duckdb/node-api";
import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { fileList } from "../base/sql-text.js";
import { chunkPath, type RowGroupRun } from "./row-groups.js";

export type ReadRange = (start: number, length: number) => Uint8Array | Promise<Uint8Array>;
export type RunQuery = (sql: string) => Promise<DuckDBValue[][]>;

const MAGIC = "PAR1";
/** The footer's length and the magic number. */
const TRAILER_BYTES = 8;
const COPY_BYTES = 8 * 2 ** 20;
/** A smaller hole is filled, because it would cost another request. */
const MIN_HOLE_BYTES = 32 * 2 ** 10;

/** The footers that this thread has read, by the path and version of their file. The oldest is dropped first. */
const footers = new Map<string, Uint8Array>();
const MAX_FOOTER_CACHE_BYTES = 8 * 2 ** 20;
let footerCacheBytes = 0;

/** Returns the footer, with its length and the magic number. */
async function readFooter(file: InputFile, read: ReadRange): Promise<Uint8Array> {
  const key = JSON.stringify([file.url ?? file.path, file.size, file.version, file.inodeStamp]);
  const cached = footers.get(key);
  if (cached !== undefined) return cached;
  const isTooShort = file.size < MAGIC.length + TRAILER_BYTES;
  const trailer = Buffer.from(isTooShort ? [] : await read(file.size - TRAILER_BYTES, TRAILER_BYTES));
  const start = isTooShort ? 0 : file.size - TRAILER_BYTES - trailer.readUInt32LE(0);
  if (trailer.toString("latin1", 4) !== MAGIC || start < MAGIC.length) {
    throw new VolleyError("FILE_DAMAGED", `${file.path} is not a Parquet file, or it is truncated`);
  }
  const footer = await read(start, file.size - start);
  if (file.version === undefined || footers.has(key)) return footer;
  footers.set(key, footer);
  footerCacheBytes += footer.length;
  for (const [oldest, { length }] of footers) {
    if (footerCacheBytes <= MAX_FOOTER_CACHE_BYTES) break;
    footers.delete(oldest);
    footerCacheBytes -= length;
  }
  return footer;
}

/** Creates the local copy with only the footer, which has the schema and the metadata. Returns where the footer starts. */
export async function stageFooter(file: InputFile, path: string, read: ReadRange): Promise<number> {
  const footer = await readFooter(file, read);
  const start = file.size - footer.length;
  writeFileSync(path, MAGIC);
  truncateSync(path, start);
  appendFileSync(path, footer);
  return start;
}

/** The data of a file that a query reads. */
export interface WantedChunks {
  /** Columns, or fields of their structs, by their path. */
  readonly fields: readonly (readonly string[])[];
  readonly runs: readonly RowGroupRun[] | undefined;
}

/** Adds column chunks to a local copy that has the footer, which starts at `footerStart`. */
export async function stageColumns(
  path: string,
  footerStart: number,
  { fields, runs }: WantedChunks,
  io: { readonly read: ReadRange; readonly query: RunQuery },
): Promise<void> {
  const chunks = (await io.query(
    `SELECT row_group_id::DOUBLE, lower(path_in_schema),
       least(nullif(dictionary_page_offset, 0), data_page_offset)::DOUBLE AS start, total_compressed_size::DOUBLE
     FROM parquet_metadata(${fileList([path])}) ORDER BY start`,
  )) as [group: number, path: string, start: number, length: number][];
  const belongsTo = (chunk: string, name: string) => chunk === name || chunk.startsWith(`${name}, `);
  const isStored = (name: string) => chunks.some((chunk) => belongsTo(chunk[1], name));
  // A hole must never be read. DuckDB renames duplicate and empty names, and reads another field for a missing one.
  const names = fields.map((field) => (isStored(chunkPath(field)) ? chunkPath(field) : chunkPath(field.slice(0, 1))));
  const knowsAll = names.every(isStored);
  const isRead = (group: number) => runs?.some(({ first, end }) => group >= first && group < end) ?? true;

  const holes: { start: number; end: number }[] = [];
  for (const [group, chunk, start, length] of chunks) {
    if (isRead(group) && (!knowsAll || names.some((name) => belongsTo(chunk, name)))) continue;
    const last = holes.at(-1);
    if (last?.end === start) last.end += length;
    else holes.push({ start, end: start + length });
  }
  let position = MAGIC.length;
  for (const hole of holes.filter(({ start, end }) => end - start >= MIN_HOLE_BYTES)) {
    await copyRange(path, io.read, position, hole.start);
    position = hole.end;
  }
  await copyRange(path, io.read, position, footerStart);
}

async function copyRange(path: string, read: ReadRange, start: number, end: number): Promise<void> {
  const descriptor = openSync(path, "r+");
  try {
    for (let position = start; position < end; position += COPY_BYTES) {
      const bytes = await read(position, Math.min(COPY_BYTES, end - position));
      for (let written = 0; written < bytes.length;) {
        written += writeSync(descriptor, bytes, written, bytes.length - written, position + written);
      }
    }
  } finally {
    closeSync(descriptor);
  }
}
