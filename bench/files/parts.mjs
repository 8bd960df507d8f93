/** What the loop does with all input, and a thread of the pool with a part of it. Only `quoted` handles quotes, and none validates. */
import { closeSync, createReadStream, openSync, readFileSync, readSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { createGunzip } from "node:zlib";

const REQUEST = /^\S+ \S+ \S+ \[[^\]]+\] "\w+ \/flights\/(\w+)\/\S+ [^"]+" (\d+) (\d+)$/;
const CHUNK_BYTES = 64 << 10;
/** More than the length of any line. */
const LINE_BYTES_MAX = 2_000;

/** Returns the bytes of the lines that begin in a range. */
function streamOf({ path, start, end }) {
  if (path.endsWith(".gz")) return createReadStream(path).pipe(createGunzip({ chunkSize: CHUNK_BYTES }));
  const file = openSync(path);
  const [from, until] = [start, end].map((offset) => {
    const bytes = Buffer.alloc(LINE_BYTES_MAX);
    readSync(file, bytes, 0, bytes.length, Math.max(0, offset - 1));
    return offset === 0 ? 0 : offset + bytes.indexOf("\n");
  });
  return createReadStream("", { fd: file, start: from, end: until - 1, highWaterMark: CHUNK_BYTES });
}

/** The loop uses readline. The pool cuts chunks into lines itself, which is quicker. */
async function forEachLine(part, visit) {
  if (part.usesReadline) {
    for await (const line of createInterface({ input: streamOf(part), crlfDelay: Infinity })) visit(line);
    return;
  }
  let rest = Buffer.alloc(0);
  for await (const chunk of streamOf(part)) {
    const bytes = Buffer.concat([rest, chunk]);
    const end = bytes.lastIndexOf(10);
    rest = bytes.subarray(end + 1);
    if (end >= 0) for (const line of bytes.toString("utf8", 0, end).split("\n")) visit(line);
  }
}

async function totalsOf(read) {
  const totals = new Map();
  await read((key, value) => totals.set(key, (totals.get(key) ?? 0) + value));
  return totals;
}

function forEachFlight(part, visit) {
  return forEachLine(part, (line) => {
    if (!line.startsWith("year")) visit(line.split(","));
  });
}

export const csv = (part) => totalsOf((add) => forEachFlight(part, (fields) => add(fields[9], Number(fields[15]))));

export async function quoted(part) {
  const { parse } = await import("csv-parse");
  const records = streamOf(part).pipe(parse({ from: part.start === 0 ? 2 : 1 }));
  return totalsOf(async (add) => {
    for await (const fields of records) add(fields[9], Number(fields[15]));
  });
}

export function json(part) {
  return totalsOf((add) =>
    forEachLine(part, (line) => {
      const booking = JSON.parse(line);
      let cents = 0;
      for (const ticket of booking.tickets) cents += ticket.cents;
      add(booking.club.league, cents);
    }),
  );
}

export function log(part) {
  return totalsOf((add) =>
    forEachLine(part, (line) => {
      const match = REQUEST.exec(line);
      if (match[2] === "200") add(match[1], Number(match[3]));
    }),
  );
}

/** Reads the row groups whose first column begins in the range. */
export async function parquet({ path, start, end }) {
  const { asyncBufferFromFile, parquetMetadataAsync, parquetRead } = await import("hyparquet");
  const file = await asyncBufferFromFile(path);
  const metadata = await parquetMetadataAsync(file);
  return totalsOf(async (add) => {
    let rowEnd = 0;
    for (const group of metadata.row_groups) {
      const rowStart = rowEnd;
      rowEnd += Number(group.num_rows);
      const offset = group.columns[0].meta_data.data_page_offset;
      if (offset < start || offset >= end) continue;
      const columns = { month: [], carrier: [], distance: [] };
      const onChunk = ({ columnName, columnData }) => columns[columnName].push(columnData);
      await parquetRead({ file, metadata, rowStart, rowEnd, columns: Object.keys(columns), onChunk });
      const [months, carriers, distances] = Object.values(columns).map((chunks) =>
        chunks.length === 1 ? chunks[0] : chunks.flatMap((chunk) => Array.from(chunk)),
      );
      for (let row = 0; row < months.length; row++) if (months[row] <= 9) add(carriers[row], Number(distances[row]));
    }
  });
}

export async function saveLines(path, read) {
  const file = openSync(path, "w");
  const lines = [];
  const flush = () => lines.length > 0 && writeSync(file, `${lines.splice(0).join("\n")}\n`);
  await read((row) => lines.push(JSON.stringify(row)) >= 1_000 && flush());
  flush();
  closeSync(file);
}

export function filter(part) {
  return saveLines(`${part.output}/part-${part.start}.json`, (save) =>
    forEachLine(part, (line) => {
      const booking = JSON.parse(line);
      if (booking.route.miles > 2_000) save(booking);
    }),
  );
}

export async function latest(part) {
  const idToBooking = new Map();
  await forEachLine(part, (line) => {
    const booking = JSON.parse(line);
    if (!(idToBooking.get(booking.id)?.revision > booking.revision)) idToBooking.set(booking.id, booking);
  });
  return idToBooking;
}

export async function join(part) {
  const { parse } = await import("csv-parse/sync");
  const airports = parse(readFileSync(part.airports), { columns: true });
  const states = new Map(airports.map(({ iata, state }) => [iata, state]));
  return totalsOf((add) =>
    forEachFlight(part, (fields) => {
      const state = states.get(fields[13]);
      if (state !== undefined) add(state, Number(fields[15]));
    }),
  );
}

export { join as broadcastJoin, json as gzip };
