/**
 * Keeps a task failure short when it is printed. Node's default output adds a line of Volley's bundle, the stack, the
 * error's properties and the cause with its stack, which all repeat the message.
 */

import { basename } from "node:path";
import { inspect } from "node:util";
import { isMainThread } from "node:worker_threads";
import { shortLocation } from "@volley/engine/lib/call-sites/call-site-errors.js";
import { type ErrorDetails, VolleyError } from "@volley/engine/lib/errors.js";
import { hideCredentials } from "@volley/engine/lib/text/credentials.js";
import { stripTerminalEscapes } from "@volley/engine/lib/text/terminal-text.js";
import { framesOf } from "./stack-frames.js";

export const REPORT_LINES_MAX = 12;
const NOTE_WIDTH_MAX = 200;
const RECORD_WIDTH_MAX = 160;

let isMonitoring = false;

/** Makes `console.error(error)` and an uncaught `error` print at most REPORT_LINES_MAX lines. */
export function printConcisely(error: VolleyError): void {
  Object.defineProperty(error, inspect.custom, { value: formatFailure, configurable: true, writable: true });
  // The monitor is never removed, because the error may be thrown after its context has stopped.
  if (!isMonitoring && isMainThread) process.on("uncaughtExceptionMonitor", onUncaught);
  isMonitoring = true;
}

/** Node ignores custom inspection for uncaught errors, so this replaces its default handling, and only that. */
function onUncaught(error: unknown): void {
  if (!VolleyError.is(error) || Reflect.get(error, inspect.custom) !== formatFailure) return;
  if (process.listenerCount("uncaughtException") > 0 || process.hasUncaughtExceptionCaptureCallback()) return;
  // Exiting from a handler lets the program's other monitors run first.
  process.once("uncaughtException", () => {
    process.stderr.write(`${formatFailure.call(error)}\n`);
    process.exit(1);
  });
}

/** Returns the message of a task failure with the full path in place of the file's name, the record and the source lines. */
export function reportOf({ message, details }: VolleyError): string {
  const located = details.place && shortLocation(details.place);
  return withDetails(
    message.split("\n").filter((line) => line !== located),
    details,
  );
}

/** Appends what a message leaves out. */
export function withDetails(
  message: readonly string[],
  { place, record, inputFile, inputPosition, cutOffRows, codeFrame }: ErrorDetails,
): string {
  const lines = [...message];
  if (place !== undefined) lines.push(`  at ${place.file}:${place.line}:${place.column}`);
  if (record !== undefined) lines.push(`  record: ${shorten(record.replaceAll("\n", "\\n"), RECORD_WIDTH_MAX)}`);
  if (inputFile !== undefined) lines.push(`  input file: ${[inputFile, inputPosition ?? []].flat().join(", ")}`);
  if (cutOffRows !== undefined) lines.push(cutOffLine(cutOffRows));
  const frame = codeFrame?.split("\n") ?? [];
  if (lines.length + frame.length < REPORT_LINES_MAX) lines.push(...frame.map((line) => `  ${line}`));
  return hideCredentials(stripTerminalEscapes(lines.join("\n")));
}

/** The rows are known only after the error has been created. */
export function addCutOffRows(error: VolleyError, rows: string): void {
  const earlier = error.details.cutOffRows;
  Object.assign(error.details, { cutOffRows: earlier === undefined ? rows : `${earlier}, ${rows}` });
  error.stack = (error.stack ?? "").replace(/\n {4}at |$/, (frame) => `\n${cutOffLine(rows)}${frame}`);
}

function cutOffLine(rows: string): string {
  return `  cut off while still running: ${stripTerminalEscapes(shorten(rows.replaceAll("\n", "\\n"), NOTE_WIDTH_MAX))}`;
}

export function shorten(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, width - 1)}…`;
}

function formatFailure(this: VolleyError): string {
  const { place } = this.details;
  const lines = `VolleyError [${this.code}]: ${reportOf(this)}`.split("\n");
  const report = withoutRepeatedSites(lines, place && ` at ${basename(place.file)}:${place.line}`);
  const notes = causeNotes(this).filter(
    (note) => place === undefined || !note.includes(`${place.file}:${place.line}:`),
  );
  return [...report, ...notes.slice(0, Math.max(0, REPORT_LINES_MAX - report.length))].join("\n");
}

/** The stage and the action are named after call sites, which are often the same, or on the line that failed. */
function withoutRepeatedSites(lines: readonly string[], failedSite: string | undefined): string[] {
  const action = lines.find((line) => line.startsWith("  during "))?.slice("  during ".length);
  return lines.map((line) => {
    if (!/^ {2}(in stage|during) /.test(line)) return line;
    const rest = line.replace(` (${action})`, "");
    return rest.replaceAll(/ at [^()]+?:\d+(?=[),]| \(|$)/g, (site) => (site === failedSite ? "" : site));
  });
}

/** Returns the details of the cause that the message lacks, most useful first: properties, root cause and callers. */
function causeNotes({ cause, message }: VolleyError): string[] {
  if (!(cause instanceof Error)) return [];
  const notes: string[] = [];
  if (Object.keys(cause).length > 0)
    notes.push(`  properties: ${inspect({ ...cause }, { breakLength: Infinity, compact: true })}`);
  const chain = new Set<Error>();
  for (let at: unknown = cause; at instanceof Error && !chain.has(at); at = at.cause) chain.add(at);
  const [headline = ""] = message.split("\n");
  for (const inner of chain) {
    const [firstLine = ""] = stripTerminalEscapes(inner.message).split("\n");
    if (!headline.includes(firstLine.slice(0, NOTE_WIDTH_MAX))) notes.push(`  caused by ${inner.name}: ${firstLine}`);
  }
  const frames = framesOf(cause).filter((line) => /:\d+\)?$/.test(line));
  return [...notes.map((note) => stripTerminalEscapes(hideCredentials(note).slice(0, NOTE_WIDTH_MAX))), ...frames];
}
