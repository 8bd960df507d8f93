/** Writes rows to an external program as lines and yields its output lines. */

import { VolleyError } from "../../lib/errors.js";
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
  const decoder = new TextDecoder("utf-8", { fatal: true });
  const decode = (chunk?: Uint8Array) => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch (cause) {
      const advice = "Convert it in the command, for example with iconv -f windows-1252 -t utf-8";
      throw new VolleyError("INVALID_DATA", `pipe: the output of the command is not valid UTF-8. ${advice}`, { cause });
    }
  };
  let rest = "";
  for (const chunk of io.runProcess(command, env, encoded(rows))) {
    io.checkCancelled();
    const lines = (rest + decode(chunk)).split("\n");
    rest = lines.pop() as string;
    for (const line of lines) yield line.endsWith("\r") ? line.slice(0, -1) : line;
  }
  rest += decode();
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
