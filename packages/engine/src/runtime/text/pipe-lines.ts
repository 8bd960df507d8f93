/** Writes rows to an external program as lines and yields its output lines. */

import type { TaskIo } from "../task/task-io.js";
import { formatRow } from "./format-row.js";

/** The number of characters per write to the program. */
const CHUNK_CHARACTERS = 64 * 1024;

export function* pipeLines(
  io: TaskIo,
  rows: Iterable<unknown>,
  command: readonly string[],
  env: Readonly<Record<string, string>>,
): Generator<string> {
  const decoder = new TextDecoder();
  let rest = "";
  for (const chunk of io.runProcess(command, env, encoded(rows))) {
    io.checkCancelled();
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() as string;
    for (const line of lines) yield line.endsWith("\r") ? line.slice(0, -1) : line;
  }
  rest += decoder.decode();
  if (rest !== "") yield rest;
}

function* encoded(rows: Iterable<unknown>): Generator<Uint8Array> {
  const encoder = new TextEncoder();
  let lines = "";
  for (const row of rows) {
    lines += `${formatRow(row)}\n`;
    if (lines.length < CHUNK_CHARACTERS) continue;
    yield encoder.encode(lines);
    lines = "";
  }
  if (lines !== "") yield encoder.encode(lines);
}
