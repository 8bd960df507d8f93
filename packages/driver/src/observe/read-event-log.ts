import { VolleyError } from "@volley/engine/lib/errors.js";
import { basename, dirname } from "@volley/storage/paths.js";
import { partsOf } from "./event-log-parts.js";
import { EventSchema, type VolleyEvent } from "./events.js";
import { type LogFile, logFilesIn } from "./log-files.js";

/** Longer lines are skipped without being held in memory. */
const LINE_BYTES_MAX = 1 << 20;
const NEWLINE = 0x0a;

export interface ReadLog {
  readonly events: readonly VolleyEvent[];
  /** The number of lines that are not valid events in this version: unknown kinds, and corrupt or truncated lines. */
  readonly skipped: number;
}

/**
 * Reads a file written by EventLogFile. The file is treated as untrusted input, and invalid lines are skipped and
 * counted.
 */
export async function readEventLog(path: string): Promise<ReadLog> {
  const events: VolleyEvent[] = [];
  let skipped = 0;
  for await (const event of eventsOf(await partsOfLog(path))) {
    if (event === undefined) skipped++;
    else events.push(event);
  }
  return { events, skipped };
}

/** Returns the parts of the log at a path or URL. Rejects with INVALID_ARGUMENT if there are none. */
export async function partsOfLog(path: string): Promise<LogFile[]> {
  const parts = partsOf(basename(path), await logFilesIn(dirname(path))());
  if (parts.length === 0) throw new VolleyError("INVALID_ARGUMENT", `there is no event log ${path}`);
  return parts;
}

/** Yields the event on each line of a log's parts, or undefined for a line that is not a valid event. */
export async function* eventsOf(parts: readonly LogFile[]): AsyncGenerator<VolleyEvent | undefined> {
  for (const part of parts) {
    for await (const line of linesOf(part.chunks())) yield line === undefined ? undefined : eventOfLine(line);
  }
}

/** Yields each line, or undefined for a line that is too long. */
async function* linesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<string | undefined> {
  let pieces: Buffer[] = [];
  let bytes = 0;
  const take = (piece: Buffer): void => {
    bytes += piece.byteLength;
    if (bytes <= LINE_BYTES_MAX) pieces.push(piece);
    else pieces = [];
  };
  const line = (): string | undefined => {
    const text = bytes > LINE_BYTES_MAX ? undefined : Buffer.concat(pieces).toString("utf8");
    pieces = [];
    bytes = 0;
    return text;
  };
  for await (const chunk of chunks) {
    let start = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      take(chunk.subarray(start, end));
      yield line();
      start = end + 1;
    }
    take(chunk.subarray(start));
  }
  // Every line ends with a newline, so any remaining bytes are a truncated line.
  if (bytes > 0) yield line();
}

function eventOfLine(line: string): VolleyEvent | undefined {
  let data: unknown;
  try {
    data = JSON.parse(line);
  } catch {
    return undefined;
  }
  const result = EventSchema.safeParse(data);
  return result.success ? result.data : undefined;
}
