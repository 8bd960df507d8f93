import { stripTerminalEscapes } from "@volley/engine/lib/text/terminal-text.js";

export function isFrame(line: string): boolean {
  return /^\s+at /.test(line);
}

/** Returns the frames of an error's stack. The message is skipped, because it may quote a row that looks like a frame. */
export function framesOf(
  error: { readonly message: string; readonly stack?: string | undefined } | undefined,
): string[] {
  if (error?.stack === undefined) return [];
  const lines = error.stack.split("\n");
  const messageLines = error.message.split("\n");
  // A program can change the message after the stack was recorded, so the lines are compared rather than counted.
  let start = 0;
  while (start < messageLines.length && lines[start]?.endsWith(messageLines[start]!)) start++;
  return lines.slice(start).filter(isFrame).map(stripTerminalEscapes);
}
